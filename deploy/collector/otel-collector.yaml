# An OpenTelemetry Collector that passes everything on to SignalDB.
receivers:
  otlp:
    protocols:
      grpc: { endpoint: 0.0.0.0:14317, max_recv_msg_size_mib: 20 }
      http: { endpoint: 0.0.0.0:14318 }
exporters:
  otlp:
    endpoint: 127.0.0.1:4317
    tls: { insecure: true }
    headers: { x-scope-orgid: default }
    timeout: 30s
    retry_on_failure: { enabled: true, max_elapsed_time: 0s }
    sending_queue:
      sizer: bytes
      queue_size: 100000000
      block_on_overflow: true
      batch: { sizer: bytes, min_size: 1000000, flush_timeout: 200ms }
service:
  pipelines:
    traces: { receivers: [otlp], exporters: [otlp] }
    logs: { receivers: [otlp], exporters: [otlp] }
    metrics: { receivers: [otlp], exporters: [otlp] }
