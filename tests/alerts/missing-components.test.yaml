# signaldb rules test tests/alerts/missing-components.test.yaml
rule_files: [../../helm/signaldb/files/component-rules.yaml]
evaluation_interval: 2h
tests:
  - name: an alert lasts until its component is back
    interval: 2h
    input_series:
      - { series: 'up{job="signaldb-collector"}', values: 1x7 }
      - { series: 'up{job="apiserver"}', values: 1 _x6 1 }
      - { series: 'up{job="kube-scheduler"}', values: 1 _x6 1 }
      - { series: 'up{job="kube-controller-manager"}', values: 1 _x6 1 }
      - { series: 'up{job="kube-proxy"}', values: 1 _x6 1 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 12h, exp_samples: [{ labels: "{}", value: 4 }] }
      - { expr: ALERTS, eval_time: 14h, exp_samples: [] }
