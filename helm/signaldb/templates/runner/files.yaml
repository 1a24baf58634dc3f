{{- if include "signaldb.mode" . }}
{{- if include "signaldb.hasPipelineFiles" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "signaldb.fullname" . }}-pipelines
  labels: {{- include "signaldb.releaseLabels" . | nindent 4 }}
data:
  {{- range $name, $content := .Values.pipelines.files }}
  {{ quote $name }}: {{ kindIs "string" $content | ternary $content (toYaml $content) | toJson }}
  {{- end }}
{{- with .Values.pipelines.binaryFiles }}
binaryData: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
