{{- with .Values.monitoring.prometheusRule }}
{{- if and .enabled (not (include "signaldb.introducesKind" (dict "root" $ "kind" "PrometheusRule"))) }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "signaldb.fullname" $ }}
  {{- /* `collect.rules` has these alerts, so `collect.monitors.evaluateRules` leaves them out. */}}
  {{- $own := include "signaldb.collects" (dict "root" $ "part" "rules") | empty | ternary dict (dict "signaldb/evaluate" "false") }}
  labels: {{- merge $own .labels (include "signaldb.releaseLabels" $ | fromYaml) | toYaml | nindent 4 }}
spec:
  groups:
    - name: signaldb
      rules: {{- $.Files.Get "files/alerts.yaml" | nindent 8 }}
{{- end }}
{{- end }}
