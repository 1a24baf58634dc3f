{{- if eq (include "signaldb.mode" .) "distributed" }}
{{- $component := dict "root" . "component" "router" "kind" "Deployment" "open" (list "http-tempo" "grpc-sql") }}
{{ include "signaldb.disruptionBudget" $component }}
---
{{ include "signaldb.networkPolicy" $component }}
---
{{ include "signaldb.autoscaler" $component }}
---
{{ include "signaldb.headlessService" $component }}
{{- end }}
