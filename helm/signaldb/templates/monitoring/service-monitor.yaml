{{- if include "signaldb.mode" . }}
{{- with .Values.monitoring.serviceMonitor }}
{{- if and .enabled (not (include "signaldb.introducesKind" (dict "root" $ "kind" "ServiceMonitor"))) }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "signaldb.fullname" $ }}
  {{- /* `collect.signaldb` scrapes these targets, so `collect.monitors` leaves them out. */}}
  {{- $own := include "signaldb.collects" (dict "root" $ "part" "signaldb") | empty | ternary dict (dict "signaldb/scrape" "false") }}
  labels: {{- merge $own .labels (include "signaldb.releaseLabels" $ | fromYaml) | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/instance: {{ $.Release.Name }}
      signaldb/metrics: "true"
  endpoints: [{ port: http-ops, interval: {{ .interval }} }]
{{- end }}
{{- end }}
{{- end }}
