{{- if include "signaldb.mode" . }}
{{- $runner := dict "root" . "component" (include "signaldb.runnerComponent" .) }}
{{- $rules := dict "name" "rules" "values" (include "signaldb.ruleWatch" . | fromYaml) "group" "monitoring.coreos.com" "resource" "prometheusrules" }}
{{- $dashboards := dict "name" "dashboards" "values" (include "signaldb.dashboardWatch" . | fromYaml) "group" "" "resource" "configmaps" }}
{{- range $watch := list $rules $dashboards }}
{{- if $watch.values.enabled }}
{{- /* These objects may lie outside of the release's namespace, so their name includes it. */}}
{{- $name := printf "%s-%s-%s" (include "signaldb.fullname" $) $.Release.Namespace $watch.name }}
{{- range $namespace := include "signaldb.watchedNamespaces" (dict "root" $ "watch" $watch.values) | splitList " " }}
{{- $kind := eq $namespace "*" | ternary "ClusterRole" "Role" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ $name }}
  {{- if eq $kind "Role" }}
  namespace: {{ quote $namespace }}
  {{- end }}
  labels: {{- include "signaldb.labels" $runner | nindent 4 }}
rules:
  - { apiGroups: [{{ quote $watch.group }}], resources: [{{ $watch.resource }}], verbs: [list, watch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ $name }}
  {{- if eq $kind "Role" }}
  namespace: {{ quote $namespace }}
  {{- end }}
  labels: {{- include "signaldb.labels" $runner | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ include "signaldb.podServiceAccount" $runner }}, namespace: {{ $.Release.Namespace }} }
{{- end }}
{{- end }}
{{- end }}
{{- end }}
