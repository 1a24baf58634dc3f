# Unit tests of the chart's rules: signaldb rules test tests/alerts/cluster-rules.test.yaml
rule_files: [../../helm/signaldb/files/cluster-rules.yaml]
evaluation_interval: 1m
tests:
  - name: nothing fires for healthy workloads
    input_series:
      # It crashes until its database is there.
      - { series: 'kube_pod_container_status_restarts_total{job="kube-state-metrics", namespace="a", pod="late", container="c"}', values: 0 2 3 4x27 }
      - { series: 'kube_pod_container_status_waiting_reason{job="kube-state-metrics", namespace="a", pod="late", container="c", reason="CrashLoopBackOff"}', values: _ 1 1 stale }
      - { series: 'kube_pod_container_status_ready{job="kube-state-metrics", namespace="a", pod="late", container="c"}', values: 0 0 0 1x27 }
      # It has restarted over the weeks, and now once more, with a slow start.
      - { series: 'kube_pod_container_status_restarts_total{job="kube-state-metrics", namespace="a", pod="old", container="c"}', values: 7x4 8x25 }
      - { series: 'kube_pod_container_status_ready{job="kube-state-metrics", namespace="a", pod="old", container="c"}', values: 1x4 0x7 1x17 }
      # A Job succeeds at its fourth attempt.
      - { series: 'kube_pod_container_status_restarts_total{job="kube-state-metrics", namespace="a", pod="done", container="c"}', values: 0 2 3x28 }
      - { series: 'kube_pod_container_status_waiting_reason{job="kube-state-metrics", namespace="a", pod="done", container="c", reason="CrashLoopBackOff"}', values: _ 1 stale }
      - { series: 'kube_pod_container_status_ready{job="kube-state-metrics", namespace="a", pod="done", container="c"}', values: 0x30 }
      - { series: 'kube_pod_status_phase{job="kube-state-metrics", namespace="a", pod="done", phase="Succeeded"}', values: 0 0 0 1x27 }
      - { series: 'kube_pod_status_ready{job="kube-state-metrics", namespace="a", pod="done", condition="true"}', values: 0x30 }
      - { series: 'up{job="pods", namespace="a", pod="done"}', values: 0x30 }
      # A Job's sidecar outlives its main container.
      - { series: 'kube_pod_status_phase{job="kube-state-metrics", namespace="a", pod="job", phase="Running"}', values: 1x30 }
      - { series: 'kube_pod_status_ready{job="kube-state-metrics", namespace="a", pod="job", condition="true"}', values: 0x30 }
      - { series: 'kube_pod_owner{job="kube-state-metrics", namespace="a", pod="job", owner_kind="Job"}', values: 1x30 }
      # A rollout: one pod drains slowly, another waits for a node, and some target is always down.
      - { series: 'kube_pod_status_phase{job="kube-state-metrics", namespace="a", pod="leaves", phase="Running"}', values: 1x30 }
      - { series: 'kube_pod_status_ready{job="kube-state-metrics", namespace="a", pod="leaves", condition="true"}', values: 0x30 }
      - { series: 'kube_pod_deletion_timestamp{job="kube-state-metrics", namespace="a", pod="leaves"}', values: 1x30 }
      - { series: 'up{job="web", namespace="a", pod="leaves"}', values: 0x30 }
      - { series: 'kube_pod_status_phase{job="kube-state-metrics", namespace="a", pod="new", phase="Pending"}', values: 1x8 0x21 }
      - { series: 'up{job="web", instance="1"}', values: 0x7 1x22 }
      - { series: 'up{job="web", instance="2"}', values: 1x6 0x7 1x15 }
      - { series: 'kube_deployment_status_replicas_available{job="kube-state-metrics", deployment="web"}', values: 0x8 1x21 }
      - { series: 'kube_deployment_spec_replicas{job="kube-state-metrics", deployment="web"}', values: 1x30 }
      # Scaled to zero.
      - { series: 'kube_deployment_status_replicas_available{job="kube-state-metrics", deployment="off"}', values: 0x30 }
      - { series: 'kube_deployment_spec_replicas{job="kube-state-metrics", deployment="off"}', values: 0x30 }
      - { series: 'kube_statefulset_status_replicas_ready{job="kube-state-metrics", statefulset="off"}', values: 0x30 }
      - { series: 'kube_statefulset_replicas{job="kube-state-metrics", statefulset="off"}', values: 0x30 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 30m }
  - name: nothing fires for healthy nodes with a hidden control plane
    input_series:
      - { series: 'up{job="apiserver"}', values: 0x30 }
      - { series: 'up{job="kube-scheduler"}', values: 0x30 }
      - { series: 'up{job="kube-controller-manager"}', values: 0x30 }
      - { series: 'up{job="kube-proxy"}', values: 0x30 }
      - { series: 'up{job="kube-etcd"}', values: 0x30 }
      # Only one port of an annotated pod has metrics, and a notification has failed once.
      - { series: 'up{job="kubernetes-pods", pod="p", instance="1"}', values: 1x30 }
      - { series: 'up{job="kubernetes-pods", pod="p", instance="2"}', values: 0x30 }
      - { series: 'alertmanager_notifications_failed_total{integration="slack"}', values: 0 1x29 }
      # One node stays, one is in maintenance, and one is removed.
      - { series: 'kube_node_status_condition{job="kube-state-metrics", node="stays", condition="Ready", status="true"}', values: 1x30 }
      - { series: 'kube_node_status_condition{job="kube-state-metrics", node="stays", condition="DiskPressure", status="true"}', values: 0x30 }
      - { series: 'up{job="kubelet", node="stays"}', values: 1x30 }
      - { series: 'kube_node_status_condition{job="kube-state-metrics", node="cordoned", condition="Ready", status="true"}', values: 0x30 }
      - { series: 'kube_node_spec_unschedulable{job="kube-state-metrics", node="cordoned"}', values: 1x30 }
      - { series: 'kube_node_status_condition{job="kube-state-metrics", node="removed", condition="Ready", status="true"}', values: 1 1 0 0 stale }
      - { series: 'up{job="kubelet", node="removed"}', values: 1 1 }
      # Full by design, without inodes, and a raw block volume.
      - { series: 'node_filesystem_avail_bytes{job="node-exporter", instance="n", device="ro", fstype="ext4", mountpoint="/"}', values: 0x30 }
      - { series: 'node_filesystem_size_bytes{job="node-exporter", instance="n", device="ro", fstype="ext4", mountpoint="/"}', values: 9x30 }
      - { series: 'node_filesystem_readonly{job="node-exporter", instance="n", device="ro", fstype="ext4", mountpoint="/"}', values: 1x30 }
      - { series: 'node_filesystem_files_free{job="node-exporter", instance="n", device="efi", fstype="vfat", mountpoint="/"}', values: 0x30 }
      - { series: 'node_filesystem_files{job="node-exporter", instance="n", device="efi", fstype="vfat", mountpoint="/"}', values: 0x30 }
      - { series: 'kubelet_volume_stats_available_bytes{job="kubelet", namespace="a", persistentvolumeclaim="block"}', values: 0x30 }
      - { series: 'kubelet_volume_stats_capacity_bytes{job="kubelet", namespace="a", persistentvolumeclaim="block"}', values: 9x30 }
      - { series: 'kubelet_volume_stats_used_bytes{job="kubelet", namespace="a", persistentvolumeclaim="block"}', values: 0x30 }
      - { series: 'kubelet_volume_stats_available_bytes{job="kubelet", namespace="a", persistentvolumeclaim="shared"}', values: 0x30 }
      - { series: 'kubelet_volume_stats_capacity_bytes{job="kubelet", namespace="a", persistentvolumeclaim="shared"}', values: 9x30 }
      - { series: 'kubelet_volume_stats_used_bytes{job="kubelet", namespace="a", persistentvolumeclaim="shared"}', values: 9x30 }
      - { series: 'kube_persistentvolumeclaim_access_mode{job="kube-state-metrics", namespace="a", persistentvolumeclaim="shared", access_mode="ReadOnlyMany"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 30m }
  - name: a crash loop fires once, and lasts while the container runs briefly
    input_series:
      - { series: 'kube_pod_container_status_restarts_total{job="kube-state-metrics", namespace="a", pod="p", container="c"}', values: 5x9 6x20 }
      - { series: 'kube_pod_container_status_restarts_total{job="kube-state-metrics", namespace="a", pod="p", container="c", instance="second"}', values: 5x9 6x20 }
      - { series: 'kube_pod_container_status_waiting_reason{job="kube-state-metrics", namespace="a", pod="p", container="c", reason="CrashLoopBackOff"}', values: 1x9 stale 1x9 stale }
      - { series: 'kube_pod_container_status_ready{job="kube-state-metrics", namespace="a", pod="p", container="c"}', values: 0x9 1 0x9 1x9 }
      - { series: 'kube_pod_status_phase{job="kube-state-metrics", namespace="a", pod="p", phase="Running"}', values: 1x30 }
      - { series: 'kube_pod_status_ready{job="kube-state-metrics", namespace="a", pod="p", condition="true"}', values: 0x20 1x9 }
    alert_rule_test:
      - { alertname: PodCrashLooping, eval_time: 1m }
      - alertname: PodCrashLooping
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: a, pod: p, container: c }
            exp_annotations: { summary: "c in a/p keeps crashing, with 5 restarts" }
      - alertname: PodCrashLooping
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: a, pod: p, container: c }
            exp_annotations: { summary: "c in a/p keeps crashing, with 6 restarts" }
      - { alertname: PodNotReady, eval_time: 20m }
      - { alertname: PodCrashLooping, eval_time: 27m }
  - name: a crash loop fires without the reason CrashLoopBackOff
    input_series:
      - { series: 'kube_pod_container_status_restarts_total{job="kube-state-metrics", namespace="a", pod="p", container="c"}', values: 0 3 4 4 5 }
      - { series: 'kube_pod_container_status_ready{job="kube-state-metrics", namespace="a", pod="p", container="c"}', values: 0x4 }
    alert_rule_test:
      - alertname: PodCrashLooping
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: a, pod: p, container: c }
            exp_annotations: { summary: "c in a/p keeps crashing, with 4 restarts" }
  - name: workloads that stay down
    input_series:
      - { series: 'kube_pod_status_phase{job="kube-state-metrics", namespace="a", pod="p", phase="Pending"}', values: 1x15 }
      - { series: 'kube_pod_status_phase{job="kube-state-metrics", namespace="a", pod="q", phase="Running"}', values: 1x15 }
      - { series: 'kube_pod_status_ready{job="kube-state-metrics", namespace="a", pod="q", condition="true"}', values: 0x15 }
      - { series: 'kube_deployment_status_replicas_available{job="kube-state-metrics", namespace="a", deployment="d"}', values: 0x15 }
      - { series: 'kube_deployment_spec_replicas{job="kube-state-metrics", namespace="a", deployment="d"}', values: 2x15 }
      - { series: 'kube_statefulset_status_replicas_ready{job="kube-state-metrics", namespace="a", statefulset="s"}', values: 0x15 }
      - { series: 'kube_statefulset_replicas{job="kube-state-metrics", namespace="a", statefulset="s"}', values: 2x15 }
    alert_rule_test:
      - alertname: PodPending
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: a, pod: p }
            exp_annotations: { summary: "a/p doesn't start" }
      - alertname: PodNotReady
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: a, pod: q }
            exp_annotations: { summary: "a/q runs, but isn't ready" }
      - alertname: DeploymentDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: a, deployment: d }
            exp_annotations: { summary: "The Deployment a/d has no available pod" }
      - alertname: StatefulSetDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: a, statefulset: s }
            exp_annotations: { summary: "The StatefulSet a/s has no ready pod" }
  - name: nodes, disks and volumes
    input_series:
      - { series: 'kube_node_status_condition{job="kube-state-metrics", node="n", condition="Ready", status="true"}', values: 0x10 }
      - { series: 'kube_node_status_condition{job="kube-state-metrics", node="n", condition="MemoryPressure", status="true"}', values: 1x10 }
      - { series: 'node_filesystem_avail_bytes{job="node-exporter", instance="n", device="sda", fstype="ext4", mountpoint="/"}', values: 8x30 }
      - { series: 'node_filesystem_size_bytes{job="node-exporter", instance="n", device="sda", fstype="ext4", mountpoint="/"}', values: 100x30 }
      - { series: 'node_filesystem_files_free{job="node-exporter", instance="n", device="sda", fstype="ext4", mountpoint="/"}', values: 1x30 }
      - { series: 'node_filesystem_files{job="node-exporter", instance="n", device="sda", fstype="ext4", mountpoint="/"}', values: 100x30 }
      - { series: 'node_filesystem_readonly{job="node-exporter", instance="n", device="sda", fstype="ext4", mountpoint="/"}', values: 0x30 }
      - { series: 'node_filesystem_avail_bytes{job="node-exporter", instance="n", device="sda", fstype="ext4", mountpoint="/bound"}', values: 8x30 }
      - { series: 'node_filesystem_size_bytes{job="node-exporter", instance="n", device="sda", fstype="ext4", mountpoint="/bound"}', values: 100x30 }
      - { series: 'kubelet_volume_stats_available_bytes{job="kubelet", namespace="a", persistentvolumeclaim="v"}', values: 3x30 }
      - { series: 'kubelet_volume_stats_capacity_bytes{job="kubelet", namespace="a", persistentvolumeclaim="v"}', values: 100x30 }
      - { series: 'kubelet_volume_stats_used_bytes{job="kubelet", namespace="a", persistentvolumeclaim="v"}', values: 97x30 }
      - { series: 'kubelet_volume_stats_inodes_free{job="kubelet", namespace="a", persistentvolumeclaim="v"}', values: 2x30 }
      - { series: 'kubelet_volume_stats_inodes{job="kubelet", namespace="a", persistentvolumeclaim="v"}', values: 100x30 }
      - { series: 'kubelet_volume_stats_inodes_used{job="kubelet", namespace="a", persistentvolumeclaim="v"}', values: 98x30 }
    alert_rule_test:
      - alertname: NodeNotReady
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: critical, node: n }
            exp_annotations: { summary: "The node n isn't ready" }
      - alertname: NodeUnderPressure
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, node: n, condition: MemoryPressure }
            exp_annotations: { summary: "The node n has MemoryPressure, and may evict pods" }
      - alertname: NodeDiskAlmostFull
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: critical, instance: n, device: sda }
            exp_annotations: { summary: "sda of n has 8% of its space left" }
      - alertname: NodeDiskOutOfInodes
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: critical, instance: n, device: sda }
            exp_annotations: { summary: "sda of n has 1% of its inodes left" }
      - alertname: VolumeAlmostFull
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: a, persistentvolumeclaim: v }
            exp_annotations: { summary: "The volume a/v has 3% of its space left" }
      - alertname: VolumeOutOfInodes
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: a, persistentvolumeclaim: v }
            exp_annotations: { summary: "The volume a/v has 2% of its inodes left" }
  - name: targets and scrapers that fail
    input_series:
      - { series: 'up{job="web", instance="w"}', values: 0x10 1x9 }
      - { series: 'up{job="apiserver", instance="api"}', values: 1x4 0x15 }
      - { series: 'up{job="node-exporter", cluster="eu"}', values: 1 }
      - { series: 'up{job="node-exporter", cluster="us"}', values: 1x20 }
      - { series: 'up{job="kubelet", node="n"}', values: 1 }
      - { series: 'up{job="kubelet", node="m"}', values: 1x20 }
      - { series: 'kube_node_status_condition{job="kube-state-metrics", node="n", condition="Ready", status="true"}', values: 1x20 }
    alert_rule_test:
      - alertname: TargetDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, job: web, instance: w }
            exp_annotations: { summary: "w of the job web can't be scraped" }
      - alertname: TargetDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, job: apiserver, instance: api }
            exp_annotations: { summary: "api of the job apiserver can't be scraped" }
      - alertname: ClusterMetricsMissing
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: eu, job: node-exporter }
            exp_annotations: { summary: "No metrics of the job node-exporter arrive, so its alerts can't fire" }
      - alertname: NodeMetricsMissing
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, node: n }
            exp_annotations: { summary: "Nothing scrapes the node n any more" }
  - name: an exporter, a Collector and a channel that fail
    input_series:
      - { series: 'up{job="kube-state-metrics"}', values: 1 0x20 }
      - { series: 'alertmanager_notifications_failed_total{integration="slack"}', values: 0+1x21 }
      - { series: 'otelcol_exporter_send_failed_log_records{job="signaldb-collector", instance="c"}', values: 0+9x21 }
      - { series: 'otelcol_exporter_send_failed_metric_points{job="signaldb-collector", instance="c"}', values: 0+9x21 }
    alert_rule_test:
      - alertname: ClusterMetricsMissing
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, job: kube-state-metrics }
            exp_annotations: { summary: "No metrics of the job kube-state-metrics arrive, so its alerts can't fire" }
      - alertname: CollectorDropsData
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, instance: c }
            exp_annotations: { summary: "The Collector c loses log lines or samples" }
      - alertname: AlertmanagerChannelFails
        eval_time: 21m
        exp_alerts:
          - exp_labels: { severity: critical, integration: slack }
            exp_annotations: { summary: "Alertmanager can't notify by slack" }
  - name: a ready Collector that is silent, beside one that sends and one on a lost node
    input_series:
      - { series: 'kube_pod_container_status_ready{container="collector", job="kube-state-metrics", namespace="a", pod="s-monitor-collector-1"}', values: 1x10 }
      - { series: 'kube_pod_status_ready{condition="true", job="kube-state-metrics", namespace="a", pod="s-monitor-collector-1"}', values: 1x10 }
      - { series: 'kube_pod_container_status_ready{container="collector", job="kube-state-metrics", namespace="a", pod="s-node-collector-1"}', values: 1x10 }
      - { series: 'kube_pod_status_ready{condition="true", job="kube-state-metrics", namespace="a", pod="s-node-collector-1"}', values: 1x10 }
      - { series: 'kube_pod_container_status_ready{container="collector", job="kube-state-metrics", namespace="a", pod="s-node-collector-2"}', values: 1x10 }
      - { series: 'kube_pod_status_ready{condition="true", job="kube-state-metrics", namespace="a", pod="s-node-collector-2"}', values: 0x10 }
      - { series: 'up{job="signaldb-collector", namespace="a", pod="s-monitor-collector-1"}', values: 1x1 }
      - { series: 'up{job="signaldb-collector", namespace="a", pod="s-node-collector-1"}', values: 1x10 }
    alert_rule_test:
      - alertname: CollectorSilent
        eval_time: 8m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: a, pod: s-monitor-collector-1 }
            exp_annotations: { summary: "The samples of s-monitor-collector-1 are late or missing, so alerts on its targets can't fire" }
  - name: a monitor that is scraped only in another cluster
    input_series:
      - { series: 'signaldb_remote_monitor_generation{cluster="eu", kind="probe", namespace="a", name="b"}', values: 1x15 }
      - { series: 'signaldb_remote_monitor_generation{cluster="eu", kind="probe", namespace="a", name="c", scrape="false"}', values: 1x15 }
      - { series: 'signaldb_remote_monitor_generation{cluster="us", kind="probe", namespace="a", name="b"}', values: 1x15 }
      - { series: 'signaldb_remote_monitor_up{cluster="us", signaldb_monitor="probe/a/b"}', values: 0x15 }
    alert_rule_test:
      - alertname: MonitorNotScraped
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: eu, namespace: a, signaldb_monitor: probe/a/b }
            exp_annotations: { summary: "No target of probe/a/b is scraped" }
  - name: a failed Job counts until its CronJob succeeds
    input_series:
      - { series: 'kube_job_failed{job="kube-state-metrics", namespace="a", job_name="j", condition="true"}', values: 1x10 }
      - { series: 'kube_job_created{job="kube-state-metrics", namespace="a", job_name="j"}', values: 100x10 }
      - { series: 'kube_job_owner{job="kube-state-metrics", namespace="a", job_name="j", owner_kind="CronJob", owner_name="c"}', values: 1x10 }
      - { series: 'kube_cronjob_status_last_successful_time{job="kube-state-metrics", namespace="a", cronjob="c"}', values: 50x7 200x2 }
    alert_rule_test:
      - alertname: JobFailed
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: a, job_name: j }
            exp_annotations: { summary: "The Job a/j has failed" }
      - alertname: JobFailed
        eval_time: 9m
        exp_alerts: []
  - name: rollouts that are stuck, slow or held
    input_series:
      - { series: 'kube_deployment_status_condition{job="kube-state-metrics", namespace="a", deployment="d", condition="Progressing", status="false"}', values: 1x16 }
      - { series: 'kube_statefulset_replicas{job="kube-state-metrics", namespace="a", statefulset="stuck"}', values: 3x16 }
      - { series: 'kube_statefulset_status_replicas_updated{job="kube-state-metrics", namespace="a", statefulset="stuck"}', values: 1x16 }
      - { series: 'kube_statefulset_status_replicas_ready{job="kube-state-metrics", namespace="a", statefulset="stuck"}', values: 2x16 }
      - { series: 'kube_statefulset_replicas{job="kube-state-metrics", namespace="a", statefulset="slow"}', values: 3x16 }
      - { series: 'kube_statefulset_status_replicas_updated{job="kube-state-metrics", namespace="a", statefulset="slow"}', values: 1x8 2x7 }
      - { series: 'kube_statefulset_status_replicas_ready{job="kube-state-metrics", namespace="a", statefulset="slow"}', values: 2x16 }
      - { series: 'kube_statefulset_replicas{job="kube-state-metrics", namespace="a", statefulset="held"}', values: 3x16 }
      - { series: 'kube_statefulset_status_replicas_updated{job="kube-state-metrics", namespace="a", statefulset="held"}', values: 1x16 }
      - { series: 'kube_statefulset_status_replicas_ready{job="kube-state-metrics", namespace="a", statefulset="held"}', values: 3x16 }
      - { series: 'kube_daemonset_status_desired_number_scheduled{job="kube-state-metrics", namespace="a", daemonset="stuck"}', values: 3x16 }
      - { series: 'kube_daemonset_status_updated_number_scheduled{job="kube-state-metrics", namespace="a", daemonset="stuck"}', values: 1x16 }
      - { series: 'kube_daemonset_status_number_available{job="kube-state-metrics", namespace="a", daemonset="stuck"}', values: 2x16 }
      - { series: 'kube_daemonset_status_desired_number_scheduled{job="kube-state-metrics", namespace="a", daemonset="slow"}', values: 3x16 }
      - { series: 'kube_daemonset_status_updated_number_scheduled{job="kube-state-metrics", namespace="a", daemonset="slow"}', values: 1x8 2x7 }
      - { series: 'kube_daemonset_status_number_available{job="kube-state-metrics", namespace="a", daemonset="slow"}', values: 2x16 }
      - { series: 'kube_daemonset_status_desired_number_scheduled{job="kube-state-metrics", namespace="a", daemonset="held"}', values: 3x16 }
      - { series: 'kube_daemonset_status_updated_number_scheduled{job="kube-state-metrics", namespace="a", daemonset="held"}', values: 1x16 }
      - { series: 'kube_daemonset_status_number_available{job="kube-state-metrics", namespace="a", daemonset="held"}', values: 3x16 }
    alert_rule_test:
      - alertname: DeploymentRolloutStuck
        eval_time: 16m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: a, deployment: d }
            exp_annotations: { summary: "The rollout of the Deployment a/d has passed its deadline" }
      - alertname: StatefulSetRolloutStuck
        eval_time: 16m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: a, statefulset: stuck }
            exp_annotations: { summary: "The rollout of the StatefulSet a/stuck makes no progress" }
      - alertname: DaemonSetRolloutStuck
        eval_time: 16m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: a, daemonset: stuck }
            exp_annotations: { summary: "The rollout of the DaemonSet a/stuck makes no progress" }
  - name: a cluster goes silent, and another one loses a Collector
    input_series:
      - { series: 'up{job="signaldb-collector", cluster="east"}', values: 1 }
      - { series: 'up{job="signaldb-collector", cluster="west", pod="a"}', values: 1 }
      - { series: 'up{job="signaldb-collector", cluster="west", pod="b"}', values: 1x16 }
      - { series: 'up{job="kubelet", cluster="east"}', values: 1 }
    alert_rule_test:
      - { alertname: ClusterMetricsMissing, eval_time: 16m }
      - alertname: ClusterSilent
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: east }
            exp_annotations: { summary: "Nothing arrives from the cluster east, so its alerts can't fire" }
