{{- if eq (include "signaldb.mode" .) "single" }}
{{- $component := dict "root" . "component" "single" "kind" "StatefulSet" "open" (list "grpc-otlp" "http-otlp" "grpc-flight" "http-tempo" "grpc-sql") }}
{{ include "signaldb.disruptionBudget" $component }}
---
{{ include "signaldb.networkPolicy" $component }}
---
{{ include "signaldb.headlessService" $component }}
{{- end }}
