{{- with .Values.rules.files }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "signaldb.fullname" $ }}-rules
  labels: {{- include "signaldb.releaseLabels" $ | nindent 4 }}
data:
  {{- range $name, $content := . }}
  {{ quote $name }}: {{ kindIs "string" $content | ternary $content (toYaml $content) | toJson }}
  {{- end }}
{{- end }}
