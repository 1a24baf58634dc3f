{{/*
The values of `collect` as YAML, or nothing if it is off. `helm upgrade --reuse-values` doesn't add the defaults of a newer chart,
so they are read from a file.
*/}}
{{- define "signaldb.collect" -}}
{{- if or (.Values.collect).enabled (.Values.central).url }}
{{- $defaults := .Files.Get "files/collect-defaults.yaml" | fromYaml }}
{{- $collect := deepCopy (.Values.collect | default dict) }}
{{- range $name := list "annotatedServices" "controlPlane" "coreDns" "jaeger" "scrapeConfigs" "syslog" "zipkin" }}
{{- if not (hasKey $collect $name) }}{{ $_ := set $collect $name (get $defaults $name) }}{{ end }}
{{- end }}
{{- /* If no part is missing, Helm has added the defaults, and has left out those that were set to null. */}}
{{- if eq (len (omit $collect "dropMetrics")) (len (omit $defaults "dropMetrics")) }}
{{- /* A part may still lack a newer switch, number or string. */}}
{{- range $name, $part := $defaults }}
{{- range $key, $default := kindIs "map" $part | ternary $part dict }}
{{- if not (or (hasKey (get $collect $name) $key) (has (kindOf $default) (list "map" "slice"))) }}{{ $_ := set (get $collect $name) $key $default }}{{ end }}
{{- end }}
{{- end }}
{{- else }}{{ $collect = mergeOverwrite $defaults $collect }}{{ end }}
{{- /* GKE has no virtual nodes, and Autopilot rejects an affinity with their labels. */}}
{{- if .Capabilities.APIVersions.Has "auto.gke.io/v1" }}
{{- $realNodes := toJson $defaults.nodeCollector.affinity }}
{{- range list $collect.nodeCollector $collect.nodeExporter }}
{{- if eq (toJson .affinity) $realNodes }}{{ $_ := unset . "affinity" }}{{ end }}
{{- end }}
{{- end }}
{{- /* Beside the user's own pipelines for OTLP, the chart's would store everything twice, or take the same ports. */}}
{{- $config := $collect.nodeCollector.config | default dict }}
{{- if and (contains `"otlp` (toJson $config.receivers)) (regexMatch `"receivers":\[[^\]]*"otlp` (toJson $config.service)) }}
{{- $_ := set $collect.otlp "enabled" false }}
{{- end }}
{{- if (.Values.central).url }}
{{- range list "signaldb" "rules" "alertmanager" }}{{ $_ := set (get $collect .) "enabled" false }}{{ end }}
{{- end }}
{{- toYaml $collect }}
{{- end }}
{{- end }}

{{/* { root, part }: whether a part of `collect` is on. */}}
{{- define "signaldb.collects" -}}
{{- if dig .part "enabled" false (include "signaldb.collect" .root | fromYaml) }}true{{ end }}
{{- end }}

{{/* The values of `collect`: the parts that receive from applications, each with the ports of its Service, as YAML. */}}
{{- define "signaldb.receiverPorts" -}}
{{- if .otlp.enabled }}
otlp: [{ name: grpc-otlp, port: 4317, appProtocol: kubernetes.io/h2c }, { name: http-otlp, port: 4318 }]
{{- end }}
{{- if .zipkin.enabled }}
zipkin: [{ name: http-zipkin, port: 9411 }]
{{- end }}
{{- if .jaeger.enabled }}
jaeger:
  - { name: grpc-jaeger, port: 14250, appProtocol: kubernetes.io/h2c }
  - { name: http-jaeger, port: 14268 }
  - { name: udp-compact, port: 6831, protocol: UDP }
  - { name: udp-binary, port: 6832, protocol: UDP }
{{- end }}
{{- if .syslog.enabled }}
syslog: [{ name: tcp-syslog, port: 5514 }, { name: udp-syslog, port: 5514, protocol: UDP }]
{{- end }}
{{- end }}

{{/* The values of `collect`: whether the cluster's Collector has jobs. */}}
{{- define "signaldb.hasClusterJobs" -}}
{{- if or .apiServer.enabled .controlPlane.enabled .coreDns.enabled .kubeStateMetrics.enabled .signaldb.enabled .alertmanager.enabled .scrapeConfigs }}true{{ end }}
{{- end }}

{{/* The version in which the Prometheus operator has a kind. */}}
{{- define "signaldb.versionOfKind" -}}
{{ eq . "ScrapeConfig" | ternary "v1alpha1" "v1" }}
{{- end }}

{{/* The values of `collect`: the Collectors that its parts need, separated by spaces. */}}
{{- define "signaldb.collectors" -}}
{{- if or .logs.enabled (include "signaldb.receiverPorts" .) .kubelet.enabled .nodeExporter.enabled .annotatedPods.enabled }} node{{ end }}
{{- if or .events.enabled (include "signaldb.hasClusterJobs" .) }} cluster{{ end }}
{{- if .monitors.enabled }} monitor{{ end }}
{{- end }}

{{/* { root, kind }: whether the chart is about to define a kind. Helm can't create objects of it in the same step. */}}
{{- define "signaldb.introducesKind" -}}
{{- with (include "signaldb.collect" .root | fromYaml).monitors }}
{{- if and .enabled .createDefinitions (not ($.root.Capabilities.APIVersions.Has (printf "monitoring.coreos.com/%s/%s" (include "signaldb.versionOfKind" $.kind) $.kind))) }}true{{ end }}
{{- end }}
{{- end }}

{{/* Host and port of each Alertmanager, as YAML. */}}
{{- define "signaldb.alertmanagerAddresses" -}}
{{- $replicas := int (include "signaldb.collect" . | fromYaml).alertmanager.replicas }}
{{- range until $replicas }}
- {{ include "signaldb.serviceHost" (dict "root" $ "component" (eq $replicas 1 | ternary "alertmanager" (print "alertmanager-" .))) }}:9093
{{- end }}
{{- end }}

{{/* { root, component, values }: gives a DaemonSet's `values` a PriorityClass of its own, unless they name one. GKE reserves the built-in classes. */}}
{{- define "signaldb.nodePriority" -}}
{{- if not .values.priorityClassName }}
{{- $name := printf "%s-%s-%s" (include "signaldb.fullname" .root) .root.Release.Namespace .component | trimPrefix "system-" }}
{{- $_ := set .values "priorityClassName" $name -}}
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {{- set (include "signaldb.collectMetadata" . | fromYaml) "name" $name | toYaml | nindent 2 }}
value: 1000
description: Makes room on a full node for a pod that each node needs.
{{- end }}
{{- end }}

{{/* { root, component }. These pods have another name than SignalDB's, so its NetworkPolicies don't open the internal ports to them. */}}
{{- define "signaldb.collectSelector" -}}
app.kubernetes.io/name: signaldb-collect
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{/* { root, component }: the name and labels of a part's objects. */}}
{{- define "signaldb.collectMetadata" -}}
name: {{ include "signaldb.name" . }}
labels: {{- merge (include "signaldb.collectSelector" . | fromYaml) (include "signaldb.labels" . | fromYaml) | toYaml | nindent 2 }}
{{- end }}

{{/* { root, components }: peers of a NetworkPolicy. */}}
{{- define "signaldb.collectPeers" -}}
{{- range .components }}
- podSelector:
    matchLabels: {{- include "signaldb.collectSelector" (dict "root" $.root "component" .) | nindent 6 }}
{{- end }}
{{- end }}

{{/*
{ root, component, values, config, hasAccount, hasToken, security }: a pod template, up to the first fields of its `spec`.
A change of `config` replaces the pods. Default of `security`: the Pod Security Standard "restricted".
*/}}
{{- define "signaldb.collectPod" -}}
metadata:
  labels: {{- merge (include "signaldb.collectSelector" . | fromYaml) (include "signaldb.podLabels" . | fromYaml) | toYaml | nindent 4 }}
  {{- $annotations := deepCopy (.values.podAnnotations | default dict) }}
  {{- with .config }}{{ $_ := set $annotations "checksum/config" (sha256sum .) }}{{ end }}
  {{- $tls := .root.Values.tls }}
  {{- /* A Collector reads the authority only when it starts. */}}
  {{- if and (hasSuffix "-collector" .component) (include "signaldb.sendsWithReleaseTls" .root) (not (or $tls.existingSecret $tls.certManager.enabled)) }}
  {{- $_ := set $annotations "checksum/authority" (get (include "signaldb.generatedCertificate" .root | fromYaml) "ca.crt" | sha256sum) }}
  {{- end }}
  {{- with $annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- if or .hasAccount .hasToken }}
  serviceAccountName: {{ include "signaldb.name" . }}
  {{- end }}
  automountServiceAccountToken: {{ .hasToken | default false }}
  enableServiceLinks: false
  {{- with .root.Values.image.pullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext: {{- .security | default (include "signaldb.podSecurity" .root) | nindent 4 }}
  {{- with include "signaldb.affinity" (dict "values" .values "selector" (include "signaldb.collectSelector" .)) }}
  affinity: {{- nindent 4 . }}
  {{- end }}
  {{- range $name := list "nodeSelector" "tolerations" "priorityClassName" }}
  {{- with get $.values $name }}
  {{ $name }}: {{ toJson . }}
  {{- end }}
  {{- end }}
{{- end }}

{{/* { root, image, resources }: the fields that all containers have. */}}
{{- define "signaldb.collectContainer" -}}
image: {{ include "signaldb.mirroredImage" . | quote }}
imagePullPolicy: {{ .root.Values.image.pullPolicy }}
securityContext: {{- include "signaldb.containerSecurity" . | nindent 2 }}
resources: {{ toJson .resources }}
{{- end }}

{{/* { port, live, ready }: probes of these paths. A busy node may take minutes to start a process. */}}
{{- define "signaldb.collectProbes" -}}
startupProbe: { httpGet: { path: {{ .live }}, port: {{ .port }} }, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 150 }
livenessProbe: { httpGet: { path: {{ .live }}, port: {{ .port }} }, timeoutSeconds: 10, failureThreshold: 6 }
readinessProbe: { httpGet: { path: {{ .ready | default .live }}, port: {{ .port }} }, timeoutSeconds: 10 }
{{- end }}

{{/* { root, component, rules, namespace }: a role and its binding to a part's account. Without `namespace`, it applies to the cluster. */}}
{{- define "signaldb.collectRole" -}}
{{- $kind := empty .namespace | ternary "ClusterRole" "Role" }}
{{- $metadata := include "signaldb.collectMetadata" . | fromYaml }}
{{- /* These objects lie outside of the release's namespace, so their name includes it. */}}
{{- $_ := set $metadata "name" (printf "%s-%s-%s" (include "signaldb.fullname" .root) .root.Release.Namespace .component) }}
{{- with .namespace }}{{ $_ := set $metadata "namespace" . }}{{ end -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata: {{- toYaml $metadata | nindent 2 }}
rules: {{- .rules | trim | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata: {{- toYaml $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $metadata.name }} }
subjects:
  - { kind: ServiceAccount, name: {{ include "signaldb.name" . }}, namespace: {{ quote .root.Release.Namespace }} }
{{- end }}

{{/* { root, component, rules }: a part's account, with these permissions in the cluster. */}}
{{- define "signaldb.collectAccount" -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "signaldb.collectMetadata" . | nindent 2 }}
automountServiceAccountToken: false
---
{{ include "signaldb.collectRole" . }}
{{- end }}

{{/* { root, component, peers, ingress }: only these peers, as YAML, reach a part's pods. `ingress` has further rules. */}}
{{- define "signaldb.collectNetworkPolicy" -}}
{{- if .root.Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "signaldb.collectMetadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "signaldb.collectSelector" . | nindent 6 }}
  policyTypes: [Ingress]
  {{- with .peers }}
  ingress:
    - from: {{- trim . | nindent 8 }}
    {{- range $.ingress }}
    - {{ toJson . }}
    {{- end }}
  {{- else }}
  ingress: {{ .ingress | default list | toJson }}
  {{- end }}
{{- end }}
{{- end }}

{{/* On OpenShift, a rule of a role that allows pods with access to their node. */}}
{{- define "signaldb.nodeAccessRule" -}}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
- { apiGroups: [security.openshift.io], resources: [securitycontextconstraints], resourceNames: [privileged], verbs: [use] }
{{- end }}
{{- end }}

{{/* The switches of the parts that the Pod Security Standards "baseline" and "restricted" forbid, as flags of Helm. */}}
{{- define "signaldb.privilegedParts" -}}
{{- range $part := list "logs" "nodeExporter" }}
{{- if include "signaldb.collects" (dict "root" $ "part" $part) }} --set collect.{{ $part }}.enabled=false{{ end }}
{{- end }}
{{- end }}

{{- define "signaldb.validateCollect" -}}
{{- with $collect := include "signaldb.collect" . | fromYaml }}
{{- $namespace := $.Release.Namespace }}
{{- with $flags := include "signaldb.privilegedParts" $ }}
{{- $level := dig "metadata" "labels" "pod-security.kubernetes.io/enforce" "privileged" (lookup "v1" "Namespace" "" $namespace) }}
{{- if ne $level "privileged" }}
{{- $parts := list (ternary "collect.logs (it reads the nodes' log files)" "" $collect.logs.enabled) (ternary "collect.nodeExporter (it uses the nodes' network, processes and files)" "" $collect.nodeExporter.enabled) }}
{{- fail (printf "the namespace %s enforces the Pod Security Standard %q, which forbids %s. Allow that with `kubectl label namespace %s pod-security.kubernetes.io/enforce=privileged --overwrite`, or install without it:%s" $namespace $level (compact $parts | join " and ") $namespace $flags) }}
{{- end }}
{{- end }}
{{- if ($.Values.central).url }}
{{- if not .clusterName }}
{{- fail "the central SignalDB tells clusters apart by their names: set collect.clusterName" }}
{{- end }}
{{- if ne $.Values.auth.enabled (not (empty $.Values.central.existingSecret)) }}
{{- fail "central.url needs either central.existingSecret, a Secret with the key token, or auth.enabled=false for a SignalDB without authentication" }}
{{- end }}
{{- if or $.Values.rules.files $.Values.rules.heartbeatSecret $.Values.rules.prometheusRules.enabled (eq (toString .monitors.evaluateRules) "true") .alertmanager.config .alertmanager.existingSecret ($.Values.prometheusService).enabled }}
{{- fail "a release with central.url runs no rules, Alertmanager or queries: move those values to the central release (docs/kubernetes/scrape.md#collect-several-clusters)" }}
{{- end }}
{{- else if and $.Values.auth.enabled $.Values.auth.existingSecret }}
{{- with lookup "v1" "Secret" $namespace $.Values.auth.existingSecret }}
{{- if not (dig "data" "collector-token" "" .) }}
{{- fail (printf "the Secret %s lacks the key collector-token: add it, with a token of auth.yaml that has `role: sender` for the tenant default" $.Values.auth.existingSecret) }}
{{- end }}
{{- end }}
{{- end }}
{{- $retention := dig "writer" "retention" "" (include "signaldb.settings" $ | fromYaml) }}
{{- if and .logs.enabled (not .logs.serviceName) (regexMatch `(?i)service[._]name\b` $retention) }}
{{- fail "retention has a condition on the service, so the names of containers' services decide what is deleted: set collect.logs.serviceName to workload, or to release for the names that earlier charts gave" }}
{{- end }}
{{- if and .rules.enabled (not $.Values.pipelines.enabled) }}
{{- fail "pipelines.enabled=false turns off the runner, which evaluates the alerts of collect.rules: set pipelines.enabled=true or collect.rules.enabled=false" }}
{{- end }}
{{- if and .alertmanager.enabled $.Values.rules.alertmanagersSecret }}
{{- fail "rules.alertmanagersSecret names all Alertmanagers, so that of collect.alertmanager would get no alerts: set collect.alertmanager.enabled=false" }}
{{- end }}
{{- if and .alertmanager.config .alertmanager.existingSecret }}
{{- fail "collect.alertmanager.config and collect.alertmanager.existingSecret exclude each other: remove one of them" }}
{{- end }}
{{- end }}
{{- end }}
