{{- if include "signaldb.mode" . }}
{{ include "signaldb.service" (merge (dict "root" . "component" "acceptor") .Values.acceptor.service) }}
{{- end }}
