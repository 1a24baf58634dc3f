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
