{{/* { port }: rules of relabeling that scrape a pod at this port, once, with its names as labels. `$$` stands for `$`. */}}
{{- define "signaldb.podTarget" -}}
- { target_label: __address__, source_labels: [__meta_kubernetes_pod_ip], regex: "([0-9.]+)", replacement: "$$1:{{ .port }}" }
- { target_label: __address__, source_labels: [__meta_kubernetes_pod_ip], regex: "(.*:.*)", replacement: "[$$1]:{{ .port }}" }
- { target_label: namespace, source_labels: [__meta_kubernetes_namespace] }
- { target_label: pod, source_labels: [__meta_kubernetes_pod_name] }
{{- end }}

{{/* { job, name, port, isSecure, field }: a job for the pods of kube-system that have `name` as their label component or k8s-app. */}}
{{- define "signaldb.systemJob" -}}
- job_name: {{ .job }}
  {{- if .isSecure }}
  scheme: https
  authorization: { credentials_file: /var/run/secrets/kubernetes.io/serviceaccount/token }
  # These components sign their own certificates.
  tls_config: { insecure_skip_verify: true }
  {{- end }}
  kubernetes_sd_configs:
    - role: pod
      namespaces: { names: [kube-system] }
      selectors: [{ role: pod, field: "status.phase=Running{{ with .field }},{{ . }}{{ end }}" }]
  relabel_configs:
    - action: keep
      source_labels: [__meta_kubernetes_pod_label_component, __meta_kubernetes_pod_label_k8s_app]
      regex: "({{ .name }});.*|.*;({{ .name }})"
    {{- if eq .job "coredns" }}
    # GKE's kube-dns has the same label, but is another program.
    - { action: keep, source_labels: [__meta_kubernetes_pod_container_name], regex: coredns }
    {{- end }}
    {{- include "signaldb.podTarget" . | nindent 4 }}
  metric_relabel_configs: [{ action: drop, source_labels: [__name__], regex: kubernetes_feature_enabled }]
{{- end }}

{{/* `pod` or `service`: rules of relabeling that copy its labels, except those that identify a target or a cluster. */}}
{{- define "signaldb.copyLabels" -}}
- { action: labeldrop, regex: "__meta_kubernetes_{{ . }}_label_(job|instance|cluster|le|quantile)" }
- { action: labelmap, regex: "__meta_kubernetes_{{ . }}_label_(.+)" }
{{- end }}

{{/* The values of `collect`: the job of annotated Services. It is for the allocator, which needs no `$$`. */}}
{{- define "signaldb.annotatedServicesJob" -}}
{{- $annotation := "__meta_kubernetes_service_annotation_prometheus_io" -}}
- job_name: kubernetes-service-endpoints
  scrape_interval: {{ .interval }}
  honor_labels: true
  kubernetes_sd_configs: [{ role: endpointslice }]
  relabel_configs:
    - { action: keep, source_labels: [{{ $annotation }}_scrape], regex: "true" }
    - { action: drop, source_labels: [__meta_kubernetes_pod_phase], regex: Pending|Succeeded|Failed }
    {{- /* Other parts have these metrics, and sums would count them twice. */}}
    {{- range list (list .coreDns "k8s_app" "kube-dns|coredns") (list .nodeExporter "app_kubernetes_io_name" "(prometheus-)?node-exporter") (list .kubeStateMetrics "app_kubernetes_io_name" "kube-state-metrics") }}
    {{- if (first .).enabled }}
    - action: drop
      source_labels: [__meta_kubernetes_service_label_{{ index . 1 }}, __meta_kubernetes_pod_name, __meta_kubernetes_pod_label_signaldb_scrape]
      regex: ({{ last . }});.+;(false)?
    {{- end }}
    {{- end }}
    {{- if .annotatedPods.enabled }}
    - { target_label: __tmp_service, source_labels: [{{ $annotation }}_scrape, {{ $annotation }}_port, {{ $annotation }}_path] }
    {{- $ofPod := replace "service" "pod" $annotation }}
    - { action: dropequal, target_label: __tmp_service, source_labels: [{{ $ofPod }}_scrape, {{ $ofPod }}_port, {{ $ofPod }}_path] }
    {{- end }}
    - { target_label: __scheme__, source_labels: [{{ $annotation }}_scheme], regex: "(https?)" }
    - { target_label: __metrics_path__, source_labels: [{{ $annotation }}_path], regex: (.+) }
    - { action: labelmap, regex: "{{ $annotation }}_param_(.+)", replacement: "__param_$1" }
    - { target_label: __address__, source_labels: [__address__, {{ $annotation }}_port], regex: '(.+):\d+;(\d+)', replacement: "$1:$2" }
    {{- include "signaldb.copyLabels" "service" | nindent 4 }}
    - { target_label: namespace, source_labels: [__meta_kubernetes_namespace] }
    - { target_label: service, source_labels: [__meta_kubernetes_service_name] }
    - { target_label: pod, source_labels: [__meta_kubernetes_pod_name] }
    - { target_label: node, source_labels: [__meta_kubernetes_pod_node_name] }
  metric_relabel_configs: {{- include "signaldb.keepJob" . | nindent 4 }}
{{- end }}

{{/* The values of `collect`: the jobs of `scrapeConfigs`, in the Collector's spelling. */}}
{{- define "signaldb.furtherJobs" -}}
{{- $jobs := .scrapeConfigs | default list }}
{{- if kindIs "string" $jobs }}{{ $jobs = fromYamlArray $jobs }}{{ end }}
{{- range $jobs }}
{{- if not (and (kindIs "map" .) .job_name) }}
{{- fail "collect.scrapeConfigs has to be a YAML list of Prometheus' jobs, each with a job_name" }}
{{- end }}
{{- if regexMatch `"(password|bearer_token|credentials|client_secret|secret_key|token|key)":"[^"]` (regexReplaceAll `\$\{env:\w+\}` (toJson (omit . "static_configs")) "") }}
{{- fail (printf "the job %q of collect.scrapeConfigs would put a secret into a ConfigMap: mount it with collect.clusterCollector.secrets and name its file, or write ${env:NAME} for a variable of collect.clusterCollector.extraEnv" .job_name) }}
{{- end }}
{{- $_ := set . "metric_relabel_configs" (concat (.metric_relabel_configs | default list) (include "signaldb.keepJob" . | fromYamlArray)) }}
- {{ toJson . | replace "$" "$$" | replace "$${env:" "${env:" }}
{{- end }}
{{- end }}
