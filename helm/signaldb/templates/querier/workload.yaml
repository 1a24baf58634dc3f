{{- if eq (include "signaldb.mode" .) "distributed" }}
{{ include "signaldb.statefulSet" (dict "root" . "component" "querier" "image" "querier") }}
{{- end }}
