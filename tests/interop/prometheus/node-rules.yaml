# Rules of the usual kinds for a node exporter, which the suite `rules` gives to Prometheus and to SignalDB.
groups:
  - name: node-records
    rules:
      - record: instance:node_cpus:count
        expr: count without (cpu, mode) (node_cpu_seconds_total{mode="idle"})
      - record: instance_mode:node_cpu_seconds:rate1m
        expr: sum without (cpu) (rate(node_cpu_seconds_total[1m]))
      - record: instance:node_load1:per_cpu
        expr: node_load1 / instance:node_cpus:count
      - record: instance:node_memory_used:ratio
        expr: 1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes
        labels: { unit: ratio }
      - record: release:node_context_switches:increase1m
        expr: sum by (release) (increase(node_context_switches_total[1m]) * on (instance) group_left (release) node_uname_info)
      - record: job:scrape_duration_seconds:p90
        expr: max by (job) (quantile_over_time(0.9, scrape_duration_seconds[1m]))
      - record: job:up:avg
        expr: avg by (job) (up)
  - name: node-alerts
    rules:
      - alert: Watchdog
        expr: vector(1)
        labels: { severity: none }
      - alert: TargetDown
        expr: job:up:avg < 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the targets of {{ $labels.job }} are up.'
      - alert: NodeHasMemory
        expr: node_memory_MemTotal_bytes > 0
        for: 1m
        labels: { severity: '{{ if gt $value 0.0 }}info{{ else }}critical{{ end }}' }
        annotations:
          summary: '{{ $labels.instance | stripPort }} has {{ $value | humanize1024 }}B.'
      - alert: NodeMetricsAbsent
        expr: absent(node_load1{job="node-exporter"})
        for: 1m
