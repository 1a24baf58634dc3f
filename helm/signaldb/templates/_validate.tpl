{{/* Combinations that the schema can't refuse. Each sentence says what to set. */}}
{{- define "signaldb.validate" -}}
{{- $trialStore := include "signaldb.trialStore" . }}
{{- if eq .Values.mode "distributed" }}
{{- if and (not .Values.store.url) (not $trialStore) }}
{{- fail "mode distributed needs an object store that all pods reach: set store.url to s3://BUCKET/PREFIX, or seaweedfs.enabled=true for a trial" }}
{{- end }}
{{- if and .Values.store.url (not (regexMatch "^(s3|abfss)://" .Values.store.url)) }}
{{- fail (printf "store.url is %q, but in mode distributed it has to begin with s3:// or abfss://, since pods share no folder" .Values.store.url) }}
{{- end }}
{{- end }}
{{- if and .Values.flowctl.restore (gt (int .Values.flowctl.replicas) 1) }}
{{- fail "flowctl.restore restores one node: set flowctl.replicas=1 too, and raise it again when the state is restored" }}
{{- end }}
{{- if and (eq $trialStore "seaweedfs") .Values.minio.enabled }}
{{- fail "seaweedfs.enabled and minio.enabled exclude each other: keep the one that has your tables" }}
{{- end }}
{{- if and $trialStore .Values.store.url }}
{{- fail (printf "store.url and %s.enabled exclude each other: remove one of them" $trialStore) }}
{{- end }}
{{- if and $trialStore .Values.store.existingSecret }}
{{- fail (printf "store.existingSecret has no effect with %s.enabled, which makes its own keys: remove one of them" $trialStore) }}
{{- end }}
{{- if and .Values.tls.existingSecret .Values.tls.certManager.enabled }}
{{- fail "tls.existingSecret and tls.certManager.enabled exclude each other: remove one of them" }}
{{- end }}
{{- if and .Values.tls.certManager.enabled (not .Values.tls.certManager.issuerRef.name) }}
{{- fail "tls.certManager.enabled needs an issuer: set tls.certManager.issuerRef.name" }}
{{- end }}
{{- if and (not .Values.tls.enabled) (or .Values.tls.existingSecret .Values.tls.certManager.enabled) }}
{{- fail "a certificate is configured, but tls.enabled is false: set tls.enabled=true" }}
{{- end }}
{{- with .Values.auth.oidc }}
{{- if and (or .issuer .existingSecret) (not $.Values.auth.enabled) }}
{{- fail "auth.oidc is configured, but auth.enabled is false: set auth.enabled=true" }}
{{- else if or .issuer .clientId .mappings (and .existingSecret (not $.Values.auth.existingSecret)) }}
{{- if not (and .issuer .mappings (or .clientId (and .audience (not .existingSecret)))) }}
{{- fail "auth.oidc needs issuer, mappings and clientId. Without the console's sign-in, audience can replace clientId" }}
{{- end }}
{{- end }}
{{- end }}
{{- range $name := keys (.Values.config | default dict) | sortAlpha }}
{{- if contains "." $name }}
{{- fail (printf "config has the name %q: write settings below their sections, for example { writer: { commitIntervalMs: 10000 } }" $name) }}
{{- end }}
{{- end }}
{{- range $path := list "store.secretKey" "store.accessKey" "store.sessionToken" "auth.clusterKey" }}
{{- $parts := splitList "." $path }}
{{- if dig (first $parts) (last $parts) "" (include "signaldb.settings" $ | fromYaml) }}
{{- fail (printf "config.%s would put a secret into a ConfigMap: use store.existingSecret or auth.existingSecret" $path) }}
{{- end }}
{{- end }}
{{- if and .Values.pipelines.enabled (has "images" .Values.pipelines.allow) (not .Values.pipelines.workloads) }}
{{- fail "pipelines.allow has images, but the runner has no rights to start them: set pipelines.workloads=true" }}
{{- end }}
{{- include "signaldb.validateSettings" . }}
{{- include "signaldb.validateRules" . }}
{{- include "signaldb.validateDashboards" . }}
{{- $teams := list }}
{{- range .Values.auth.teams }}
{{- if has .name $teams }}{{ fail (printf "auth.teams has %q twice: remove one" .name) }}{{ end }}
{{- $teams = append $teams .name }}
{{- end }}
{{- range $entry := concat (.Values.auth.users | default list) (.Values.auth.tokens | default list) ((.Values.auth.oidc).mappings | default list) }}
{{- range .teams }}
{{- if not (has . $teams) }}{{ fail (printf "an account or mapping has the team %q, which auth.teams lacks: add it there" .) }}{{ end }}
{{- if or $entry.write (eq (toString $entry.role) "sender") }}{{ fail (printf "a member of the team %q has write or the role sender: use the role reader or editor" .) }}{{ end }}
{{- end }}
{{- end }}
{{- if and (or .Values.auth.users .Values.auth.tokens .Values.auth.teams) (not .Values.auth.enabled) }}
{{- fail "auth.users, auth.tokens and auth.teams need authentication: set auth.enabled=true" }}
{{- end }}
{{- if (.Values.central).existingSecret }}
{{- fail "central.existingSecret has no effect without the address of the central SignalDB: set central.url" }}
{{- end }}
{{- if and .Values.gateway.enabled (not .Values.gateway.parentRefs) }}
{{- fail "gateway.enabled needs a gateway: set gateway.parentRefs, for example [{ name: my-gateway }]" }}
{{- end }}
{{- if and .Values.gateway.enabled (not .Values.gateway.authorityConfigMap) (or .Values.tls.existingSecret .Values.tls.certManager.enabled) }}
{{- fail "the gateway has to trust the authority of your certificate: put the authority's certificate into a ConfigMap, with the key ca.crt, and set gateway.authorityConfigMap to its name" }}
{{- end }}
{{- range $name := list "ingress" "gateway" }}
{{- $entry := index $.Values $name }}
{{- if and $entry.enabled (not (compact (values $entry.hosts))) }}
{{- fail (printf "%s.enabled needs a host: set at least one of %s.hosts.tempo, otlpHttp, otlpGrpc and flightSql" $name $name) }}
{{- end }}
{{- end }}
{{- range $name := list "acceptor" "writer" "querier" "router" }}
{{- with (index $.Values $name).autoscaling }}
{{- if and .enabled (gt (int .minReplicas) (int .maxReplicas)) }}
{{- fail (printf "%s.autoscaling.minReplicas is %v, more than maxReplicas, which is %v" $name .minReplicas .maxReplicas) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
