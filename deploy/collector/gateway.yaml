# OpenTelemetry Collectors that write to SignalDB. What SignalDB hasn't acknowledged is on their disks, so it survives restarts of both.
# README.md says what to set.
apiVersion: v1
kind: ConfigMap
metadata: { name: otel-gateway }
data:
  collector.yaml: |
    extensions:
      health_check: { endpoint: ":13133" }
      file_storage: { directory: /queue }
    receivers:
      otlp:
        protocols:
          # More than the largest batch of an agent. The agent would drop a batch that is refused for its size.
          grpc: { endpoint: ":4317", max_recv_msg_size_mib: 24 }
          http: { endpoint: ":4318" }
    processors:
      memory_limiter: { check_interval: 1s, limit_percentage: 75, spike_limit_percentage: 20 }
    exporters:
      otlp:
        endpoint: ${env:SIGNALDB_ENDPOINT}
        headers: { authorization: "Bearer ${env:SIGNALDB_TOKEN}", x-scope-orgid: "${env:SIGNALDB_TENANT}" }
        # With TLS: { ca_file: /tls/ca.crt }, and a volume with the authority's certificate.
        tls: { insecure: true }
        timeout: 30s
        retry_on_failure: { enabled: true, max_elapsed_time: 0s }
        sending_queue:
          storage: file_storage
          sizer: bytes
          # Traces, logs and metrics have a queue each. All three have to fit on the volume.
          queue_size: 2500000000
          # Senders have to wait if the queue is full.
          block_on_overflow: true
          # A batch is at most min_size plus one request, which SignalDB takes. README.md explains the limits.
          batch: { sizer: bytes, min_size: 1000000, flush_timeout: 500ms }
    service:
      extensions: [health_check, file_storage]
      pipelines:
        traces: { receivers: [otlp], processors: [memory_limiter], exporters: [otlp] }
        logs: { receivers: [otlp], processors: [memory_limiter], exporters: [otlp] }
        metrics: { receivers: [otlp], processors: [memory_limiter], exporters: [otlp] }
---
apiVersion: v1
kind: Service
metadata: { name: otel-gateway }
spec:
  selector: { app.kubernetes.io/name: otel-gateway }
  ports:
    - { name: grpc, port: 4317, targetPort: grpc, appProtocol: kubernetes.io/h2c }
    - { name: http, port: 4318, targetPort: http }
---
# Gives the agents the address of each pod, because gRPC connections last long.
apiVersion: v1
kind: Service
metadata: { name: otel-gateway-headless }
spec:
  clusterIP: None
  selector: { app.kubernetes.io/name: otel-gateway }
  ports:
    - { name: grpc, port: 4317, targetPort: grpc, appProtocol: kubernetes.io/h2c }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: otel-gateway }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app.kubernetes.io/name: otel-gateway } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: otel-gateway }
spec:
  serviceName: otel-gateway-headless
  replicas: 2
  podManagementPolicy: Parallel
  selector: { matchLabels: { app.kubernetes.io/name: otel-gateway } }
  template:
    metadata: { labels: { app.kubernetes.io/name: otel-gateway } }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        { runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: collector
          image: otel/opentelemetry-collector-contrib:0.160.0
          args: ["--config=/config/collector.yaml"]
          env:
            - { name: SIGNALDB_ENDPOINT, value: "signaldb-acceptor.signaldb:4317" }
            - { name: SIGNALDB_TENANT, value: default }
            - { name: SIGNALDB_TOKEN, valueFrom: { secretKeyRef: { name: signaldb-token, key: token } } }
            - { name: GOMEMLIMIT, value: 800MiB }
          ports:
            - { name: grpc, containerPort: 4317 }
            - { name: http, containerPort: 4318 }
            - { name: health, containerPort: 13133 }
          readinessProbe: { httpGet: { path: /, port: health } }
          livenessProbe: { httpGet: { path: /, port: health }, initialDelaySeconds: 10 }
          resources: { requests: { cpu: 200m, memory: 256Mi }, limits: { memory: 1Gi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: config, mountPath: /config }
            - { name: queue, mountPath: /queue }
      volumes:
        - { name: config, configMap: { name: otel-gateway } }
  volumeClaimTemplates:
    - metadata: { name: queue }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
