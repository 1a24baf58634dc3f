{{- if include "signaldb.mode" . }}
{{- if include "signaldb.hasRuleFiles" . }}
{{- $files := deepCopy (.Values.rules.files | default dict) }}
{{- if include "signaldb.collects" (dict "root" . "part" "rules") }}
{{- /* A file of `rules.files` with the same name replaces one of these. */}}
{{- $files = merge $files (include "signaldb.collectRules" . | fromJson) }}
{{- else if .Values.rules.heartbeatSecret }}
{{- $files = merge $files (dict "signaldb-watchdog.yaml" (include "signaldb.watchdogRules" .)) }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "signaldb.fullname" . }}-rules
  labels: {{- include "signaldb.releaseLabels" . | nindent 4 }}
data:
  {{- range $name, $content := $files }}
  {{ quote $name }}: {{ kindIs "string" $content | ternary $content (toYaml $content) | toJson }}
  {{- end }}
{{- end }}
{{- end }}
