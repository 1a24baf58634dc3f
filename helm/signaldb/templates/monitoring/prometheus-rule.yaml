{{- if include "signaldb.mode" . }}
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
    - name: signaldb-absence
      rules:
        {{- range $component := splitList " " (include "signaldb.components" $) }}
        {{- $workload := include "signaldb.name" (dict "root" $ "component" $component) }}
        {{- $pods := print $workload (eq $component "router" | ternary "-.+" "-[0-9]+") }}
        {{- $.Files.Get "files/absence-alerts.yaml" | replace "NAMESPACE" $.Release.Namespace | replace "PODS" $pods | replace "COMPONENT" $component | replace "WORKLOAD" $workload | fromYamlArray | toYaml | nindent 8 }}
        {{- end }}
{{- end }}
{{- end }}
{{- end }}
