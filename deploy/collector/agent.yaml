# An OpenTelemetry Collector on each node. Programs send to `otel-agent`, which leads to the one on their own node.
apiVersion: v1
kind: ConfigMap
metadata: { name: otel-agent }
data:
  collector.yaml: |
    extensions:
      health_check: { endpoint: ":13133" }
    receivers:
      otlp:
        protocols:
          # As much as HTTP takes by default.
          grpc: { endpoint: ":4317", max_recv_msg_size_mib: 20 }
          http: { endpoint: ":4318" }
    processors:
      memory_limiter: { check_interval: 1s, limit_percentage: 75, spike_limit_percentage: 20 }
    exporters:
      otlp:
        endpoint: ${env:GATEWAY_ENDPOINT}
        balancer_name: round_robin
        tls: { insecure: true }
        timeout: 30s
        retry_on_failure: { enabled: true, max_elapsed_time: 0s }
        sending_queue:
          sizer: bytes
          queue_size: 32000000
          # Senders have to wait if the queue is full.
          block_on_overflow: true
          # A batch is at most min_size plus one request, which the gateway takes. README.md explains the limits.
          batch: { sizer: bytes, min_size: 1000000, flush_timeout: 200ms }
    service:
      extensions: [health_check]
      pipelines:
        traces: { receivers: [otlp], processors: [memory_limiter], exporters: [otlp] }
        logs: { receivers: [otlp], processors: [memory_limiter], exporters: [otlp] }
        metrics: { receivers: [otlp], processors: [memory_limiter], exporters: [otlp] }
---
apiVersion: v1
kind: Service
metadata: { name: otel-agent }
spec:
  selector: { app.kubernetes.io/name: otel-agent }
  internalTrafficPolicy: Local
  ports:
    - { name: grpc, port: 4317, targetPort: grpc, appProtocol: kubernetes.io/h2c }
    - { name: http, port: 4318, targetPort: http }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: otel-agent }
spec:
  selector: { matchLabels: { app.kubernetes.io/name: otel-agent } }
  template:
    metadata: { labels: { app.kubernetes.io/name: otel-agent } }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: collector
          image: otel/opentelemetry-collector-contrib:0.160.0
          args: ["--config=/config/collector.yaml"]
          env:
            - { name: GATEWAY_ENDPOINT, value: "dns:///otel-gateway-headless:4317" }
            - { name: GOMEMLIMIT, value: 200MiB }
          ports:
            - { name: grpc, containerPort: 4317 }
            - { name: http, containerPort: 4318 }
            - { name: health, containerPort: 13133 }
          readinessProbe: { httpGet: { path: /, port: health } }
          livenessProbe: { httpGet: { path: /, port: health }, initialDelaySeconds: 10 }
          resources: { requests: { cpu: 50m, memory: 64Mi }, limits: { memory: 256Mi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: config, mountPath: /config }
      volumes:
        - { name: config, configMap: { name: otel-agent } }
