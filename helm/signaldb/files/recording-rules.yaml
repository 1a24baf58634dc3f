# The series that kube-prometheus' dashboards read, under the names that they expect. Those of Windows are left out.
# The chart's kubelet targets have the label `node`, so no rule has to look it up.
groups:
  - name: containers
    interval: 1m
    rules:
      - record: node_namespace_pod_container:container_cpu_usage_seconds_total:sum_rate5m
        expr: sum by (cluster, node, namespace, pod, container) (rate(container_cpu_usage_seconds_total{job="kubelet", container!="", image!=""}[5m]))
      # For older versions of the dashboards.
      - record: node_namespace_pod_container:container_cpu_usage_seconds_total:sum_irate
        expr: sum by (cluster, node, namespace, pod, container) (irate(container_cpu_usage_seconds_total{job="kubelet", container!="", image!=""}[5m]))
      - record: node_namespace_pod_container:container_memory_working_set_bytes
        expr: max by (cluster, node, namespace, pod, container) (container_memory_working_set_bytes{job="kubelet", container!="", image!=""})
      - record: node_namespace_pod_container:container_memory_rss
        expr: max by (cluster, node, namespace, pod, container) (container_memory_rss{job="kubelet", container!="", image!=""})
      - record: node_namespace_pod_container:container_memory_cache
        expr: max by (cluster, node, namespace, pod, container) (container_memory_cache{job="kubelet", container!="", image!=""})
      - record: node_namespace_pod_container:container_memory_swap
        expr: max by (cluster, node, namespace, pod, container) (container_memory_swap{job="kubelet", container!="", image!=""})

  - name: reservations
    interval: 1m
    rules:
      - record: cluster:namespace:pod_cpu:active:kube_pod_container_resource_requests
        expr: |
          kube_pod_container_resource_requests{job="kube-state-metrics", resource="cpu"}
          and on (cluster, namespace, pod) kube_pod_status_phase{job="kube-state-metrics", phase=~"Pending|Running"} == 1
      - record: namespace_cpu:kube_pod_container_resource_requests:sum
        expr: sum by (cluster, namespace) (max by (cluster, namespace, pod, container) (cluster:namespace:pod_cpu:active:kube_pod_container_resource_requests))
      - record: cluster:namespace:pod_cpu:active:kube_pod_container_resource_limits
        expr: |
          kube_pod_container_resource_limits{job="kube-state-metrics", resource="cpu"}
          and on (cluster, namespace, pod) kube_pod_status_phase{job="kube-state-metrics", phase=~"Pending|Running"} == 1
      - record: namespace_cpu:kube_pod_container_resource_limits:sum
        expr: sum by (cluster, namespace) (max by (cluster, namespace, pod, container) (cluster:namespace:pod_cpu:active:kube_pod_container_resource_limits))
      - record: cluster:namespace:pod_memory:active:kube_pod_container_resource_requests
        expr: |
          kube_pod_container_resource_requests{job="kube-state-metrics", resource="memory"}
          and on (cluster, namespace, pod) kube_pod_status_phase{job="kube-state-metrics", phase=~"Pending|Running"} == 1
      - record: namespace_memory:kube_pod_container_resource_requests:sum
        expr: sum by (cluster, namespace) (max by (cluster, namespace, pod, container) (cluster:namespace:pod_memory:active:kube_pod_container_resource_requests))
      - record: cluster:namespace:pod_memory:active:kube_pod_container_resource_limits
        expr: |
          kube_pod_container_resource_limits{job="kube-state-metrics", resource="memory"}
          and on (cluster, namespace, pod) kube_pod_status_phase{job="kube-state-metrics", phase=~"Pending|Running"} == 1
      - record: namespace_memory:kube_pod_container_resource_limits:sum
        expr: sum by (cluster, namespace) (max by (cluster, namespace, pod, container) (cluster:namespace:pod_memory:active:kube_pod_container_resource_limits))

  - name: owners
    interval: 1m
    rules:
      - record: namespace_workload_pod:kube_pod_owner:relabel
        expr: |
          group by (cluster, namespace, pod, workload) (
            label_join(kube_pod_owner{job="kube-state-metrics", owner_kind="ReplicaSet"}, "replicaset", "", "owner_name")
            * on (cluster, namespace, replicaset) group_left (workload)
              topk by (cluster, namespace, replicaset) (
                1, label_join(kube_replicaset_owner{job="kube-state-metrics", owner_kind="Deployment"}, "workload", "", "owner_name")
              )
          )
        labels: { workload_type: deployment }
      - record: namespace_workload_pod:kube_pod_owner:relabel
        expr: group by (cluster, namespace, pod, workload) (label_join(kube_pod_owner{job="kube-state-metrics", owner_kind="StatefulSet"}, "workload", "", "owner_name"))
        labels: { workload_type: statefulset }
      - record: namespace_workload_pod:kube_pod_owner:relabel
        expr: group by (cluster, namespace, pod, workload) (label_join(kube_pod_owner{job="kube-state-metrics", owner_kind="DaemonSet"}, "workload", "", "owner_name"))
        labels: { workload_type: daemonset }
      - record: namespace_workload_pod:kube_pod_owner:relabel
        expr: group by (cluster, namespace, pod, workload) (label_join(kube_pod_owner{job="kube-state-metrics", owner_kind="Job"}, "workload", "", "owner_name"))
        labels: { workload_type: job }

  - name: machines
    interval: 1m
    rules:
      - record: instance:node_num_cpu:sum
        expr: count without (cpu, mode) (node_cpu_seconds_total{job="node-exporter", mode="idle"})
      - record: instance:node_cpu_utilisation:rate5m
        expr: 1 - sum without (cpu, mode) (rate(node_cpu_seconds_total{job="node-exporter", mode=~"idle|iowait|steal"}[5m])) / instance:node_num_cpu:sum
      - record: cluster:node_cpu:ratio_rate5m
        expr: sum by (cluster) (instance:node_cpu_utilisation:rate5m * instance:node_num_cpu:sum) / sum by (cluster) (instance:node_num_cpu:sum)
      - record: instance:node_load1_per_cpu:ratio
        expr: node_load1{job="node-exporter"} / instance:node_num_cpu:sum
      - record: instance:node_memory_utilisation:ratio
        expr: 1 - node_memory_MemAvailable_bytes{job="node-exporter"} / node_memory_MemTotal_bytes
      - record: ":node_memory_MemAvailable_bytes:sum"
        expr: sum by (cluster) (node_memory_MemAvailable_bytes{job="node-exporter"})
      - record: instance:node_vmstat_pgmajfault:rate5m
        expr: rate(node_vmstat_pgmajfault{job="node-exporter"}[5m])
      - record: instance_device:node_disk_io_time_seconds:rate5m
        expr: rate(node_disk_io_time_seconds_total{job="node-exporter"}[5m])
      - record: instance_device:node_disk_io_time_weighted_seconds:rate5m
        expr: rate(node_disk_io_time_weighted_seconds_total{job="node-exporter"}[5m])
      - record: instance:node_network_receive_bytes_excluding_lo:rate5m
        expr: sum without (device) (rate(node_network_receive_bytes_total{job="node-exporter", device!="lo"}[5m]))
      - record: instance:node_network_transmit_bytes_excluding_lo:rate5m
        expr: sum without (device) (rate(node_network_transmit_bytes_total{job="node-exporter", device!="lo"}[5m]))
      - record: instance:node_network_receive_drop_excluding_lo:rate5m
        expr: sum without (device) (rate(node_network_receive_drop_total{job="node-exporter", device!="lo"}[5m]))
      - record: instance:node_network_transmit_drop_excluding_lo:rate5m
        expr: sum without (device) (rate(node_network_transmit_drop_total{job="node-exporter", device!="lo"}[5m]))
      - record: instance:node_network_receive_bytes_physical:rate5m
        expr: sum without (device) (rate(node_network_receive_bytes_total{job="node-exporter", device!~"lo|(veth|cali|cni|cilium|docker|flannel|lxc|tun|vxlan|br-).*"}[5m]))
      - record: instance:node_network_transmit_bytes_physical:rate5m
        expr: sum without (device) (rate(node_network_transmit_bytes_total{job="node-exporter", device!~"lo|(veth|cali|cni|cilium|docker|flannel|lxc|tun|vxlan|br-).*"}[5m]))
      - record: instance:node_network_receive_drop_physical:rate5m
        expr: sum without (device) (rate(node_network_receive_drop_total{job="node-exporter", device!~"lo|(veth|cali|cni|cilium|docker|flannel|lxc|tun|vxlan|br-).*"}[5m]))
      - record: instance:node_network_transmit_drop_physical:rate5m
        expr: sum without (device) (rate(node_network_transmit_drop_total{job="node-exporter", device!~"lo|(veth|cali|cni|cilium|docker|flannel|lxc|tun|vxlan|br-).*"}[5m]))

  - name: api-server
    interval: 1m
    rules:
      - record: code_resource:apiserver_request_total:rate5m
        expr: sum by (cluster, code, resource) (rate(apiserver_request_total{job="apiserver", verb=~"GET|LIST"}[5m]))
        labels: { verb: read }
      - record: cluster_quantile:apiserver_request_sli_duration_seconds:histogram_quantile
        expr: |
          histogram_quantile(0.99, sum by (cluster, resource, le) (
            rate(apiserver_request_sli_duration_seconds_bucket{job="apiserver", verb=~"GET|LIST", subresource!~"attach|exec|log|portforward|proxy"}[5m])
          )) >= 0
        labels: { verb: read, quantile: "0.99" }
      - record: code_resource:apiserver_request_total:rate5m
        expr: sum by (cluster, code, resource) (rate(apiserver_request_total{job="apiserver", verb=~"POST|PUT|PATCH|APPLY|DELETE"}[5m]))
        labels: { verb: write }
      - record: cluster_quantile:apiserver_request_sli_duration_seconds:histogram_quantile
        expr: |
          histogram_quantile(0.99, sum by (cluster, resource, le) (
            rate(apiserver_request_sli_duration_seconds_bucket{job="apiserver", verb=~"POST|PUT|PATCH|APPLY|DELETE", subresource!~"attach|exec|log|portforward|proxy"}[5m])
          )) >= 0
        labels: { verb: write, quantile: "0.99" }

  # The share of requests without a server error. Only four series are read for the 30 days.
  - name: api-server-availability
    interval: 3m
    rules:
      - record: verb:apiserver_requests:rate5m
        expr: sum by (cluster, verb) (code_resource:apiserver_request_total:rate5m)
      - record: verb:apiserver_successes:rate5m
        expr: sum by (cluster, verb) (code_resource:apiserver_request_total:rate5m{code!~"5.."})
      - record: apiserver_request:availability30d
        expr: sum_over_time(verb:apiserver_successes:rate5m[30d]) / sum_over_time(verb:apiserver_requests:rate5m[30d])
      - record: apiserver_request:availability30d
        expr: sum by (cluster) (sum_over_time(verb:apiserver_successes:rate5m[30d])) / sum by (cluster) (sum_over_time(verb:apiserver_requests:rate5m[30d]))
        labels: { verb: all }
      - record: apiserver_request:burnrate5m
        expr: 1 - sum_over_time(verb:apiserver_successes:rate5m[5m]) / sum_over_time(verb:apiserver_requests:rate5m[5m])
      - record: apiserver_request:burnrate30m
        expr: 1 - sum_over_time(verb:apiserver_successes:rate5m[30m]) / sum_over_time(verb:apiserver_requests:rate5m[30m])
      - record: apiserver_request:burnrate1h
        expr: 1 - sum_over_time(verb:apiserver_successes:rate5m[1h]) / sum_over_time(verb:apiserver_requests:rate5m[1h])
      - record: apiserver_request:burnrate2h
        expr: 1 - sum_over_time(verb:apiserver_successes:rate5m[2h]) / sum_over_time(verb:apiserver_requests:rate5m[2h])
      - record: apiserver_request:burnrate6h
        expr: 1 - sum_over_time(verb:apiserver_successes:rate5m[6h]) / sum_over_time(verb:apiserver_requests:rate5m[6h])
      - record: apiserver_request:burnrate1d
        expr: 1 - sum_over_time(verb:apiserver_successes:rate5m[1d]) / sum_over_time(verb:apiserver_requests:rate5m[1d])
      - record: apiserver_request:burnrate3d
        expr: 1 - sum_over_time(verb:apiserver_successes:rate5m[3d]) / sum_over_time(verb:apiserver_requests:rate5m[3d])

  # Each total is extrapolated from a shorter one, so that no rule reads an hour of all requests.
  - name: api-server-totals
    interval: 4m
    rules:
      - record: code_verb:apiserver_request_total:rate5m
        expr: sum by (cluster, code, verb) (rate(apiserver_request_total{job="apiserver", verb!~"WATCH|CONNECT"}[5m]))
      - record: code_verb:apiserver_request_total:increase1h
        expr: 3600 * avg_over_time(code_verb:apiserver_request_total:rate5m[1h])
      - record: code_verb:apiserver_request_total:increase30d
        expr: 30 * 86400 * avg_over_time(code_verb:apiserver_request_total:rate5m[30d])
      - record: cluster_verb_scope:apiserver_request_sli_duration_seconds_count:rate5m
        expr: sum by (cluster, verb, scope) (rate(apiserver_request_sli_duration_seconds_count{job="apiserver", verb!~"WATCH|CONNECT"}[5m]))
      - record: cluster_verb_scope:apiserver_request_sli_duration_seconds_count:increase1h
        expr: 3600 * avg_over_time(cluster_verb_scope:apiserver_request_sli_duration_seconds_count:rate5m[1h])
      - record: cluster_verb_scope:apiserver_request_sli_duration_seconds_count:increase30d
        expr: 30 * 86400 * avg_over_time(cluster_verb_scope:apiserver_request_sli_duration_seconds_count:rate5m[30d])
      - record: cluster_verb_scope_le:apiserver_request_sli_duration_seconds_bucket:rate5m
        expr: sum by (cluster, verb, scope, le) (rate(apiserver_request_sli_duration_seconds_bucket{job="apiserver", verb!~"WATCH|CONNECT"}[5m]))
      - record: cluster_verb_scope_le:apiserver_request_sli_duration_seconds_bucket:increase1h
        expr: 3600 * avg_over_time(cluster_verb_scope_le:apiserver_request_sli_duration_seconds_bucket:rate5m[1h])
      - record: code:apiserver_request_total:increase30d
        expr: sum by (cluster, code) (code_verb:apiserver_request_total:increase30d{verb=~"GET|LIST"})
        labels: { verb: read }
      - record: code:apiserver_request_total:increase30d
        expr: sum by (cluster, code) (code_verb:apiserver_request_total:increase30d{verb!~"GET|LIST"})
        labels: { verb: write }

  # Teams' own rules and dashboards often read these.
  - name: totals
    interval: 1m
    rules:
      - record: count:up1
        expr: count without (instance, node, pod) (up > 0)
      - record: count:up0
        expr: count without (instance, node, pod) (up < 1)
      - record: "node_namespace_pod:kube_pod_info:"
        expr: topk by (cluster, namespace, pod) (1, group by (cluster, namespace, pod, node) (kube_pod_info{node!=""}))
      - record: node:node_num_cpu:sum
        expr: max by (cluster, node) (instance:node_num_cpu:sum)
      - record: node:node_cpu_utilization:ratio_rate5m
        expr: max by (cluster, node) (instance:node_cpu_utilisation:rate5m)
      - record: instance:node_cpu:ratio
        expr: max by (cluster, instance) (instance:node_cpu_utilisation:rate5m)
      - record: instance:node_cpu:rate:sum
        expr: max by (cluster, instance) (instance:node_cpu_utilisation:rate5m * instance:node_num_cpu:sum)
      - record: cluster:node_cpu:sum_rate5m
        expr: sum by (cluster) (instance:node_cpu:rate:sum)
      - record: cluster:node_cpu:ratio
        expr: cluster:node_cpu:ratio_rate5m
      - record: instance:node_network_receive_bytes:rate:sum
        expr: sum by (cluster, instance) (rate(node_network_receive_bytes_total{job="node-exporter"}[5m]))
      - record: instance:node_network_transmit_bytes:rate:sum
        expr: sum by (cluster, instance) (rate(node_network_transmit_bytes_total{job="node-exporter"}[5m]))

  # Of the kubelets and the scheduler.
  - name: latencies
    interval: 1m
    rules:
      - record: node_quantile:kubelet_pleg_relist_duration_seconds:histogram_quantile
        expr: histogram_quantile(0.5, sum by (cluster, node, instance, le) (rate(kubelet_pleg_relist_duration_seconds_bucket[5m])))
        labels: { quantile: "0.5" }
      - record: node_quantile:kubelet_pleg_relist_duration_seconds:histogram_quantile
        expr: histogram_quantile(0.9, sum by (cluster, node, instance, le) (rate(kubelet_pleg_relist_duration_seconds_bucket[5m])))
        labels: { quantile: "0.9" }
      - record: node_quantile:kubelet_pleg_relist_duration_seconds:histogram_quantile
        expr: histogram_quantile(0.99, sum by (cluster, node, instance, le) (rate(kubelet_pleg_relist_duration_seconds_bucket[5m])))
        labels: { quantile: "0.99" }
      - record: cluster_quantile:scheduler_scheduling_attempt_duration_seconds:histogram_quantile
        expr: histogram_quantile(0.5, sum by (cluster, job, le) (rate(scheduler_scheduling_attempt_duration_seconds_bucket[5m])))
        labels: { quantile: "0.5" }
      - record: cluster_quantile:scheduler_scheduling_attempt_duration_seconds:histogram_quantile
        expr: histogram_quantile(0.9, sum by (cluster, job, le) (rate(scheduler_scheduling_attempt_duration_seconds_bucket[5m])))
        labels: { quantile: "0.9" }
      - record: cluster_quantile:scheduler_scheduling_attempt_duration_seconds:histogram_quantile
        expr: histogram_quantile(0.99, sum by (cluster, job, le) (rate(scheduler_scheduling_attempt_duration_seconds_bucket[5m])))
        labels: { quantile: "0.99" }
      - record: cluster_quantile:scheduler_scheduling_algorithm_duration_seconds:histogram_quantile
        expr: histogram_quantile(0.5, sum by (cluster, job, le) (rate(scheduler_scheduling_algorithm_duration_seconds_bucket[5m])))
        labels: { quantile: "0.5" }
      - record: cluster_quantile:scheduler_scheduling_algorithm_duration_seconds:histogram_quantile
        expr: histogram_quantile(0.9, sum by (cluster, job, le) (rate(scheduler_scheduling_algorithm_duration_seconds_bucket[5m])))
        labels: { quantile: "0.9" }
      - record: cluster_quantile:scheduler_scheduling_algorithm_duration_seconds:histogram_quantile
        expr: histogram_quantile(0.99, sum by (cluster, job, le) (rate(scheduler_scheduling_algorithm_duration_seconds_bucket[5m])))
        labels: { quantile: "0.99" }
      - record: cluster_quantile:scheduler_pod_scheduling_sli_duration_seconds:histogram_quantile
        expr: histogram_quantile(0.5, sum by (cluster, job, le) (rate(scheduler_pod_scheduling_sli_duration_seconds_bucket[5m])))
        labels: { quantile: "0.5" }
      - record: cluster_quantile:scheduler_pod_scheduling_sli_duration_seconds:histogram_quantile
        expr: histogram_quantile(0.9, sum by (cluster, job, le) (rate(scheduler_pod_scheduling_sli_duration_seconds_bucket[5m])))
        labels: { quantile: "0.9" }
      - record: cluster_quantile:scheduler_pod_scheduling_sli_duration_seconds:histogram_quantile
        expr: histogram_quantile(0.99, sum by (cluster, job, le) (rate(scheduler_pod_scheduling_sli_duration_seconds_bucket[5m])))
        labels: { quantile: "0.99" }
