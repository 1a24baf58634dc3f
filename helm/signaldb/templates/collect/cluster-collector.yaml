{{- define "signaldb.clusterCollectorRules" -}}
{{- if .events.enabled }}
- { apiGroups: [events.k8s.io], resources: [events], verbs: [list, watch] }
{{- end }}
{{- if .scrapeConfigs }}
- { apiGroups: [""], resources: [namespaces, pods, services, endpoints, nodes], verbs: [list, watch] }
- { apiGroups: [discovery.k8s.io, networking.k8s.io], resources: [endpointslices, ingresses], verbs: [list, watch] }
- { apiGroups: [""], resources: [nodes/metrics], verbs: [get] }
{{- else if or .coreDns.enabled .controlPlane.enabled }}
{{- /* Some managed clusters allow no Role in kube-system. */}}
- { apiGroups: [""], resources: [pods], verbs: [list, watch] }
{{- end }}
{{- if or .apiServer.enabled .controlPlane.enabled .scrapeConfigs }}
- { nonResourceURLs: [/metrics], verbs: [get] }
{{- end }}
{{- end }}

{{- with $collect := include "signaldb.collect" . | fromYaml }}
{{- if contains "cluster" (include "signaldb.collectors" .) }}
{{- $part := dict "root" $ "component" "cluster-collector" "values" .clusterCollector "hasToken" true "rules" (include "signaldb.clusterCollectorRules" . | default "[]") }}
{{- $_ := set $part "config" (include "signaldb.collectorConfig" $part) }}
{{ include "signaldb.collectorObjects" $part }}
{{- $discovers := dict }}
{{- if .signaldb.enabled }}
{{- $_ := set $discovers $.Release.Namespace `- { apiGroups: [""], resources: [pods], verbs: [list, watch] }` }}
{{- end }}
{{- if .apiServer.enabled }}
{{- $_ := set $discovers "default" `- { apiGroups: ["", discovery.k8s.io], resources: [pods, services, endpointslices], verbs: [list, watch] }` }}
{{- end }}
{{- range $namespace, $rules := $discovers }}
---
{{ include "signaldb.collectRole" (dict "root" $ "component" $part.component "namespace" $namespace "rules" $rules) }}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "signaldb.collectMetadata" $part | nindent 2 }}
spec:
  replicas: 1
  # Two pods would send each event twice.
  strategy: { type: Recreate }
  selector:
    matchLabels: {{- include "signaldb.collectSelector" $part | nindent 6 }}
  template:
    {{- include "signaldb.collectPod" $part | nindent 4 }}
      containers:
        {{- include "signaldb.collectorContainer" $part | nindent 8 }}
            - { name: state, mountPath: /var/lib/collector }
      volumes:
        {{- include "signaldb.collectorVolumes" $part | nindent 8 }}
        - name: state
          emptyDir: {}
{{- end }}
{{- end }}
