{{- if include "signaldb.mode" . }}
{{- if .Values.serviceAccount.create }}
# It has no permissions in Kubernetes, and pods get no token for it, except the single pod with pipelines.workloads, rules.prometheusRules or dashboards.configMaps.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "signaldb.serviceAccountName" . }}
  labels: {{- include "signaldb.releaseLabels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- end }}
{{- end }}
