{{- if include "signaldb.mode" . }}
{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- $name := include "signaldb.authSecret" . }}
{{- $old := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
{{- $token := get $old "token" | b64dec | default (randAlphaNum 40) }}
{{- $grafanaPassword := get $old "grafana-password" | b64dec | default (randAlphaNum 40) }}
{{- $collectorToken := get $old "collector-token" | b64dec | default (randAlphaNum 40) }}
{{- $accounts := dict "users" (deepCopy (.Values.auth.users | default list)) "tokens" (prepend (deepCopy (.Values.auth.tokens | default list)) (dict "name" "reader" "write" false)) }}
{{- $taken := list "admin-password" "grafana-password" "admin-token" "collector-token" }}
{{- $generated := dict }}
{{- range $list, $field := dict "users" "password" "tokens" "token" }}
{{- range $account := get $accounts $list }}
{{- $key := printf "%s-%s" .name $field }}
{{- if has $key $taken }}{{ fail (printf "auth.%s has the name %q, which is taken: choose another one" $list .name) }}{{ end }}
{{- if and .role (hasKey . "write") }}{{ fail (printf "the account %q of auth.%s has both role and write: remove one of them" .name $list) }}{{ end }}
{{- $taken = append $taken $key }}
{{- $_ := set $account "tenants" (.tenants | default (list "default")) }}
{{- if not (or .passwordHash .sha256) }}
{{- $_ := set $generated $key (get $old $key | b64dec | default (randAlphaNum 40)) }}
{{- $_ := set $account $field (get $generated $key) }}
{{- end }}
{{- end }}
{{- end }}
{{- /* With all tenants, Grafana would read the audit. An upgrade takes no tenant away from it. */}}
{{- $hadAll := get $old "auth.yaml" | b64dec | regexMatch `name: grafana, .*tenants: "[*]"` }}
{{- $hidesAudit := and (not (empty ((.Values.config).auth).auditTenant)) (not $hadAll) }}
{{- $grafanaTenants := .Values.auth.grafanaTenants | default (ternary (list "default") "*" $hidesAudit) }}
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
  {{- toYaml $generated | nindent 2 }}
  auth.yaml: |
    {{- with .Values.auth.teams }}
    teams: {{ toJson . }}
    {{- end }}
    users:
      - { name: admin, password: {{ $token | quote }}, tenants: "*", write: true }
      - { name: grafana, password: {{ $grafanaPassword | quote }}, tenants: {{ toJson $grafanaTenants }}, write: false }
      {{- range $accounts.users }}
      - {{ toJson . }}
      {{- end }}
    tokens:
      - { name: admin, token: {{ $token | quote }}, tenants: "*", write: true }
      - { name: collector, token: {{ $collectorToken | quote }}, tenants: [default], {{ eq (toString .Values.auth.collectorRole) "write" | ternary "write: true" "role: sender" }} }
      {{- range $accounts.tokens }}
      - {{ toJson . }}
      {{- end }}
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
{{- end }}
