{{- if has "runner" (splitList " " (include "signaldb.components" .)) }}
{{- $component := dict "root" . "component" "runner" "kind" "StatefulSet" "open" (list) }}
{{ include "signaldb.disruptionBudget" $component }}
---
{{ include "signaldb.networkPolicy" $component }}
---
{{ include "signaldb.headlessService" $component }}
{{- end }}
