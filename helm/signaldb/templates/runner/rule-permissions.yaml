{{- $runner := dict "root" . "component" (include "signaldb.runnerComponent" .) }}
{{- if include "signaldb.watchesRules" $runner }}
{{- /* These objects may lie outside of the release's namespace, so their name includes it. */}}
{{- $name := printf "%s-%s-rules" (include "signaldb.fullname" .) .Release.Namespace }}
{{- range $namespace := include "signaldb.ruleNamespaces" . | splitList " " }}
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
  - { apiGroups: [monitoring.coreos.com], resources: [prometheusrules], verbs: [list, watch] }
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
