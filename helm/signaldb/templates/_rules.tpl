{{- define "signaldb.hasRuleFiles" -}}
{{- if or .Values.rules.files .Values.rules.heartbeatSecret (include "signaldb.collects" (dict "root" . "part" "rules")) }}true{{ end }}
{{- end }}

{{/* The rule file of the heartbeat. If the release has Collectors, it also needs a recent sample from one of them. */}}
{{- define "signaldb.watchdogRules" -}}
{{- $file := .Files.Get "files/watchdog.yaml" | fromYaml }}
{{- $collect := include "signaldb.collect" . | fromYaml }}
{{- if and $collect (include "signaldb.collectors" $collect) }}
{{- $seconds := div (include "signaldb.milliseconds" $collect.interval | float64 | int) 1000 | mul 3 | max 90 }}
{{- $alert := last (first $file.groups).rules }}
{{- $_ := set $alert "expr" (printf `%s and on () count_over_time(up{job="signaldb-collector", cluster=%q}[%ds])` $alert.expr ($collect.clusterName | default "") $seconds) }}
{{- end }}
{{- toYaml $file }}
{{- end }}

{{/* { root, component }: whether its pods mount the files of `rules`. */}}
{{- define "signaldb.readsRuleFiles" -}}
{{- if and (include "signaldb.hasRuleFiles" .root) (has .component (list "runner" "single")) }}true{{ end }}
{{- end }}

{{/*
The values `rules.prometheusRules` as YAML. Where the chart stands in for Prometheus' operator, the watch is on.
With `skipsEvaluated`, the runner finds out which objects a Prometheus evaluates. The cluster's definitions can't tell,
because they outlast the operator.
*/}}
{{- define "signaldb.ruleWatch" -}}
{{- $watch := deepCopy .Values.rules.prometheusRules }}
{{- $collect := include "signaldb.collect" . | fromYaml }}
{{- $monitors := $collect.monitors | default dict }}
{{- $choice := toString $monitors.evaluateRules }}
{{- $isAutomatic := and (eq $choice "auto") $monitors.enabled }}
{{- $selector := "signaldb/evaluate!=false" }}
{{- /* The stack's own rules would double the chart's, and its Watchdog reads no data. */}}
{{- if and $isAutomatic $collect.rules.enabled $collect.rules.kubernetes }}{{ $selector = print $selector ",app.kubernetes.io/part-of!=kube-prometheus-stack" }}{{ end }}
{{- if and (or $isAutomatic (eq $choice "true")) .Values.pipelines.enabled (not (or $watch.enabled ((.Values.config).rules).kubernetesNamespaces)) }}
{{- $watch = merge (dict "enabled" true "skipsEvaluated" $isAutomatic) $watch (dict "namespaces" (list "*") "labelSelector" $selector) }}
{{- end }}
{{- toYaml $watch }}
{{- end }}

{{/* { root, component }: whether its pods read PrometheusRule objects from the Kubernetes API. */}}
{{- define "signaldb.watchesRules" -}}
{{- if and (has .component (list "runner" "single")) (include "signaldb.ruleWatch" .root | fromYaml).enabled }}true{{ end }}
{{- end }}

{{/* The URL of the console, if the values name it or its host. */}}
{{- define "signaldb.externalUrl" -}}
{{- if .Values.rules.externalUrl }}{{ .Values.rules.externalUrl }}
{{- else if ((.Values.config).rules).externalUrl }}
{{- else if and .Values.ingress.enabled .Values.ingress.hosts.tempo }}{{ empty .Values.ingress.tlsSecret | ternary "http" "https" }}://{{ .Values.ingress.hosts.tempo }}
{{- else if and .Values.gateway.enabled .Values.gateway.hosts.tempo }}https://{{ .Values.gateway.hosts.tempo }}
{{- end }}
{{- end }}

{{/* The settings of the section `rules` that follow from the values, as YAML. */}}
{{- define "signaldb.ruleSettings" -}}
{{- if include "signaldb.hasRuleFiles" . }}
{{- $others := ((.Values.config).rules).files | default list }}
files: {{ prepend (kindIs "string" $others | ternary (splitList "," (toString $others)) $others) "/etc/signaldb/rules" | toJson }}
{{- end }}
{{- $alertmanagers := .Values.rules.alertmanagers | default list }}
{{- if include "signaldb.collects" (dict "root" . "part" "alertmanager") }}
{{- $others := $alertmanagers | default ((.Values.config).rules).alertmanagers | default list }}
{{- $alertmanagers = kindIs "string" $others | ternary (splitList "," (toString $others)) $others }}
{{- range include "signaldb.alertmanagerAddresses" . | fromYamlArray }}{{ $alertmanagers = append $alertmanagers (print "http://" .) }}{{ end }}
{{- end }}
{{- with $alertmanagers }}
alertmanagers: {{ toJson . }}
{{- end }}
{{- with include "signaldb.externalUrl" . }}
externalUrl: {{ quote . }}
{{- end }}
{{- $watch := include "signaldb.ruleWatch" . | fromYaml }}
{{- if $watch.skipsEvaluated }}
kubernetesSkipEvaluated: true
{{- end }}
{{- include "signaldb.watchSettings" (dict "root" . "watch" $watch) }}
{{- end }}

{{- define "signaldb.validateRules" -}}
{{- $rules := .Values.rules }}
{{- $settings := (.Values.config).rules | default dict }}
{{- if and (not .Values.pipelines.enabled) (or $rules.files $rules.alertmanagers $rules.alertmanagersSecret $rules.webhooksSecret $rules.heartbeatSecret $rules.prometheusRules.enabled) }}
{{- fail "rules are configured, but pipelines.enabled=false turns off the runner, which evaluates them: set pipelines.enabled=true" }}
{{- end }}
{{- if $settings.webhooks }}
{{- fail "config.rules.webhooks would put a secret into a ConfigMap: use rules.webhooksSecret" }}
{{- end }}
{{- if $settings.heartbeatUrl }}
{{- fail "config.rules.heartbeatUrl would put a secret into a ConfigMap: use rules.heartbeatSecret" }}
{{- end }}
{{- $alertmanagers := $rules.alertmanagers | default $settings.alertmanagers }}
{{- if regexMatch "@|(#|&|u0026)(bearer_token|header)=" (toJson $alertmanagers) }}
{{- fail "the URL of an Alertmanager has credentials, which would be put into a ConfigMap: use rules.alertmanagersSecret" }}
{{- end }}
{{- if and $alertmanagers $rules.alertmanagersSecret }}
{{- fail "rules.alertmanagers and rules.alertmanagersSecret exclude each other: put all URLs into the Secret" }}
{{- end }}
{{- if and $settings.kubernetesNamespaces (not $settings.kubeconfig) }}
{{- fail "config.rules.kubernetesNamespaces gives the runner no permissions: use rules.prometheusRules" }}
{{- end }}
{{- end }}
