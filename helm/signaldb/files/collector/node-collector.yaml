# The Collector on each node. Jobs and labels are those of kube-prometheus. `$$` stands for `$`.
{{- $scrapes := or .collect.kubelet.enabled .collect.nodeExporter.enabled .collect.annotatedPods.enabled }}
{{- $hasPodSignals := or .collect.logs.enabled .collect.otlp.enabled .collect.zipkin.enabled .collect.jaeger.enabled }}
{{- $exportsOtlp := or $hasPodSignals .collect.syslog.enabled }}
{{- $stackTraces := and .collect.logs.enabled .collect.logs.joinStackTraces | ternary (tpl (.root.Files.Get "files/collector/stack-traces.yaml") .) "" | fromYaml }}
{{- with $stackTraces.Error }}{{ fail . }}{{ end }}
{{- $hasSelectors := regexMatch `"selectors":` (toJson .root.Values.auth) }}
{{- $honorLabels := toString .collect.otlp.honorLabels }}
{{- $renamesNamespace := or (eq $honorLabels "false") (and (ne $honorLabels "true") $hasSelectors) }}
receivers:
  {{- if .collect.otlp.enabled }}
  otlp:
    protocols:
      # As much as HTTP takes by default.
      grpc: { endpoint: ":4317", max_recv_msg_size_mib: 20 }
      http: { endpoint: ":4318" }
  {{- end }}
  {{- if .collect.zipkin.enabled }}
  zipkin: { endpoint: ":9411" }
  {{- end }}
  {{- if .collect.jaeger.enabled }}
  jaeger:
    protocols:
      grpc: { endpoint: ":14250" }
      thrift_http: { endpoint: ":14268" }
      thrift_compact: { endpoint: ":6831" }
      thrift_binary: { endpoint: ":6832" }
  {{- end }}
  {{- if .collect.syslog.enabled }}
  {{- range list "tcp" "udp" }}
  syslog/{{ . }}:
    {{ . }}: { listen_address: ":5514" }
    protocol: {{ $.collect.syslog.protocol }}
    # A message in another format is stored as it is.
    on_error: send_quiet
    operators:
      - { type: add, field: 'resource["service.name"]', value: syslog }
      {{- range $from, $to := dict "appname" `resource["service.name"]` "hostname" `resource["host.name"]` "message" "body" }}
      - { type: move, if: "attributes.{{ $from }} != nil", from: attributes.{{ $from }}, to: {{ squote $to }} }
      {{- end }}
      {{- with $.collect.clusterName }}
      - { type: add, field: 'resource["k8s.cluster.name"]', value: {{ quote . }} }
      {{- end }}
  {{- end }}
  {{- end }}
  {{- if $scrapes }}
  prometheus:
    config:
      global: { scrape_interval: {{ .collect.interval }} }
      scrape_configs:
        {{- if .collect.kubelet.enabled }}
        {{- range $path := list "/metrics" "/metrics/cadvisor" "/metrics/probes" }}
        - job_name: kubelet{{ $path }}
          scheme: https
          metrics_path: {{ $path }}
          authorization: { credentials_file: /var/run/secrets/kubernetes.io/serviceaccount/token }
          # Most kubelets sign their own certificates.
          tls_config: { insecure_skip_verify: true }
          honor_labels: true
          # With cAdvisor's timestamps, the series of a deleted container would get no stale marker.
          honor_timestamps: false
          kubernetes_sd_configs:
            - { role: node, selectors: [{ role: node, field: "metadata.name=${env:NODE_NAME}" }] }
          relabel_configs:
            - { target_label: job, replacement: kubelet }
            - { target_label: namespace, replacement: kube-system }
            - { target_label: endpoint, replacement: https-metrics }
            - { target_label: metrics_path, source_labels: [__metrics_path__] }
            - { target_label: instance, source_labels: [__address__] }
            - { target_label: node, source_labels: [__meta_kubernetes_node_name] }
          metric_relabel_configs:
            - action: drop
              source_labels: [__name__]
              regex: container_(tasks_state|memory_failures_total|blkio_device_usage_total|cpu_load_.*)|kubernetes_feature_enabled
            # In k3s, one process serves these too.
            - { action: drop, source_labels: [__name__], regex: "(apiserver|apiextensions|aggregator|etcd|scheduler)_.*" }
        {{- end }}
        {{- end }}
        {{- if .collect.nodeExporter.enabled }}
        - job_name: node-exporter
          {{- include "signaldb.releasePods" (dict "root" .root "selector" "app.kubernetes.io/component=node-exporter" "field" "spec.nodeName=${env:NODE_NAME}") | nindent 10 }}
          relabel_configs:
            - { target_label: instance, source_labels: [__meta_kubernetes_pod_node_name] }
            - { target_label: node, source_labels: [__meta_kubernetes_pod_node_name] }
            - { target_label: namespace, source_labels: [__meta_kubernetes_namespace] }
            - { target_label: pod, source_labels: [__meta_kubernetes_pod_name] }
            - { target_label: container, replacement: node-exporter }
            - { target_label: service, replacement: node-exporter }
            - { target_label: endpoint, replacement: http-metrics }
        {{- end }}
        {{- if .collect.controlPlane.enabled }}
        {{- include "signaldb.systemJob" (dict "job" "kube-proxy" "name" "kube-proxy" "port" 10249 "field" "spec.nodeName=${env:NODE_NAME}") | nindent 8 }}
        {{- end }}
        {{- if .collect.annotatedPods.enabled }}
        - job_name: kubernetes-pods
          honor_labels: {{ .collect.annotatedPods.honorLabels }}
          kubernetes_sd_configs:
            - { role: pod, selectors: [{ role: pod, field: "status.phase=Running,spec.nodeName=${env:NODE_NAME}" }] }
          relabel_configs:
            - { action: keep, source_labels: [__meta_kubernetes_pod_annotation_prometheus_io_scrape], regex: "true" }
            - action: drop
              source_labels: [__meta_kubernetes_pod_container_init, __meta_kubernetes_pod_annotation_prometheus_io_port]
              regex: "true;"
            {{- if .collect.coreDns.enabled }}
            - action: drop
              source_labels: [__meta_kubernetes_namespace, __meta_kubernetes_pod_label_k8s_app, __meta_kubernetes_pod_container_name]
              regex: kube-system;(kube-dns|coredns);coredns
            {{- end }}
            {{- if .collect.annotatedPods.podLabels }}
            {{- include "signaldb.copyLabels" "pod" | nindent 12 }}
            {{- end }}
            - { target_label: __scheme__, source_labels: [__meta_kubernetes_pod_annotation_prometheus_io_scheme], regex: "(https?)" }
            - { target_label: __metrics_path__, source_labels: [__meta_kubernetes_pod_annotation_prometheus_io_path], regex: (.+) }
            - { action: labelmap, regex: __meta_kubernetes_pod_annotation_prometheus_io_param_(.+), replacement: "__param_$$1" }
            - target_label: __address__
              source_labels: [__meta_kubernetes_pod_ip, __meta_kubernetes_pod_annotation_prometheus_io_port]
              regex: ([0-9.]+);(\d+)
              replacement: $$1:$$2
            - target_label: __address__
              source_labels: [__meta_kubernetes_pod_ip, __meta_kubernetes_pod_annotation_prometheus_io_port]
              regex: (.*:.*);(\d+)
              replacement: "[$$1]:$$2"
            - { target_label: namespace, source_labels: [__meta_kubernetes_namespace] }
            - { target_label: pod, source_labels: [__meta_kubernetes_pod_name] }
            - { target_label: node, source_labels: [__meta_kubernetes_pod_node_name] }
          metric_relabel_configs: {{- include "signaldb.keepJob" . | nindent 12 }}
        {{- end }}
  {{- end }}
  {{- if .collect.logs.enabled }}
  file_log:
    # Rotated files too, since the kubelet may rotate one while no Collector runs.
    include: [/var/log/pods/*/*/*.log, /var/log/pods/*/*/*.log.*]
    exclude:
      - /var/log/pods/*/*/*.gz
      - /var/log/pods/*/*/*.tmp
      # An error about a line would be another line.
      - /var/log/pods/{{ .root.Release.Namespace }}_{{ include "signaldb.name" . }}-*/*/*
      {{- range .collect.logs.excludeNamespaces }}
      - /var/log/pods/{{ . }}_*/*/*
      {{- end }}
      {{- range .collect.logs.excludePods }}
      {{- $names := append (splitList "/" .) "*" }}
      - /var/log/pods/{{ index $names 0 }}_{{ index $names 1 }}_*/{{ index $names 2 }}/*
      {{- end }}
    start_at: beginning
    storage: file_storage
    poll_interval: 1s
    include_file_name: false
    include_file_path: true
    preserve_leading_whitespaces: true
    preserve_trailing_whitespaces: true
    retry_on_failure: { enabled: true, max_elapsed_time: 0s }
    # The runtime splits long lines, also within a character.
    encoding: utf-8-raw
    # One parser would join a line of stderr with the unfinished line of stdout.
    operators:
      - type: router
        routes: [{ expr: 'body matches "^[^ ]+ stderr "', output: stderr }]
        default: stdout
      - { id: stdout, type: container, output: end }
      - { id: stderr, type: container, output: end }
      - { id: end, type: noop }
      {{- range $stackTraces.operators }}
      - {{ toJson . }}
      {{- end }}
  {{- end }}

{{- if $exportsOtlp }}
extensions:
  file_storage: {{- include "signaldb.collectorStorage" . | nindent 4 }}

exporters:
  otlp_http: {{- include "signaldb.collectorOtlpExport" . | nindent 4 }}
{{- end }}

{{- if $hasPodSignals }}
processors:
  k8s_attributes:
    filter: { node_from_env_var: NODE_NAME }
    wait_for_metadata: true
    wait_for_metadata_timeout: 2m
    pod_association:
      - sources: [{ from: resource_attribute, name: k8s.pod.uid }]
      - sources: [{ from: resource_attribute, name: k8s.pod.name }, { from: resource_attribute, name: k8s.namespace.name }]
      - sources: [{ from: resource_attribute, name: k8s.pod.ip }]
      - sources: [{ from: connection }]
    extract:
      otel_annotations: true
      annotations: [{ key: signaldb/logs, tag_name: signaldb.logs }]
      labels: [{ key: app.kubernetes.io/name, tag_name: signaldb.application }]
      metadata:
        {{- if eq .collect.logs.serviceName "release" }}
        - service.name
        {{- end }}
        - k8s.namespace.name
        - k8s.pod.name
        - k8s.pod.uid
        - k8s.container.name
        - k8s.deployment.name
        - k8s.statefulset.name
        - k8s.daemonset.name
        - k8s.cronjob.name
        - k8s.job.name
  # All signals of a pod get the same service, unless they name one.
  transform:
    error_mode: ignore
    {{- range $signal := list "log" "trace" "metric" }}
    {{ $signal }}_statements:
      - conditions: ['resource.attributes["service.name"] == nil']
        statements:
          {{- range list "k8s.deployment.name" "k8s.statefulset.name" "k8s.daemonset.name" "k8s.cronjob.name" "k8s.job.name" "signaldb.application" "k8s.container.name" "k8s.pod.name" "signaldb.unknown_service" }}
          - set(resource.attributes["service.name"], resource.attributes["{{ . }}"]) where resource.attributes["service.name"] == nil and resource.attributes["{{ . }}"] != nil
          {{- end }}
      - statements:
          - delete_matching_keys(resource.attributes, "^signaldb[.](logs|application|unknown_service)$$")
          - set(resource.attributes["k8s.node.name"], "${env:NODE_NAME}") where resource.attributes["k8s.node.name"] == nil
          {{- with $.collect.clusterName }}
          - set(resource.attributes["k8s.cluster.name"], {{ quote . }})
          {{- end }}
    {{- end }}
  {{- if .collect.logs.enabled }}
  filter/excluded:
    error_mode: ignore
    log_conditions:
      - 'resource.attributes["signaldb.logs"] == "false"'
      {{- if ((.root.Values.config).auth).auditTenant }}
      # Audit records are about all tenants, and have a tenant of their own.
      - 'resource.attributes["k8s.namespace.name"] == {{ quote .root.Release.Namespace }} and IsMatch(log.body, ",\"msg\":\"audit\"}")'
      {{- end }}
  transform/lines:
    error_mode: ignore
    log_statements:
      - statements: ['set(scope.name, "")', 'set(scope.version, "")']
      - statements:
          - delete_key(log.attributes, "log.file.path")
          - delete_key(log.attributes, "logtag")
      {{- range $stackTraces.statements }}
      - {{ toJson . }}
      {{- end }}
  {{- end }}
  {{- if .collect.otlp.enabled }}
  {{- if $renamesNamespace }}
  # For permissions, a point's attributes win over its resource. So they get the prefix that a scrape gives to such labels.
  transform/own-namespace:
    error_mode: ignore
    metric_statements:
      {{- range list "namespace" "k8s.namespace.name" "k8s_namespace_name" "resource_k8s_namespace_name" }}
      - conditions: ['datapoint.attributes["{{ . }}"] != nil and resource.attributes["k8s.namespace.name"] != nil and datapoint.attributes["{{ . }}"] != resource.attributes["k8s.namespace.name"]']
        statements:
          - set(datapoint.attributes["exported_{{ . }}"], datapoint.attributes["{{ . }}"])
          - delete_key(datapoint.attributes, "{{ . }}")
      {{- end }}
  {{- end }}
  # An SDK's placeholder counts only if the pod isn't found.
  transform/unnamed:
    error_mode: ignore
    {{- range list "log" "trace" "metric" }}
    {{ . }}_statements:
      - conditions: ['IsMatch(resource.attributes["service.name"], "^unknown_service")']
        statements:
          - set(resource.attributes["signaldb.unknown_service"], resource.attributes["service.name"])
          - delete_key(resource.attributes, "service.name")
    {{- end }}
  {{- end }}
{{- end }}

service:
  {{- if $exportsOtlp }}
  extensions: [health_check, file_storage]
  {{- end }}
  pipelines:
    metrics: { receivers: [prometheus/self{{ if $scrapes }}, prometheus{{ end }}] }
    {{- if .collect.logs.enabled }}
    # Without memory_limiter: samples that wait in memory must not stop lines on their way to the disk.
    logs: { receivers: [file_log], processors: [k8s_attributes, filter/excluded, transform, transform/lines], exporters: [otlp_http] }
    {{- end }}
    {{- if .collect.otlp.enabled }}
    {{- range list "traces" "logs" "metrics" }}
    {{ . }}/pods: { receivers: [otlp], processors: [memory_limiter, transform/unnamed, k8s_attributes, transform{{ if and (eq . "metrics") $renamesNamespace }}, transform/own-namespace{{ end }}], exporters: [otlp_http] }
    {{- end }}
    {{- end }}
    {{- range list "zipkin" "jaeger" }}
    {{- if (get $.collect .).enabled }}
    traces/{{ . }}: { receivers: [{{ . }}], processors: [memory_limiter, k8s_attributes, transform], exporters: [otlp_http] }
    {{- end }}
    {{- end }}
    {{- if .collect.syslog.enabled }}
    logs/syslog: { receivers: [syslog/tcp, syslog/udp], processors: [], exporters: [otlp_http] }
    {{- end }}
