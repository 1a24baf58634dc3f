{{- if include "signaldb.mode" . }}
{{ include "signaldb.service" (merge (dict "root" . "component" "router") .Values.router.service) }}
{{- end }}
