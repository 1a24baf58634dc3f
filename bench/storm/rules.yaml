groups:
  - name: bystanders
    interval: 5s
    rules:
      - alert: Fault
        expr: last_over_time(storm_fault[2m])
      # The steady alerts resolve only if rows are missing.
      - alert: SteadySamples
        expr: count_over_time(storm_probe[30s])
  - name: bystanders-lines
    interval: 15s
    rules:
      - alert: SteadyLines
        expr: sum(count_over_time({service_name="neighbour"} |= "failed" [30s])) > 0
  - name: reads-label
    rules:
      - alert: ReadsFlood
        expr: count by (namespace) (rate(http_requests_total[90s])) > 1500
        labels: { storm: label }
  - name: reads-logs
    rules:
      - alert: ReadsFlood
        expr: sum by (k8s_namespace_name) (count_over_time({service_name="retrier"} |= "attempt" [1m])) > 0
        labels: { storm: logs }
