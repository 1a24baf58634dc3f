{{/* The configuration file that all services read (docs/configuration.md). The chart's settings win over those of `config`. */}}
{{- define "signaldb.config" -}}
{{- $isSingle := eq .Values.mode "single" }}
{{- $flowctl := include "signaldb.serviceHost" (dict "root" . "component" "flowctl") }}
{{- $config := dict
  "log" (dict "format" "json")
  "acceptor" (dict "stopDelayMs" 10000 "connectionAgeMsMax" 300000)
  "router" (dict "stopDelayMs" 10000 "connectionAgeMsMax" 300000 "directEndpoints" false) }}
{{- if not $isSingle }}
{{- $_ := set $config.acceptor "drainMsMax" 60000 }}
{{- /* Queries wait for pods that are being replaced. */}}
{{- $_ := set $config "querier" (dict "logMoveWaitMsMax" 30000) }}
{{- end }}
{{- $settings := include "signaldb.settings" . | fromYaml }}
{{- range $component := splitList " " (include "signaldb.components" .) }}
{{- $config = mergeOverwrite $config (include "signaldb.fileLimits" (dict "root" $ "component" $component "settings" $settings) | fromYaml) }}
{{- end }}
{{- $config = mergeOverwrite $config $settings }}
{{- if (.Values.prometheusService).enabled }}
{{- $_ := set $config.router "anonymousMetricsPort" 9090 }}
{{- $_ := set $config.router "anonymousMetricsTenant" (.Values.prometheusService.tenant | default "default") }}
{{- end }}
{{- if not ((.Values.config).acceptor).limitsFile }}
{{- $_ := set $config.acceptor "limitsFile" "/etc/signaldb/limits/limits.yaml" }}
{{- end }}
{{- range $name, $value := include "signaldb.runnerSettings" . | fromYaml }}
{{- $_ := set $config "runner" (set (dig "runner" dict $config) $name $value) }}
{{- end }}
{{- range $name, $value := include "signaldb.ruleSettings" . | fromYaml }}
{{- $_ := set $config "rules" (set (dig "rules" dict $config) $name $value) }}
{{- end }}
{{- range $name, $value := include "signaldb.dashboardSettings" . | fromYaml }}
{{- $_ := set $config "dashboards" (set (dig "dashboards" dict $config) $name $value) }}
{{- end }}
{{- $_ := set $config "controlPlane" (dict
  "address" (printf "%s://%s:8080" (ternary "grpc+tls" "grpc" .Values.tls.enabled) $flowctl)
  "catalogUri" (printf "%s://%s:8181" (ternary "https" "http" .Values.tls.enabled) $flowctl)) }}
{{- if and (not $isSingle) (gt (int .Values.flowctl.replicas) 1) }}
{{- $_ := set $config "flowctl" (mergeOverwrite (dig "flowctl" dict $config) (dict "nodes" (include "signaldb.controlPlaneNodes" .))) }}
{{- end }}
{{- $store := dict }}
{{- if include "signaldb.trialStore" . }}
{{- $store = dict "url" "s3://signaldb" "endpoint" (printf "http://%s:9000" (include "signaldb.serviceHost" (dict "root" . "component" (include "signaldb.trialStore" .)))) }}
{{- else }}
{{- range $name := list "url" "endpoint" "region" }}
{{- with index $.Values.store $name }}{{ $_ := set $store $name . }}{{ end }}
{{- end }}
{{- end }}
{{- with $store }}{{ $_ := set $config "store" (merge . (dig "store" dict $config)) }}{{ end }}
{{- if .Values.auth.enabled }}
{{- $_ := set $config "auth" (mergeOverwrite (dig "auth" dict $config) (dict "file" "/etc/signaldb/auth/auth.yaml")) }}
{{- end }}
{{- if .Values.tls.enabled }}
{{- $files := dict "certFile" "/etc/signaldb/tls/tls.crt" "keyFile" "/etc/signaldb/tls/tls.key" "caFile" "/etc/signaldb/tls/ca.crt" }}
{{- $_ := set $config "tls" (mergeOverwrite (dig "tls" dict $config) $files) }}
{{- end }}
{{- toYaml $config }}
{{- end }}

{{/* { config, component }: the sections of the file that a component reads. Its pods are replaced when these change. */}}
{{- define "signaldb.configOf" -}}
{{- $own := deepCopy .config }}
{{- if ne .component "single" }}
{{- range without (list "acceptor" "writer" "querier" "router" "flowctl" "runner") .component }}{{ $_ := unset $own . }}{{ end }}
{{- if ne .component "runner" }}{{ $own = omit $own "rules" "dashboards" }}{{ end }}
{{- if has .component (list "acceptor" "router" "runner") }}{{ $_ := unset $own "store" }}{{ end }}
{{- end }}
{{- toYaml $own }}
{{- end }}

{{/* { root, component }: whether its pods mount the file of `limits`. They do so without limits too, so that the first needs no restart. */}}
{{- define "signaldb.readsLimits" -}}
{{- if and (not ((.root.Values.config).acceptor).limitsFile) (has .component (list "acceptor" "single")) }}true{{ end }}
{{- end }}

{{/* The nodes of the control plane with their addresses. A pod's host name is its name among them. */}}
{{- define "signaldb.controlPlaneNodes" -}}
{{- $name := include "signaldb.name" (dict "root" . "component" "flowctl") }}
{{- $nodes := list }}
{{- range $i := until (int .Values.flowctl.replicas) }}
{{- $nodes = append $nodes (printf "%s-%d=%s://%s-%d.%s-headless.%s.svc:8083" $name $i (ternary "grpc+tls" "grpc" $.Values.tls.enabled) $name $i $name $.Release.Namespace) }}
{{- end }}
{{- join "," $nodes }}
{{- end }}

{{/* { root, component }: environment of a container. Secrets are files or references. */}}
{{- define "signaldb.env" -}}
- name: SIGNALDB_CONFIG
  value: /etc/signaldb/config/config.yaml
{{- if .root.Values.auth.enabled }}
- name: SIGNALDB_AUTH_CLUSTER_KEY_FILE
  value: /etc/signaldb/auth/cluster-key
{{- end }}
{{- with and (not (has .component (list "acceptor" "router" "runner"))) (include "signaldb.storeSecret" .root) }}
{{- if not (hasPrefix "abfss://" ($.root.Values.store.url | default "")) }}
- name: SIGNALDB_STORE_ACCESS_KEY
  valueFrom: { secretKeyRef: { name: {{ . }}, key: access-key } }
{{- end }}
- name: SIGNALDB_STORE_SECRET_KEY
  valueFrom: { secretKeyRef: { name: {{ . }}, key: secret-key } }
{{- end }}
{{- if has .component (list "acceptor" "writer" "querier" "runner") }}
- name: POD_NAME
  valueFrom: { fieldRef: { fieldPath: metadata.name } }
- name: POD_IP
  valueFrom: { fieldRef: { fieldPath: status.podIP } }
- name: SIGNALDB_{{ upper .component }}_ADVERTISED_HOST
  {{- if .root.Values.tls.enabled }}
  value: $(POD_NAME).{{ include "signaldb.name" . }}-headless.{{ .root.Release.Namespace }}.svc
- name: SIGNALDB_CONTROL_PLANE_ADVERTISED_IP
  value: $(POD_IP)
  {{- else }}
  value: $(POD_IP)
  {{- end }}
{{- end }}
{{- if has .component (list "runner" "single") }}
{{- range $key := list "alertmanagers" "webhooks" }}
{{- with get $.root.Values.rules (printf "%sSecret" $key) }}
- name: SIGNALDB_RULES_{{ upper $key }}
  valueFrom: { secretKeyRef: { name: {{ quote . }}, key: {{ $key }} } }
{{- end }}
{{- end }}
{{- with .root.Values.rules.heartbeatSecret }}
- name: SIGNALDB_RULES_HEARTBEAT_URL
  valueFrom: { secretKeyRef: { name: {{ quote . }}, key: url } }
{{- end }}
{{- end }}
{{- if include "signaldb.startsWorkloads" . }}
{{- range $name, $field := dict "NAME" "metadata.name" "NAMESPACE" "metadata.namespace" "UID" "metadata.uid" "IP" "status.podIP" }}
- name: RUNNER_POD_{{ $name }}
  valueFrom: { fieldRef: { fieldPath: {{ $field }} } }
{{- end }}
- name: RUNNER_RELEASE
  value: {{ quote .root.Release.Name }}
{{- end }}
{{- if and .root.Values.tls.enabled (has .component (list "writer" "querier" "flowctl" "runner")) }}
- name: SIGNALDB_TLS_CLIENT_CA_FILE
  value: /etc/signaldb/tls/ca.crt
{{- end }}
{{- with .root.Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end }}
