# The Collector of monitors, Probes, ScrapeConfigs and annotated Services. The allocator in its pod names its share of the targets.
receivers:
  prometheus:
    config:
      global: { scrape_interval: {{ .collect.interval }} }
    target_allocator:
      endpoint: http://127.0.0.1:8080
      collector_id: ${env:POD_NAME}
      interval: 10s
      http_sd_config: { refresh_interval: 10s }

service:
  pipelines:
    metrics: { receivers: [prometheus/self, prometheus] }
