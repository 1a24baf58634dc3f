{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- $name := include "signaldb.authSecret" . }}
{{- $old := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
{{- $token := get $old "token" | b64dec | default (randAlphaNum 40) }}
{{- $grafanaPassword := get $old "grafana-password" | b64dec | default (randAlphaNum 40) }}
{{- $collectorToken := get $old "collector-token" | b64dec | default (randAlphaNum 40) }}
{{- $clusterKey := get $old "cluster-key" | b64dec | default (randAlphaNum 48) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "signaldb.releaseLabels" . | nindent 4 }}
stringData:
  token: {{ $token | quote }}
  grafana-password: {{ $grafanaPassword | quote }}
  collector-token: {{ $collectorToken | quote }}
  cluster-key: {{ $clusterKey | quote }}
  auth.yaml: |
    users:
      - { name: admin, password: {{ $token | quote }}, tenants: "*", write: true }
      - { name: grafana, password: {{ $grafanaPassword | quote }}, tenants: "*", write: false }
    tokens:
      - { name: admin, token: {{ $token | quote }}, tenants: "*", write: true }
      - { name: collector, token: {{ $collectorToken | quote }}, tenants: [default], {{ eq (toString .Values.auth.collectorRole) "write" | ternary "write: true" "role: sender" }} }
    {{- with .Values.auth.oidc }}
    {{- if .issuer }}
    {{- $oidc := dict }}
    {{- range $key, $value := omit . "existingSecret" }}
    {{- if $value }}
    {{- $_ := set $oidc $key $value }}
    {{- end }}
    {{- end }}
    {{- if .existingSecret }}
    {{- $_ := set $oidc "clientSecretFile" "/etc/signaldb/oidc/client-secret" }}
    {{- end }}
    oidc: {{- toYaml $oidc | nindent 6 }}
    {{- end }}
    {{- end }}
{{- end }}
