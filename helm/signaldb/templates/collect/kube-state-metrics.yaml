{{- define "signaldb.stateMetricsResources" -}}
{{- /* Without secrets and configmaps: the permission to list them includes their contents. */}}
"": [limitranges, namespaces, nodes, persistentvolumeclaims, persistentvolumes, pods, replicationcontrollers, resourcequotas, services]
admissionregistration.k8s.io: [mutatingwebhookconfigurations, validatingwebhookconfigurations]
apps: [daemonsets, deployments, replicasets, statefulsets]
autoscaling: [horizontalpodautoscalers]
batch: [cronjobs, jobs]
certificates.k8s.io: [certificatesigningrequests]
coordination.k8s.io: [leases]
discovery.k8s.io: [endpointslices]
networking.k8s.io: [ingresses, networkpolicies]
policy: [poddisruptionbudgets]
storage.k8s.io: [storageclasses, volumeattachments]
{{- end }}

{{/* A series for each monitor. A further cluster has no runner to check them, so the alert MonitorNotScraped does. */}}
{{- define "signaldb.monitorStateMetrics" -}}
spec:
  resources:
    {{- range list "ServiceMonitor" "PodMonitor" "Probe" "ScrapeConfig" }}
    - groupVersionKind: { group: monitoring.coreos.com, version: {{ include "signaldb.versionOfKind" . }}, kind: {{ . }} }
      commonLabels: { kind: {{ untitle . }} }
      labelsFromPath:
        namespace: [metadata, namespace]
        name: [metadata, name]
        app: [metadata, labels, app]
        scrape: [metadata, labels, signaldb/scrape]
      metricNamePrefix: signaldb_remote
      metrics: [{ name: monitor_generation, help: The generation of a monitor, each: { type: Gauge, gauge: { path: [metadata, generation] } } }]
    {{- end }}
{{- end }}

{{- with (include "signaldb.collect" . | fromYaml).kubeStateMetrics }}
{{- if .enabled }}
{{- $rules := .extraRules | default list }}
{{- $resources := list }}
{{- range $group, $names := include "signaldb.stateMetricsResources" $ | fromYaml }}
{{- $rules = append $rules (dict "apiGroups" (list $group) "resources" $names "verbs" (list "list" "watch")) }}
{{- $resources = concat $resources $names }}
{{- end }}
{{- $args := .extraArgs | default list }}
{{- $monitors := (include "signaldb.collect" $ | fromYaml).monitors }}
{{- if and ($.Values.central).url $monitors.enabled (not $monitors.matchLabels) (not (contains "--custom-resource-state" (toJson $args))) }}
{{- $args = append $args (print "--custom-resource-state-config=" (include "signaldb.monitorStateMetrics" . | fromYaml | toJson)) }}
{{- range $group, $names := dict "apiextensions.k8s.io" "customresourcedefinitions" "monitoring.coreos.com" "servicemonitors podmonitors probes scrapeconfigs" }}
{{- $rules = append $rules (dict "apiGroups" (list $group) "resources" (splitList " " $names) "verbs" (list "list" "watch")) }}
{{- end }}
{{- end }}
{{- $part := dict "root" $ "component" "kube-state-metrics" "values" . "hasToken" true "rules" (toYaml $rules) }}
{{ include "signaldb.collectAccount" $part }}
---
{{ include "signaldb.collectNetworkPolicy" (merge (dict "peers" (include "signaldb.collectPeers" (dict "root" $ "components" (list "cluster-collector")))) $part) }}
---
apiVersion: v1
kind: Service
metadata: {{- include "signaldb.collectMetadata" $part | nindent 2 }}
spec:
  selector: {{- include "signaldb.collectSelector" $part | nindent 4 }}
  ports: [{ name: http-metrics, port: 8080, targetPort: http-metrics }]
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "signaldb.collectMetadata" $part | nindent 2 }}
spec:
  replicas: 1
  selector:
    matchLabels: {{- include "signaldb.collectSelector" $part | nindent 6 }}
  template:
    {{- include "signaldb.collectPod" $part | nindent 4 }}
      containers:
        - name: kube-state-metrics
          {{- include "signaldb.collectContainer" (dict "root" $ "image" .image "resources" .resources) | nindent 10 }}
          {{- /* Dashboards count objects by kube_…_labels, which exists only if a label is allowed. */}}
          {{- $labels := "" }}
          {{- range list "namespaces" "daemonsets" "deployments" "statefulsets" "networkpolicies" }}{{ $labels = printf "%s,%s=[app.kubernetes.io/name]" $labels . }}{{ end }}
          args: {{ concat (list (printf "--resources=%s" (join "," $resources)) (printf "--metric-labels-allowlist=%s" (trimPrefix "," $labels))) $args | toJson }}
          ports: [{ name: http-metrics, containerPort: 8080 }]
          {{- include "signaldb.collectProbes" (dict "port" "http-metrics" "live" "/healthz") | nindent 10 }}
{{- end }}
{{- end }}
