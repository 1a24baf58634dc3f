{{- include "signaldb.validateCollect" . }}
{{- if include "signaldb.mode" . }}
{{- include "signaldb.validate" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "signaldb.fullname" . }}-config
  labels: {{- include "signaldb.releaseLabels" . | nindent 4 }}
data:
  config.yaml: |
    {{- include "signaldb.config" . | nindent 4 }}
{{- end }}
