# Unit tests of the chart's recording rules: signaldb rules test tests/alerts/recording-rules.test.yaml
rule_files: [../../helm/signaldb/files/recording-rules.yaml]
evaluation_interval: 1m
tests:
  - name: workloads, reservations, machines and the API server
    input_series:
      - { series: 'kube_pod_owner{job="kube-state-metrics", namespace="a", pod="p", owner_kind="ReplicaSet", owner_name="web-1"}', values: 1x6 }
      - { series: 'kube_replicaset_owner{job="kube-state-metrics", namespace="a", replicaset="web-1", owner_kind="Deployment", owner_name="web"}', values: 1x6 }
      - { series: 'kube_pod_container_resource_requests{job="kube-state-metrics", namespace="a", pod="p", container="c", resource="cpu"}', values: 2x6 }
      - { series: 'kube_pod_status_phase{job="kube-state-metrics", namespace="a", pod="p", phase="Running"}', values: 1x6 }
      - { series: 'kube_pod_container_resource_requests{job="kube-state-metrics", namespace="a", pod="done", container="c", resource="cpu"}', values: 2x6 }
      - { series: 'kube_pod_status_phase{job="kube-state-metrics", namespace="a", pod="done", phase="Succeeded"}', values: 1x6 }
      - { series: 'node_cpu_seconds_total{job="node-exporter", instance="n", cpu="0", mode="idle"}', values: 0+60x6 }
      - { series: 'node_cpu_seconds_total{job="node-exporter", instance="n", cpu="1", mode="idle"}', values: 0+30x6 }
      - { series: 'apiserver_request_total{job="apiserver", verb="GET", code="200"}', values: 0+180x6 }
      - { series: 'apiserver_request_total{job="apiserver", verb="GET", code="500"}', values: 0+60x6 }
      - { series: 'up{job="web", pod="p"}', values: 0x6 }
      - { series: 'up{job="web", pod="q"}', values: 0x6 }
    promql_expr_test:
      - expr: round(count:up0)
        eval_time: 6m
        exp_samples: [{ labels: '{job="web"}', value: 2 }]
      - expr: round(apiserver_request:burnrate1h, 0.01)
        eval_time: 6m
        exp_samples: [{ labels: '{verb="read"}', value: 0.25 }]
      - expr: round(cluster:node_cpu:sum_rate5m, 0.01)
        eval_time: 6m
        exp_samples: [{ labels: '{}', value: 0.5 }]
      - expr: round(namespace_workload_pod:kube_pod_owner:relabel, 0.01)
        eval_time: 6m
        exp_samples: [{ labels: '{namespace="a", pod="p", workload="web", workload_type="deployment"}', value: 1 }]
      - expr: round(namespace_cpu:kube_pod_container_resource_requests:sum, 0.01)
        eval_time: 6m
        exp_samples: [{ labels: '{namespace="a"}', value: 2 }]
      - expr: round(cluster:node_cpu:ratio_rate5m, 0.01)
        eval_time: 6m
        exp_samples: [{ labels: '{}', value: 0.25 }]
      - expr: round(apiserver_request:availability30d{verb="all"}, 0.01)
        eval_time: 6m
        exp_samples: [{ labels: '{verb="all"}', value: 0.75 }]
