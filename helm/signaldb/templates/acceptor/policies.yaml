{{- if eq (include "signaldb.mode" .) "distributed" }}
{{- $component := dict "root" . "component" "acceptor" "kind" "StatefulSet" "open" (list "grpc-otlp" "http-otlp" "grpc-flight") }}
{{ include "signaldb.disruptionBudget" $component }}
---
{{ include "signaldb.networkPolicy" $component }}
---
{{ include "signaldb.autoscaler" $component }}
---
{{ include "signaldb.headlessService" $component }}
{{- end }}
