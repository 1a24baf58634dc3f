{{- if has "runner" (splitList " " (include "signaldb.components" .)) }}
{{ include "signaldb.statefulSet" (dict "root" . "component" "runner" "image" "runner") }}
{{- end }}
