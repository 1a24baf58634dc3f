{{- define "signaldb.fullname" -}}
{{- if .Values.fullnameOverride }}{{ .Values.fullnameOverride | trunc 40 | trimSuffix "-" }}
{{- else }}
{{- $name := default .Chart.Name .Values.nameOverride }}
{{- if contains $name .Release.Name }}{{ .Release.Name | trunc 40 | trimSuffix "-" }}
{{- else }}{{ printf "%s-%s" .Release.Name $name | trunc 40 | trimSuffix "-" }}{{ end }}
{{- end }}
{{- end }}

{{/* Takes { root, component }, as most templates here do. */}}
{{- define "signaldb.name" -}}
{{- if eq .component "single" }}{{ include "signaldb.fullname" .root }}{{ else }}{{ include "signaldb.fullname" .root }}-{{ .component }}{{ end }}
{{- end }}

{{- define "signaldb.selector" -}}
app.kubernetes.io/name: signaldb
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{/* A text as the value of a label. Versions may have a +, as those from Flux do, and may be too long. */}}
{{- define "signaldb.labelValue" -}}
{{- regexReplaceAll "[^A-Za-z0-9._-]" . "_" | trunc 63 | trimAll "._-" | quote }}
{{- end }}

{{- define "signaldb.labels" -}}
{{ include "signaldb.selector" . }}
app.kubernetes.io/version: {{ include "signaldb.labelValue" .root.Chart.AppVersion }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
helm.sh/chart: {{ include "signaldb.labelValue" (printf "%s-%s" .root.Chart.Name .root.Chart.Version) }}
{{- end }}

{{/* Without the chart's version, since a change of a pod's labels replaces the pod. */}}
{{- define "signaldb.podLabels" -}}
{{ include "signaldb.selector" . }}
app.kubernetes.io/version: {{ include "signaldb.labelValue" .root.Chart.AppVersion }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
{{- with .root.Values.podLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* What objects of the whole release have. */}}
{{- define "signaldb.releaseLabels" -}}
{{ include "signaldb.labels" (dict "root" . "component" "shared") }}
{{- end }}

{{- define "signaldb.image" -}}
{{- with .root.Values.image }}
{{- with index .overrides $.image }}{{ . }}{{ else }}
{{- with .registry | default ($.root.Values.global).imageRegistry }}{{ trimSuffix "/" . }}/{{ end }}{{ .repository }}/{{ $.image }}:{{ .tag | default ($.root.Chart.AppVersion | replace "+" "_") }}
{{- end }}
{{- end }}
{{- end }}

{{/* { root, image }. On Docker Hub, the repository `signaldb` isn't this project's. */}}
{{- define "signaldb.pullPolicy" -}}
{{- hasPrefix "signaldb/" (include "signaldb.image" .) | ternary "Never" .root.Values.image.pullPolicy }}
{{- end }}

{{/* { root, image }: the reference of another project's image, in global.imageRegistry if that is set. */}}
{{- define "signaldb.mirroredImage" -}}
{{- $mirror := (.root.Values.global).imageRegistry | default "" | trimSuffix "/" }}
{{- if and $mirror (not (hasPrefix (print $mirror "/") .image)) }}{{ $mirror }}/{{ regexReplaceAll `^([^/]*[.:][^/]*|localhost)/` .image "" }}
{{- else }}{{ .image }}{{ end }}
{{- end }}

{{- define "signaldb.serviceAccountName" -}}
{{- .Values.serviceAccount.name | default (ternary (include "signaldb.fullname" .) "default" .Values.serviceAccount.create) }}
{{- end }}

{{/* The mode of the database. A release that sends to a central SignalDB has none. */}}
{{- define "signaldb.mode" -}}
{{- if not (.Values.central).url }}{{ .Values.mode }}{{ end }}
{{- end }}

{{/* The components that run in this mode, separated by spaces. */}}
{{- define "signaldb.components" -}}
{{- if (.Values.central).url }}{{ else if eq .Values.mode "single" }}single{{ else }}acceptor writer querier router flowctl{{ if .Values.pipelines.enabled }} runner{{ end }}{{ end }}
{{- end }}

{{- define "signaldb.authSecret" -}}
{{- .Values.auth.existingSecret | default (printf "%s-auth" (include "signaldb.fullname" .)) }}
{{- end }}

{{- define "signaldb.tlsSecret" -}}
{{- .Values.tls.existingSecret | default (printf "%s-tls" (include "signaldb.fullname" .)) }}
{{- end }}

{{/* Has the certificate of the authority for gateways. Not every gateway reads it from a Secret. */}}
{{- define "signaldb.authorityConfigMap" -}}
{{- .Values.gateway.authorityConfigMap | default (printf "%s-authority" (include "signaldb.fullname" .)) }}
{{- end }}

{{- define "signaldb.storeSecret" -}}
{{- with include "signaldb.trialStore" . }}{{ include "signaldb.fullname" $ }}-{{ . }}{{ else }}{{ .Values.store.existingSecret }}{{ end }}
{{- end }}

{{/* Host names inside the cluster: { root, component } */}}
{{- define "signaldb.serviceHost" -}}
{{ include "signaldb.fullname" .root }}-{{ .component }}.{{ .root.Release.Namespace }}.svc
{{- end }}

{{/* The Secret with only auth.yaml, if the values have the accounts and auth.existingSecret has their tokens and passwords. */}}
{{- define "signaldb.authFileSecret" -}}
{{- with .Values.auth }}
{{- if and .existingSecret (or .users .tokens .teams (.oidc).issuer (.oidc).clientId (.oidc).mappings) }}{{ include "signaldb.fullname" $ }}-auth-file{{ end }}
{{- end }}
{{- end }}
