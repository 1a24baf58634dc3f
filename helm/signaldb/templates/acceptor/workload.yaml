{{- if eq (include "signaldb.mode" .) "distributed" }}
{{ include "signaldb.statefulSet" (dict "root" . "component" "acceptor" "image" "acceptor") }}
{{- end }}
