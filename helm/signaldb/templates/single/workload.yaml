{{- if eq (include "signaldb.mode" .) "single" }}
{{ include "signaldb.statefulSet" (dict "root" . "component" "single" "image" "signaldb") }}
{{- end }}
