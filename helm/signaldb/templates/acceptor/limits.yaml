{{- if include "signaldb.mode" . }}
{{- with .Values.limits | default (dict "defaults" dict) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "signaldb.fullname" $ }}-limits
  labels: {{- include "signaldb.releaseLabels" $ | nindent 4 }}
data:
  limits.yaml: {{ toYaml . | toJson }}
{{- end }}
{{- end }}
