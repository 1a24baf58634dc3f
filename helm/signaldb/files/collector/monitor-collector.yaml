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

{{- /* The runner checks only its own cluster's monitors, so a further cluster has another name for the copy. */}}
{{- $copy := empty (.root.Values.central).url | ternary "signaldb_monitor_up" "signaldb_remote_monitor_up" }}
processors:
  # Only a copy of `up` keeps the name of the target's monitor. All other series have the labels that Prometheus gives them.
  transform/monitors:
    metric_statements:
      - statements: ['copy_metric(name="{{ $copy }}") where metric.name == "up"']
      - statements: ['delete_key(datapoint.attributes, "signaldb_monitor") where metric.name != "{{ $copy }}"']

service:
  pipelines:
    metrics: { receivers: [prometheus/self, prometheus] }
