{{- if eq (include "signaldb.mode" .) "distributed" }}
{{- $router := dict "root" . "component" "router" "image" "router" }}
{{ include "signaldb.workloadHead" (merge (dict "kind" "Deployment") $router) }}
  strategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }
  template: {{- include "signaldb.pod" $router | nindent 4 }}
{{- end }}
