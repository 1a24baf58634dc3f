{{- define "signaldb.allocatorRules" -}}
- { apiGroups: [""], resources: [namespaces, pods, services, endpoints, nodes], verbs: [list, watch] }
- { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch] }
- { apiGroups: [networking.k8s.io], resources: [ingresses], verbs: [list, watch] }
- { apiGroups: [monitoring.coreos.com], resources: [servicemonitors, podmonitors, probes, scrapeconfigs], verbs: [list, watch] }
{{- end }}

{{/* The values of `collect`: a selector of all monitors, except those whose targets other parts scrape, such as kube-prometheus-stack's. */}}
{{- define "signaldb.monitorSelector" -}}
{{- $scraped := list
  (list .kubelet "app" "kube-prometheus-stack-kubelet")
  (list .coreDns "app" "kube-prometheus-stack-coredns")
  (list .controlPlane "app" "kube-prometheus-stack-kube-scheduler" "kube-prometheus-stack-kube-controller-manager" "kube-prometheus-stack-kube-etcd" "kube-prometheus-stack-kube-proxy")
  (list .apiServer "app" "kube-prometheus-stack-apiserver") }}
{{- $expressions := list (dict "key" "signaldb/scrape" "operator" "NotIn" "values" (list "false")) }}
{{- range $scraped }}
{{- if (first .).enabled }}{{ $expressions = append $expressions (dict "key" (index . 1) "operator" "NotIn" "values" (slice . 2)) }}{{ end }}
{{- end }}
{{- dict "matchLabels" .monitors.matchLabels "matchExpressions" $expressions | toJson }}
{{- end }}

{{/* The values of `collect`: the rules of relabeling that run before those of each monitor. */}}
{{- define "signaldb.monitorRelabelings" -}}
relabelings:
  # Monitors are usually written for Endpoints, but the allocator discovers EndpointSlices.
  - action: labelmap
    regex: __meta_kubernetes_endpointslice_(?:endpoint_)?(?:conditions_)?(node_name|hostname|ready|port_name|port_protocol|address_target_.+)
    replacement: __meta_kubernetes_endpoint_$1
  - { action: labelmap, regex: "__meta_kubernetes_endpointslice_((?:label|annotation).+)", replacement: __meta_kubernetes_endpoints_$1 }
  - { action: labelmap, regex: __meta_kubernetes_endpointslice_label_kubernetes_io_service_name, replacement: __meta_kubernetes_endpoints_name }
  # The Collector gets a monitor's targets from this URL. `job` wouldn't do, because a static target can set it.
  - { action: replace, sourceLabels: [__meta_url], regex: '.*/jobs/(\w+)%2F([^%/]+)%2F([^%/]+).*', targetLabel: signaldb_monitor, replacement: $1/$2/$3 }
  {{- range $part, $name := dict "nodeExporter" "(prometheus-)?node-exporter" "kubeStateMetrics" "kube-state-metrics" }}
  {{- if (get $ $part).enabled }}
  # Another pod of this exporter reports the same nodes or objects, and sums would count them twice.
  - action: drop
    sourceLabels: [__tmp_prometheus_job_name, __meta_kubernetes_pod_label_app_kubernetes_io_name, __meta_kubernetes_pod_label_signaldb_scrape]
    regex: (service|pod)Monitor/.*;{{ $name }};(false)?
  {{- end }}
  {{- end }}
metricRelabelings:
  - { action: labeldrop, regex: signaldb_monitor }
  {{- include "signaldb.keepJob" . | nindent 2 }}
{{- end }}

{{/* { root, component, collect, secretNamespaces } */}}
{{- define "signaldb.allocatorConfig" -}}
# Only the Collector in this pod connects, so the credentials of monitors don't cross the network.
listen_addr: 127.0.0.1:8080
allow_insecure_auth_secrets: true
# The allocators of all pods divide the targets in the same way.
allocation_strategy: consistent-hashing
collector_namespace: {{ quote .root.Release.Namespace }}
collector_selector:
  matchLabels: {{- include "signaldb.collectSelector" . | nindent 4 }}
prometheus_cr:
  enabled: true
  scrape_interval: {{ .collect.interval }}
  # Otherwise, whoever may create a monitor could have any file of the Collector sent to a target.
  deny_fs_access_through_sms: true
  secret_namespaces: {{ toJson .secretNamespaces }}
  {{- $classes := .collect.monitors.scrapeClasses | default list }}
  {{- $hasDefault := false }}
  {{- range $classes }}{{ $hasDefault = or $hasDefault .default }}{{ end }}
  {{- if not $hasDefault }}{{ $classes = append $classes (dict "name" "signaldb" "default" true) }}{{ end }}
  scrape_classes:
    {{- range $class := $classes }}
    {{- range $field, $rules := include "signaldb.monitorRelabelings" $.collect | fromYaml }}
    {{- $_ := set $class $field (concat $rules (get $class $field | default list)) }}
    {{- end }}
    - {{ toJson $class }}
    {{- end }}
  {{- range list "service_monitor" "pod_monitor" "probe" "scrape_config" }}
  {{ . }}_selector: {{ include "signaldb.monitorSelector" $.collect }}
  {{- end }}
{{- if .collect.annotatedServices.enabled }}
config:
  scrape_configs: {{- include "signaldb.annotatedServicesJob" .collect | nindent 4 }}
{{- end }}
{{- end }}

{{- with $collect := include "signaldb.collect" . | fromYaml }}
{{- if .monitors.enabled }}
{{- $part := dict "root" $ "component" "monitor-collector" "values" .monitorCollector "hasAccount" true "rules" (include "signaldb.allocatorRules" .) }}
{{- $_ := set $part "config" (include "signaldb.collectorConfig" $part) }}
{{- /* The allocator always watches Secrets, by default those beside it, which are SignalDB's. kube-public has none. */}}
{{- $secretNamespaces := .monitors.secretNamespaces | default (list "kube-public") | uniq }}
{{- $allocator := include "signaldb.allocatorConfig" (dict "root" $ "component" $part.component "collect" . "secretNamespaces" $secretNamespaces) }}
{{ include "signaldb.collectorObjects" $part }}
{{- range $secretNamespaces }}
---
{{ include "signaldb.collectRole" (dict "root" $ "component" $part.component "namespace" . "rules" `- { apiGroups: [""], resources: [secrets, configmaps], verbs: [get, list, watch] }`) }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "signaldb.collectMetadata" (dict "root" $ "component" "allocator") | nindent 2 }}
data:
  targetallocator.yaml: |
    {{- $allocator | nindent 4 }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "signaldb.collectMetadata" $part | nindent 2 }}
spec:
  replicas: {{ .monitorCollector.replicas }}
  selector:
    matchLabels: {{- include "signaldb.collectSelector" $part | nindent 6 }}
  template:
    {{- include "signaldb.collectPod" (merge (dict "config" (print $part.config $allocator)) $part) | nindent 4 }}
      containers:
        {{- include "signaldb.collectorContainer" $part | nindent 8 }}
        - name: allocator
          {{- include "signaldb.collectContainer" (dict "root" $ "image" .monitors.image "resources" .monitors.resources) | nindent 10 }}
          volumeMounts:
            - { name: allocator, mountPath: /conf, readOnly: true }
            - { name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
      volumes:
        {{- include "signaldb.collectorVolumes" $part | nindent 8 }}
        - name: allocator
          configMap: { name: {{ include "signaldb.fullname" $ }}-allocator }
        # Only the allocator gets the account's token. The Collector, which connects to the monitors' targets, has none.
        - name: token
          projected:
            sources:
              - serviceAccountToken: { path: token }
              - configMap: { name: kube-root-ca.crt }
              - downwardAPI: { items: [{ path: namespace, fieldRef: { fieldPath: metadata.namespace } }] }
{{- end }}
{{- end }}
