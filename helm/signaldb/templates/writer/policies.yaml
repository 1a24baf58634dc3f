{{- if eq (include "signaldb.mode" .) "distributed" }}
{{- $component := dict "root" . "component" "writer" "kind" "StatefulSet" "open" (list) }}
{{ include "signaldb.disruptionBudget" $component }}
---
{{ include "signaldb.networkPolicy" $component }}
---
{{ include "signaldb.autoscaler" $component }}
---
{{ include "signaldb.headlessService" $component }}
{{- end }}
