---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: signaldb
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: single
    app.kubernetes.io/version: "0.8.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: single
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: signaldb
              app.kubernetes.io/instance: signaldb
    - from:
        - podSelector: {}
      ports: [{ port: http-ops }]
    - ports:
        - port: grpc-otlp
        - port: http-otlp
        - port: grpc-flight
        - port: http-tempo
        - port: grpc-sql
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: signaldb
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: single
    app.kubernetes.io/version: "0.8.0"
spec:
  maxUnavailable: 1
  # All pods of a kind may be unready for a moment, for example while queries wait for a writer. They must not be evicted together then.
  # A single pod that isn't ready doesn't keep a node from being drained.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: single
---
# It has no permissions in Kubernetes, and pods get no token for it, except the single pod with pipelines.workloads, rules.prometheusRules or dashboards.configMaps.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: signaldb
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: shared
    app.kubernetes.io/version: "0.8.0"
automountServiceAccountToken: false
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: signaldb-limits
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: shared
    app.kubernetes.io/version: "0.8.0"
data:
  limits.yaml: "defaults: {}"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: signaldb-config
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: shared
    app.kubernetes.io/version: "0.8.0"
data:
  config.yaml: |
    acceptor:
      connectionAgeMsMax: 300000
      limitsFile: /etc/signaldb/limits/limits.yaml
      logBytesMax: 5033164800
      stopDelayMs: 10000
    auth:
      file: /etc/signaldb/auth/auth.yaml
    controlPlane:
      address: grpc://signaldb-flowctl.signaldb.svc:8080
      catalogUri: http://signaldb-flowctl.signaldb.svc:8181
    log:
      format: json
    querier:
      cacheBytesMax: 10066329600
      sqlSpillBytesMax: 5033164800
    router:
      connectionAgeMsMax: 300000
      directEndpoints: false
      stopDelayMs: 10000
    writer:
      hotBytesMax: 4026531840
---
apiVersion: v1
kind: Service
metadata:
  name: signaldb-acceptor
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: acceptor
    app.kubernetes.io/version: "0.8.0"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: single
  ports:
    - name: grpc-flight
      port: 8815
      targetPort: grpc-flight
      appProtocol: kubernetes.io/h2c
    - name: grpc-otlp
      port: 4317
      targetPort: grpc-otlp
      appProtocol: kubernetes.io/h2c
    - name: http-otlp
      port: 4318
      targetPort: http-otlp
---
apiVersion: v1
kind: Service
metadata:
  name: signaldb-flowctl
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: flowctl
    app.kubernetes.io/version: "0.8.0"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: single
  # Services look for the control plane also while it waits for the object store. Of several pods, they need a ready one.
  publishNotReadyAddresses: true
  ports:
    - name: grpc-control
      port: 8080
      targetPort: grpc-control
      appProtocol: kubernetes.io/h2c
    - name: http-catalog
      port: 8181
      targetPort: http-catalog
---
apiVersion: v1
kind: Service
metadata:
  name: signaldb-router
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: router
    app.kubernetes.io/version: "0.8.0"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: single
  ports:
    - name: grpc-sql
      port: 8082
      targetPort: grpc-sql
      appProtocol: kubernetes.io/h2c
    - name: http-tempo
      port: 3200
      targetPort: http-tempo
      appProtocol: kubernetes.io/h2c
---
apiVersion: v1
kind: Service
metadata:
  name: signaldb-headless
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: single
    app.kubernetes.io/version: "0.8.0"
    signaldb/metrics: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: single
  ports:
    - name: grpc-control
      port: 8080
      targetPort: grpc-control
    - name: grpc-flight
      port: 8815
      targetPort: grpc-flight
    - name: grpc-otlp
      port: 4317
      targetPort: grpc-otlp
    - name: grpc-sql
      port: 8082
      targetPort: grpc-sql
    - name: http-catalog
      port: 8181
      targetPort: http-catalog
    - name: http-ops
      port: 9464
      targetPort: http-ops
    - name: http-otlp
      port: 4318
      targetPort: http-otlp
    - name: http-tempo
      port: 3200
      targetPort: http-tempo
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: signaldb
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: single
    app.kubernetes.io/version: "0.8.0"
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: single
  serviceName: signaldb-headless
  podManagementPolicy: Parallel
  template:
    metadata:
      labels:
        app.kubernetes.io/name: signaldb
        app.kubernetes.io/instance: signaldb
        app.kubernetes.io/component: single
        app.kubernetes.io/version: "0.8.0"
      annotations:
        checksum/config: 2d67714d412a0f101bbff9b5ca1b372fb0a3d36240930bd90871f713ec1e4769
    spec:
      serviceAccountName: signaldb
      automountServiceAccountToken: false
      # Kubernetes' variables for Services would be taken for settings.
      enableServiceLinks: false
      # An acceptor waits until its rows are committed. Routers and queriers finish their queries.
      terminationGracePeriodSeconds: 95
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: single
          image: signaldb/signaldb:0.8.0
          imagePullPolicy: Never
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          env:
            - name: SIGNALDB_CONFIG
              value: /etc/signaldb/config/config.yaml
            - name: SIGNALDB_AUTH_CLUSTER_KEY_FILE
              value: /etc/signaldb/auth/cluster-key
          ports:
            - { name: grpc-control, containerPort: 8080 }
            - { name: grpc-flight, containerPort: 8815 }
            - { name: grpc-otlp, containerPort: 4317 }
            - { name: grpc-sql, containerPort: 8082 }
            - { name: http-catalog, containerPort: 8181 }
            - { name: http-ops, containerPort: 9464 }
            - { name: http-otlp, containerPort: 4318 }
            - { name: http-tempo, containerPort: 3200 }
          # /healthz answers while a long write-ahead log is read. Before that, a busy node may take minutes to start the process,
          # and a restart would only begin again.
          startupProbe: { httpGet: { path: /healthz, port: http-ops }, periodSeconds: 1, timeoutSeconds: 3, failureThreshold: 300 }
          livenessProbe: { httpGet: { path: /healthz, port: http-ops }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe:
            httpGet: { path: "/readyz?exclude=router.queries&exclude=flowctl.store&exclude=querier.store&exclude=querier.tables&exclude=querier.disk&exclude=writer.store&exclude=writer.disk&exclude=acceptor.log", port: http-ops }
            periodSeconds: 3
            timeoutSeconds: 10
            failureThreshold: 2
          # A process reads its memory limit only when it starts.
          resizePolicy: [{ resourceName: memory, restartPolicy: RestartContainer }]
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: 500m
              memory: 2Gi
          volumeMounts:
            - { name: config, mountPath: /etc/signaldb/config, readOnly: true }
            - { name: auth, mountPath: /etc/signaldb/auth, readOnly: true }
            - { name: limits, mountPath: /etc/signaldb/limits, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            - { name: data, mountPath: /data }
      volumes:
        - name: config
          configMap: { name: signaldb-config }
        - name: auth
          secret: { secretName: signaldb-auth, defaultMode: 0440 }
        - name: limits
          configMap: { name: signaldb-limits }
        - name: tmp
          emptyDir: {}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: signaldb
              app.kubernetes.io/instance: signaldb
              app.kubernetes.io/component: single
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: signaldb
              app.kubernetes.io/instance: signaldb
              app.kubernetes.io/component: single
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 50Gi } }
