{{- if eq (include "signaldb.mode" .) "distributed" }}
{{ include "signaldb.statefulSet" (dict "root" . "component" "writer" "image" "writer") }}
{{- end }}
