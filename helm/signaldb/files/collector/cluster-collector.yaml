# The Collector of what a cluster has only once. Jobs and labels are those of kube-prometheus.
{{- $scrapes := include "signaldb.hasClusterJobs" .collect }}
receivers:
  {{- if $scrapes }}
  prometheus:
    config:
      global: { scrape_interval: {{ .collect.interval }} }
      scrape_configs:
        {{- if .collect.kubeStateMetrics.enabled }}
        - job_name: kube-state-metrics
          honor_labels: true
          # The Service's name keeps the series when the pod is replaced.
          static_configs:
            - targets: ["{{ include "signaldb.serviceHost" (dict "root" .root "component" "kube-state-metrics") }}:8080"]
        {{- end }}
        {{- if .collect.alertmanager.enabled }}
        - job_name: alertmanager
          static_configs:
            - targets: {{ include "signaldb.alertmanagerAddresses" .root | fromYamlArray | toJson }}
              labels: { namespace: {{ quote .root.Release.Namespace }} }
        {{- end }}
        {{- if .collect.apiServer.enabled }}
        - job_name: apiserver
          scheme: https
          authorization: { credentials_file: /var/run/secrets/kubernetes.io/serviceaccount/token }
          tls_config: { ca_file: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt, server_name: kubernetes.default.svc }
          kubernetes_sd_configs:
            - role: endpointslice
              namespaces: { names: [default] }
              selectors: [{ role: endpointslice, label: kubernetes.io/service-name=kubernetes }]
          relabel_configs:
            - { target_label: namespace, replacement: default }
            - { target_label: service, replacement: kubernetes }
            - { target_label: endpoint, replacement: https }
          metric_relabel_configs:
            # Buckets are most of the API server's series. Those of request durations for SLOs and of work queues stay.
            - action: drop
              source_labels: [__name__]
              regex: (etcd|apiserver_(admission|flowcontrol|response|watch|storage|cache|request_(body|filter|duration|slo)))_.*_bucket|kubernetes_feature_enabled
            # In k3s, one process serves these too.
            - { action: drop, source_labels: [__name__], regex: "(kubelet|prober)_.*" }
        {{- end }}
        {{- if .collect.coreDns.enabled }}
        {{- include "signaldb.systemJob" (dict "job" "coredns" "name" "kube-dns|coredns" "port" 9153) | nindent 8 }}
        {{- end }}
        {{- if .collect.controlPlane.enabled }}
        {{- range $name, $port := dict "kube-scheduler" 10259 "kube-controller-manager" 10257 }}
        {{- include "signaldb.systemJob" (dict "job" $name "name" $name "port" $port "isSecure" true) | nindent 8 }}
        {{- end }}
        {{- include "signaldb.systemJob" (dict "job" "kube-etcd" "name" "etcd" "port" 2381) | nindent 8 }}
        {{- end }}
        {{- include "signaldb.furtherJobs" .collect | nindent 8 }}
        {{- if .collect.signaldb.enabled }}
        - job_name: signaldb
          {{- include "signaldb.releasePods" (dict "root" .root "selector" "app.kubernetes.io/name=signaldb") | nindent 10 }}
          relabel_configs:
            - { action: keep, source_labels: [__meta_kubernetes_pod_container_port_name], regex: http-ops }
            - { target_label: namespace, source_labels: [__meta_kubernetes_namespace] }
            - { target_label: pod, source_labels: [__meta_kubernetes_pod_name] }
            - { target_label: instance, source_labels: [__meta_kubernetes_pod_name] }
        {{- end }}
  {{- end }}
  {{- if .collect.events.enabled }}
  k8s_objects:
    storage: file_storage
    objects: [{ name: events, group: events.k8s.io, mode: watch, exclude_watch_type: [DELETED, BOOKMARK, ERROR] }]
  {{- end }}

{{- if .collect.events.enabled }}
extensions:
  file_storage: {{- include "signaldb.collectorStorage" . | nindent 4 }}

processors:
  # An event's line is its message. That of a pod has the pod's labels, so it is shown among the pod's lines.
  transform:
    error_mode: ignore
    log_statements:
      - statements: ['set(scope.name, "")', 'set(scope.version, "")']
      - statements:
          - set(log.cache, log.body["object"])
          - set(resource.attributes["service.name"], "kubernetes-events")
          {{- with .collect.clusterName }}
          - set(resource.attributes["k8s.cluster.name"], {{ quote . }})
          {{- end }}
          - set(resource.attributes["k8s.pod.name"], log.cache["regarding"]["name"]) where log.cache["regarding"]["kind"] == "Pod"
          - keep_keys(log.attributes, [])
          - set(log.attributes["k8s.object.kind"], log.cache["regarding"]["kind"])
          - set(log.attributes["k8s.object.name"], log.cache["regarding"]["name"])
          - set(log.attributes["k8s.event.reason"], log.cache["reason"])
          - set(log.severity_number, SEVERITY_NUMBER_INFO)
          - set(log.severity_number, SEVERITY_NUMBER_WARN) where log.cache["type"] == "Warning"
          - set(log.body, log.cache["reason"])
          - 'set(log.body, Concat([log.cache["reason"], log.cache["note"]], ": ")) where log.cache["note"] != nil'

exporters:
  otlp_http: {{- include "signaldb.collectorOtlpExport" . | nindent 4 }}
{{- end }}

service:
  {{- if .collect.events.enabled }}
  extensions: [health_check, file_storage]
  {{- end }}
  pipelines:
    metrics: { receivers: [prometheus/self{{ if $scrapes }}, prometheus{{ end }}] }
    {{- if .collect.events.enabled }}
    logs: { receivers: [k8s_objects], processors: [transform], exporters: [otlp_http] }
    {{- end }}
