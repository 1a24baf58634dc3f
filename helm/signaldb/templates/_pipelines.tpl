{{/* The component whose pods run the pipelines. */}}
{{- define "signaldb.runnerComponent" -}}
{{ ternary "single" "runner" (eq .Values.mode "single") }}
{{- end }}

{{- define "signaldb.hasPipelineFiles" -}}
{{- if and .Values.pipelines.enabled .Values.pipelines.files }}true{{ end }}
{{- end }}

{{/* { root, component }: whether its pods mount the files of `pipelines`. */}}
{{- define "signaldb.readsPipelineFiles" -}}
{{- if has .component (list "runner" "single") }}{{ include "signaldb.hasPipelineFiles" .root }}{{ end }}
{{- end }}

{{/* { root, component }: whether its pods create Deployments, for steps that have an image. */}}
{{- define "signaldb.startsWorkloads" -}}
{{- if and .root.Values.pipelines.enabled .root.Values.pipelines.workloads (has .component (list "runner" "single")) }}true{{ end }}
{{- end }}

{{/* { root, component }: whether its pods list the objects of the Prometheus operator in all namespaces. */}}
{{- define "signaldb.replacesOperator" -}}
{{- if and .root.Values.pipelines.enabled (has .component (list "runner" "single")) }}{{ include "signaldb.collects" (dict "root" .root "part" "monitors") }}{{ end }}
{{- end }}

{{/* { root, component }: whether its pods need a token for the Kubernetes API. */}}
{{- define "signaldb.callsKubernetes" -}}
{{- or (include "signaldb.startsWorkloads" .) (include "signaldb.replacesOperator" .) (include "signaldb.watchesRules" .) (include "signaldb.watchesDashboards" .) }}
{{- end }}

{{/* { root, component }: a runner with permissions in Kubernetes has an account of its own. */}}
{{- define "signaldb.podServiceAccount" -}}
{{- if and (eq .component "runner") (include "signaldb.callsKubernetes" .) }}{{ include "signaldb.name" . }}
{{- else }}{{ include "signaldb.serviceAccountName" .root }}{{ end }}
{{- end }}

{{/* The settings of the section `runner` that follow from the values, as YAML. */}}
{{- define "signaldb.runnerSettings" -}}
{{- if not .Values.pipelines.enabled }}
enabled: false
{{- end }}
{{- if include "signaldb.hasPipelineFiles" . }}
files: [/etc/signaldb/pipelines]
{{- end }}
{{- if include "signaldb.replacesOperator" (dict "root" . "component" "runner") }}
{{- $monitors := (include "signaldb.collect" . | fromYaml).monitors }}
{{- if not (hasKey ((.Values.config).runner | default dict) "kubernetesChecks") }}
kubernetesChecks: [AlertmanagerConfig, PodMonitor, Probe, {{ if $monitors.evaluateRules }}PrometheusRule, {{ end }}ScrapeConfig, ServiceMonitor]
{{- end }}
{{- with $monitors.matchLabels }}
kubernetesMonitorLabels: [{{ range $name, $value := . }}{{ printf "%s=%s" $name $value | quote }}, {{ end }}]
{{- end }}
{{- with $monitors.secretNamespaces }}
kubernetesSecretNamespaces: {{ toJson . }}
{{- end }}
{{- end }}
{{- with .Values.pipelines.allow }}
allow: {{ toJson . }}
{{- end }}
{{- end }}
