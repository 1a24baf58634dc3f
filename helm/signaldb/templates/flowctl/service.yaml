{{- if include "signaldb.mode" . }}
{{ include "signaldb.service" (dict "root" . "component" "flowctl") }}
{{- end }}
