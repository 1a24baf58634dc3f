---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: signaldb-acceptor
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: acceptor
    app.kubernetes.io/version: "0.8.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: acceptor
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
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: signaldb-flowctl
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: flowctl
    app.kubernetes.io/version: "0.8.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: flowctl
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
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: signaldb-querier
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: querier
    app.kubernetes.io/version: "0.8.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: querier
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
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: signaldb-router
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: router
    app.kubernetes.io/version: "0.8.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: router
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
        - port: http-tempo
        - port: grpc-sql
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: signaldb-runner
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: runner
    app.kubernetes.io/version: "0.8.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: runner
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
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: signaldb-writer
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: writer
    app.kubernetes.io/version: "0.8.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: writer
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
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: signaldb-acceptor
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: acceptor
    app.kubernetes.io/version: "0.8.0"
spec:
  maxUnavailable: 1
  # All pods of a kind may be unready for a moment, for example while queries wait for a writer. They must not be evicted together then.
  # A single pod that isn't ready doesn't keep a node from being drained.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: acceptor
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: signaldb-flowctl
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: flowctl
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
      app.kubernetes.io/component: flowctl
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: signaldb-querier
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: querier
    app.kubernetes.io/version: "0.8.0"
spec:
  maxUnavailable: 1
  # All pods of a kind may be unready for a moment, for example while queries wait for a writer. They must not be evicted together then.
  # A single pod that isn't ready doesn't keep a node from being drained.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: querier
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: signaldb-router
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: router
    app.kubernetes.io/version: "0.8.0"
spec:
  maxUnavailable: 1
  # All pods of a kind may be unready for a moment, for example while queries wait for a writer. They must not be evicted together then.
  # A single pod that isn't ready doesn't keep a node from being drained.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: router
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: signaldb-runner
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: runner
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
      app.kubernetes.io/component: runner
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: signaldb-writer
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: writer
    app.kubernetes.io/version: "0.8.0"
spec:
  maxUnavailable: 1
  # All pods of a kind may be unready for a moment, for example while queries wait for a writer. They must not be evicted together then.
  # A single pod that isn't ready doesn't keep a node from being drained.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: writer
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
      drainMsMax: 60000
      limitsFile: /etc/signaldb/limits/limits.yaml
      stopDelayMs: 10000
    auth:
      file: /etc/signaldb/auth/auth.yaml
    controlPlane:
      address: grpc://signaldb-flowctl.signaldb.svc:8080
      catalogUri: http://signaldb-flowctl.signaldb.svc:8181
    log:
      format: json
    querier:
      logMoveWaitMsMax: 30000
    router:
      connectionAgeMsMax: 300000
      directEndpoints: false
      stopDelayMs: 10000
    store:
      url: s3://bucket/prefix
---
---
apiVersion: v1
kind: Service
metadata:
  name: signaldb-acceptor-headless
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: acceptor
    app.kubernetes.io/version: "0.8.0"
    signaldb/metrics: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: acceptor
  ports:
    - name: grpc-flight
      port: 8815
      targetPort: grpc-flight
    - name: grpc-otlp
      port: 4317
      targetPort: grpc-otlp
    - name: http-ops
      port: 9464
      targetPort: http-ops
    - name: http-otlp
      port: 4318
      targetPort: http-otlp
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
    app.kubernetes.io/component: acceptor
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
  name: signaldb-flowctl-headless
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: flowctl
    app.kubernetes.io/version: "0.8.0"
    signaldb/metrics: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: flowctl
  ports:
    - name: grpc-control
      port: 8080
      targetPort: grpc-control
    - name: grpc-nodes
      port: 8083
      targetPort: grpc-nodes
    - name: http-catalog
      port: 8181
      targetPort: http-catalog
    - name: http-ops
      port: 9464
      targetPort: http-ops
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
    app.kubernetes.io/component: flowctl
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
---
apiVersion: v1
kind: Service
metadata:
  name: signaldb-querier-headless
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: querier
    app.kubernetes.io/version: "0.8.0"
    signaldb/metrics: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: querier
  ports:
    - name: grpc-querier
      port: 8817
      targetPort: grpc-querier
    - name: http-ops
      port: 9464
      targetPort: http-ops
---
---
apiVersion: v1
kind: Service
metadata:
  name: signaldb-router-headless
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: router
    app.kubernetes.io/version: "0.8.0"
    signaldb/metrics: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: router
  ports:
    - name: grpc-sql
      port: 8082
      targetPort: grpc-sql
    - name: http-ops
      port: 9464
      targetPort: http-ops
    - name: http-tempo
      port: 3200
      targetPort: http-tempo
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
    app.kubernetes.io/component: router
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
  name: signaldb-runner-headless
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: runner
    app.kubernetes.io/version: "0.8.0"
    signaldb/metrics: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: runner
  ports:
    - name: grpc-runner
      port: 8818
      targetPort: grpc-runner
    - name: http-ops
      port: 9464
      targetPort: http-ops
---
---
apiVersion: v1
kind: Service
metadata:
  name: signaldb-writer-headless
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: writer
    app.kubernetes.io/version: "0.8.0"
    signaldb/metrics: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: writer
  ports:
    - name: grpc-writer
      port: 8816
      targetPort: grpc-writer
    - name: http-ops
      port: 9464
      targetPort: http-ops
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: signaldb-router
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: router
    app.kubernetes.io/version: "0.8.0"
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: router
  strategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }
  template:
    metadata:
      labels:
        app.kubernetes.io/name: signaldb
        app.kubernetes.io/instance: signaldb
        app.kubernetes.io/component: router
        app.kubernetes.io/version: "0.8.0"
      annotations:
        checksum/config: b8bc6e1804c01bd2a41fa73666940b776eb440602d2a0a46e542330b1d31be8e
    spec:
      serviceAccountName: signaldb
      automountServiceAccountToken: false
      # Kubernetes' variables for Services would be taken for settings.
      enableServiceLinks: false
      # An acceptor waits until its rows are committed. Routers and queriers finish their queries.
      terminationGracePeriodSeconds: 85
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: router
          image: signaldb/router:0.8.0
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
            - { name: grpc-sql, containerPort: 8082 }
            - { name: http-ops, containerPort: 9464 }
            - { name: http-tempo, containerPort: 3200 }
          # /healthz answers while a long write-ahead log is read. Before that, a busy node may take minutes to start the process,
          # and a restart would only begin again.
          startupProbe: { httpGet: { path: /healthz, port: http-ops }, periodSeconds: 1, timeoutSeconds: 3, failureThreshold: 300 }
          livenessProbe: { httpGet: { path: /healthz, port: http-ops }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe:
            httpGet: { path: "/readyz?exclude=router.queries", port: http-ops }
            periodSeconds: 3
            timeoutSeconds: 10
            failureThreshold: 2
          # A process reads its memory limit only when it starts.
          resizePolicy: [{ resourceName: memory, restartPolicy: RestartContainer }]
          resources:
            limits:
              memory: 768Mi
            requests:
              cpu: 200m
              memory: 256Mi
          volumeMounts:
            - { name: config, mountPath: /etc/signaldb/config, readOnly: true }
            - { name: auth, mountPath: /etc/signaldb/auth, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: config
          configMap: { name: signaldb-config }
        - name: auth
          secret: { secretName: signaldb-auth, defaultMode: 0440 }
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
              app.kubernetes.io/component: router
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: signaldb
              app.kubernetes.io/instance: signaldb
              app.kubernetes.io/component: router
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: signaldb-acceptor
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: acceptor
    app.kubernetes.io/version: "0.8.0"
spec:
  replicas: 2
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: acceptor
  serviceName: signaldb-acceptor-headless
  podManagementPolicy: Parallel
  template:
    metadata:
      labels:
        app.kubernetes.io/name: signaldb
        app.kubernetes.io/instance: signaldb
        app.kubernetes.io/component: acceptor
        app.kubernetes.io/version: "0.8.0"
      annotations:
        checksum/config: ec5cbfa5ea45fc6d07fae25511b04e95943699184f8dd124bad1afcbac14636c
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
        - name: acceptor
          image: signaldb/acceptor:0.8.0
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
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: SIGNALDB_ACCEPTOR_ADVERTISED_HOST
              value: $(POD_IP)
          ports:
            - { name: grpc-flight, containerPort: 8815 }
            - { name: grpc-otlp, containerPort: 4317 }
            - { name: http-ops, containerPort: 9464 }
            - { name: http-otlp, containerPort: 4318 }
          # /healthz answers while a long write-ahead log is read. Before that, a busy node may take minutes to start the process,
          # and a restart would only begin again.
          startupProbe: { httpGet: { path: /healthz, port: http-ops }, periodSeconds: 1, timeoutSeconds: 3, failureThreshold: 300 }
          livenessProbe: { httpGet: { path: /healthz, port: http-ops }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe:
            httpGet: { path: "/readyz", port: http-ops }
            periodSeconds: 3
            timeoutSeconds: 10
            failureThreshold: 2
          # A process reads its memory limit only when it starts.
          resizePolicy: [{ resourceName: memory, restartPolicy: RestartContainer }]
          resources:
            limits:
              memory: 1536Mi
            requests:
              cpu: 500m
              memory: 768Mi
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
              app.kubernetes.io/component: acceptor
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: signaldb
              app.kubernetes.io/instance: signaldb
              app.kubernetes.io/component: acceptor
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 35Gi } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: signaldb-flowctl
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: flowctl
    app.kubernetes.io/version: "0.8.0"
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: flowctl
  serviceName: signaldb-flowctl-headless
  podManagementPolicy: Parallel
  template:
    metadata:
      labels:
        app.kubernetes.io/name: signaldb
        app.kubernetes.io/instance: signaldb
        app.kubernetes.io/component: flowctl
        app.kubernetes.io/version: "0.8.0"
      annotations:
        checksum/config: ea1b944fa5c0f80c49c4b9f32c4c9094e31896a58611772fe2d1fd49005abfc6
    spec:
      serviceAccountName: signaldb
      automountServiceAccountToken: false
      # Kubernetes' variables for Services would be taken for settings.
      enableServiceLinks: false
      # An acceptor waits until its rows are committed. Routers and queriers finish their queries.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: flowctl
          image: signaldb/flowctl:0.8.0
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
            - name: SIGNALDB_STORE_ACCESS_KEY
              valueFrom: { secretKeyRef: { name: signaldb-store, key: access-key } }
            - name: SIGNALDB_STORE_SECRET_KEY
              valueFrom: { secretKeyRef: { name: signaldb-store, key: secret-key } }
          ports:
            - { name: grpc-control, containerPort: 8080 }
            - { name: grpc-nodes, containerPort: 8083 }
            - { name: http-catalog, containerPort: 8181 }
            - { name: http-ops, containerPort: 9464 }
          # /healthz answers while a long write-ahead log is read. Before that, a busy node may take minutes to start the process,
          # and a restart would only begin again.
          startupProbe: { httpGet: { path: /healthz, port: http-ops }, periodSeconds: 1, timeoutSeconds: 3, failureThreshold: 300 }
          livenessProbe: { httpGet: { path: /healthz, port: http-ops }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe:
            httpGet: { path: "/readyz?exclude=flowctl.store", port: http-ops }
            periodSeconds: 3
            timeoutSeconds: 10
            failureThreshold: 5
          # A process reads its memory limit only when it starts.
          resizePolicy: [{ resourceName: memory, restartPolicy: RestartContainer }]
          resources:
            limits:
              memory: 768Mi
            requests:
              cpu: 100m
              memory: 256Mi
          volumeMounts:
            - { name: config, mountPath: /etc/signaldb/config, readOnly: true }
            - { name: auth, mountPath: /etc/signaldb/auth, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            - { name: data, mountPath: /data }
      volumes:
        - name: config
          configMap: { name: signaldb-config }
        - name: auth
          secret: { secretName: signaldb-auth, defaultMode: 0440 }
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
              app.kubernetes.io/component: flowctl
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: signaldb
              app.kubernetes.io/instance: signaldb
              app.kubernetes.io/component: flowctl
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 5Gi } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: signaldb-querier
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: querier
    app.kubernetes.io/version: "0.8.0"
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: querier
  serviceName: signaldb-querier-headless
  podManagementPolicy: Parallel
  template:
    metadata:
      labels:
        app.kubernetes.io/name: signaldb
        app.kubernetes.io/instance: signaldb
        app.kubernetes.io/component: querier
        app.kubernetes.io/version: "0.8.0"
      annotations:
        checksum/config: 00742686dadc7ca211053b59d85c3dca236bc530bdafac6cdfd16c8a2993f77b
    spec:
      serviceAccountName: signaldb
      automountServiceAccountToken: false
      # Kubernetes' variables for Services would be taken for settings.
      enableServiceLinks: false
      # An acceptor waits until its rows are committed. Routers and queriers finish their queries.
      terminationGracePeriodSeconds: 75
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: querier
          image: signaldb/querier:0.8.0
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
            - name: SIGNALDB_STORE_ACCESS_KEY
              valueFrom: { secretKeyRef: { name: signaldb-store, key: access-key } }
            - name: SIGNALDB_STORE_SECRET_KEY
              valueFrom: { secretKeyRef: { name: signaldb-store, key: secret-key } }
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: SIGNALDB_QUERIER_ADVERTISED_HOST
              value: $(POD_IP)
          ports:
            - { name: grpc-querier, containerPort: 8817 }
            - { name: http-ops, containerPort: 9464 }
          # /healthz answers while a long write-ahead log is read. Before that, a busy node may take minutes to start the process,
          # and a restart would only begin again.
          startupProbe: { httpGet: { path: /healthz, port: http-ops }, periodSeconds: 1, timeoutSeconds: 3, failureThreshold: 300 }
          livenessProbe: { httpGet: { path: /healthz, port: http-ops }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe:
            httpGet: { path: "/readyz", port: http-ops }
            periodSeconds: 3
            timeoutSeconds: 10
            failureThreshold: 2
            initialDelaySeconds: 5
          # A process reads its memory limit only when it starts.
          resizePolicy: [{ resourceName: memory, restartPolicy: RestartContainer }]
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: 500m
              ephemeral-storage: 4Gi
              memory: 2Gi
          volumeMounts:
            - { name: config, mountPath: /etc/signaldb/config, readOnly: true }
            - { name: auth, mountPath: /etc/signaldb/auth, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            - { name: data, mountPath: /data }
      volumes:
        - name: config
          configMap: { name: signaldb-config }
        - name: auth
          secret: { secretName: signaldb-auth, defaultMode: 0440 }
        - name: tmp
          emptyDir: {}
        - name: data
          emptyDir: { sizeLimit: 40Gi }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: signaldb
              app.kubernetes.io/instance: signaldb
              app.kubernetes.io/component: querier
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: signaldb
              app.kubernetes.io/instance: signaldb
              app.kubernetes.io/component: querier
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: signaldb-runner
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: runner
    app.kubernetes.io/version: "0.8.0"
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: runner
  serviceName: signaldb-runner-headless
  podManagementPolicy: Parallel
  template:
    metadata:
      labels:
        app.kubernetes.io/name: signaldb
        app.kubernetes.io/instance: signaldb
        app.kubernetes.io/component: runner
        app.kubernetes.io/version: "0.8.0"
      annotations:
        checksum/config: 7b3b06505851a8f6c8f1c5529ecce4b9cd538a2f961c4e213d84a62b8ebf9a43
    spec:
      serviceAccountName: signaldb
      automountServiceAccountToken: false
      # Kubernetes' variables for Services would be taken for settings.
      enableServiceLinks: false
      # An acceptor waits until its rows are committed. Routers and queriers finish their queries.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: runner
          image: signaldb/runner:0.8.0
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
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: SIGNALDB_RUNNER_ADVERTISED_HOST
              value: $(POD_IP)
          ports:
            - { name: grpc-runner, containerPort: 8818 }
            - { name: http-ops, containerPort: 9464 }
          # /healthz answers while a long write-ahead log is read. Before that, a busy node may take minutes to start the process,
          # and a restart would only begin again.
          startupProbe: { httpGet: { path: /healthz, port: http-ops }, periodSeconds: 1, timeoutSeconds: 3, failureThreshold: 300 }
          livenessProbe: { httpGet: { path: /healthz, port: http-ops }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe:
            httpGet: { path: "/readyz", port: http-ops }
            periodSeconds: 3
            timeoutSeconds: 10
            failureThreshold: 2
          # A process reads its memory limit only when it starts.
          resizePolicy: [{ resourceName: memory, restartPolicy: RestartContainer }]
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 256Mi
          volumeMounts:
            - { name: config, mountPath: /etc/signaldb/config, readOnly: true }
            - { name: auth, mountPath: /etc/signaldb/auth, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            - { name: data, mountPath: /data }
      volumes:
        - name: config
          configMap: { name: signaldb-config }
        - name: auth
          secret: { secretName: signaldb-auth, defaultMode: 0440 }
        - name: tmp
          emptyDir: {}
        - name: data
          emptyDir: { sizeLimit: 5Gi }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: signaldb
              app.kubernetes.io/instance: signaldb
              app.kubernetes.io/component: runner
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: signaldb
              app.kubernetes.io/instance: signaldb
              app.kubernetes.io/component: runner
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: signaldb-writer
  labels:
    app.kubernetes.io/name: signaldb
    app.kubernetes.io/instance: signaldb
    app.kubernetes.io/component: writer
    app.kubernetes.io/version: "0.8.0"
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: signaldb
      app.kubernetes.io/instance: signaldb
      app.kubernetes.io/component: writer
  serviceName: signaldb-writer-headless
  podManagementPolicy: Parallel
  template:
    metadata:
      labels:
        app.kubernetes.io/name: signaldb
        app.kubernetes.io/instance: signaldb
        app.kubernetes.io/component: writer
        app.kubernetes.io/version: "0.8.0"
      annotations:
        checksum/config: ea1b944fa5c0f80c49c4b9f32c4c9094e31896a58611772fe2d1fd49005abfc6
    spec:
      serviceAccountName: signaldb
      automountServiceAccountToken: false
      # Kubernetes' variables for Services would be taken for settings.
      enableServiceLinks: false
      # An acceptor waits until its rows are committed. Routers and queriers finish their queries.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: writer
          image: signaldb/writer:0.8.0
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
            - name: SIGNALDB_STORE_ACCESS_KEY
              valueFrom: { secretKeyRef: { name: signaldb-store, key: access-key } }
            - name: SIGNALDB_STORE_SECRET_KEY
              valueFrom: { secretKeyRef: { name: signaldb-store, key: secret-key } }
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: SIGNALDB_WRITER_ADVERTISED_HOST
              value: $(POD_IP)
          ports:
            - { name: grpc-writer, containerPort: 8816 }
            - { name: http-ops, containerPort: 9464 }
          # /healthz answers while a long write-ahead log is read. Before that, a busy node may take minutes to start the process,
          # and a restart would only begin again.
          startupProbe: { httpGet: { path: /healthz, port: http-ops }, periodSeconds: 1, timeoutSeconds: 3, failureThreshold: 300 }
          livenessProbe: { httpGet: { path: /healthz, port: http-ops }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe:
            httpGet: { path: "/readyz", port: http-ops }
            periodSeconds: 3
            timeoutSeconds: 10
            failureThreshold: 2
            initialDelaySeconds: 5
          # A process reads its memory limit only when it starts.
          resizePolicy: [{ resourceName: memory, restartPolicy: RestartContainer }]
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              ephemeral-storage: 2Gi
              memory: 1Gi
          volumeMounts:
            - { name: config, mountPath: /etc/signaldb/config, readOnly: true }
            - { name: auth, mountPath: /etc/signaldb/auth, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            - { name: data, mountPath: /data }
      volumes:
        - name: config
          configMap: { name: signaldb-config }
        - name: auth
          secret: { secretName: signaldb-auth, defaultMode: 0440 }
        - name: tmp
          emptyDir: {}
        - name: data
          emptyDir: { sizeLimit: 20Gi }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: signaldb
              app.kubernetes.io/instance: signaldb
              app.kubernetes.io/component: writer
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: signaldb
              app.kubernetes.io/instance: signaldb
              app.kubernetes.io/component: writer
