# Alerts about missing data, over days: signaldb rules test tests/alerts/missing-data.test.yaml
rule_files: [../../helm/signaldb/files/cluster-rules.yaml]
evaluation_interval: 2h
tests:
  - name: an alert lasts until its data is back
    interval: 2h
    input_series:
      - { series: 'up{job="kubelet", cluster="eu", node="n"}', values: 1 _x36 1 }
      - { series: 'kube_node_status_condition{job="kube-state-metrics", cluster="eu", node="n", condition="Ready", status="true"}', values: 1x37 }
      - { series: 'up{job="apiserver", instance="api"}', values: 1 0x35 1 }
      # This cluster has only got a name.
      - { series: 'up{job="node-exporter"}', values: 1 }
      - { series: 'up{job="node-exporter", cluster="us"}', values: _ 1x36 }
    alert_rule_test:
      - alertname: ClusterMetricsMissing
        eval_time: 72h
        exp_alerts:
          - exp_labels: { severity: critical, cluster: eu, job: kubelet }
            exp_annotations: { summary: "No metrics of the job kubelet arrive, so its alerts can't fire" }
      - alertname: ClusterMetricsMissing
        eval_time: 74h
        exp_alerts: []
      - alertname: NodeMetricsMissing
        eval_time: 72h
        exp_alerts:
          - exp_labels: { severity: warning, cluster: eu, node: n }
            exp_annotations: { summary: "Nothing scrapes the node n any more" }
      - alertname: NodeMetricsMissing
        eval_time: 74h
        exp_alerts: []
      - alertname: TargetDown
        eval_time: 72h
        exp_alerts:
          - exp_labels: { severity: warning, job: apiserver, instance: api }
            exp_annotations: { summary: "api of the job apiserver can't be scraped" }
      - alertname: TargetDown
        eval_time: 74h
        exp_alerts: []
