{{- if include "signaldb.mode" . }}
{{- $runner := dict "root" . "component" (include "signaldb.runnerComponent" .) }}
{{- if and (eq $runner.component "runner") (include "signaldb.callsKubernetes" $runner) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "signaldb.podServiceAccount" $runner }}
  labels: {{- include "signaldb.labels" $runner | nindent 4 }}
automountServiceAccountToken: false
{{- end }}
{{- end }}
