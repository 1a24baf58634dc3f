{{- if eq (include "signaldb.mode" .) "distributed" }}
{{ include "signaldb.statefulSet" (dict "root" . "component" "flowctl" "image" "flowctl") }}
{{- end }}
