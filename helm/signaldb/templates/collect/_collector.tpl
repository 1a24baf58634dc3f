{{/* { root, component }: a Collector's configuration. It is files/collector/COMPONENT.yaml, merged into base.yaml. */}}
{{- define "signaldb.collectorConfig" -}}
{{- $collect := include "signaldb.collect" .root | fromYaml }}
{{- $scope := dict "root" .root "component" .component "collect" $collect "Template" .root.Template }}
{{- $config := dict }}
{{- range list "base" .component }}
{{- $part := tpl ($.root.Files.Get (printf "files/collector/%s.yaml" .)) $scope | fromYaml }}
{{- with $part.Error }}{{ fail . }}{{ end }}
{{- $config = mergeOverwrite $config $part }}
{{- end }}
{{- $jobs := ((($config.receivers).prometheus).config).scrape_configs | default list }}
{{- $config = mergeOverwrite $config (deepCopy .values.config) }}
{{- /* A job of the user's `config` replaces only the chart's job of the same name. */}}
{{- with $own := ((((.values.config).receivers).prometheus).config).scrape_configs }}
{{- $names := list }}
{{- range $own }}{{ $names = append $names .job_name }}{{ end }}
{{- range $jobs }}{{ if not (has .job_name $names) }}{{ $own = append $own . }}{{ end }}{{ end }}
{{- $_ := set $config.receivers.prometheus.config "scrape_configs" $own }}
{{- end }}
{{- $seen := list }}
{{- range ((($config.receivers).prometheus).config).scrape_configs }}
{{- if has .job_name $seen }}{{ fail (printf "two jobs have the name %q: rename yours, or turn off the part of collect that has it" .job_name) }}{{ end }}
{{- $seen = append $seen .job_name }}
{{- end }}
{{- /* Added last, because a list in the user's `config` replaces the chart's. */}}
{{- if .root.Values.auth.enabled }}{{ $_ := set $config.service "extensions" (append $config.service.extensions "bearertokenauth/signaldb" | uniq) }}{{ end }}
{{- $filters := include "signaldb.collectorFilters" $collect | fromYaml }}
{{- with $filters.Error }}{{ fail . }}{{ end }}
{{- range $name, $pipeline := $config.service.pipelines }}
{{- range $id, $processor := and $pipeline (get $filters (splitList "/" $name | first)) | default dict }}
{{- $_ := set $config.processors $id $processor }}
{{- $_ := set $pipeline "processors" (append ($pipeline.processors | default list) $id) }}
{{- end }}
{{- end }}
{{- with $pipeline := $config.service.pipelines.metrics }}
{{- range list "transform/monitors" "batch/samples" }}
{{- if hasKey $config.processors . }}{{ $_ := set $pipeline "processors" (append ($pipeline.processors | default list) . | uniq) }}{{ end }}
{{- end }}
{{- end }}
{{- toYaml $config }}
{{- end }}

{{/* { root, component, config, rules }: a Collector's objects, except its workload. */}}
{{- define "signaldb.collectorObjects" -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "signaldb.collectMetadata" . | nindent 2 }}
data:
  collector.yaml: |
    {{- .config | nindent 4 }}
---
{{ include "signaldb.collectAccount" . }}
---
{{ include "signaldb.collectNetworkPolicy" . }}
{{- end }}

{{/* { root, component, values, config, ports }: a Collector's container. Further mounts may follow. */}}
{{- define "signaldb.collectorContainer" -}}
- name: collector
  {{- include "signaldb.collectContainer" (dict "root" .root "image" (include "signaldb.collect" .root | fromYaml).collectorImage "resources" .values.resources) | nindent 2 }}
  args:
    - --config=/etc/collector/collector.yaml
    # SignalDB responds with 503 while it is short of memory.
    - --feature-gates=exporter.prometheusremotewritexporter.RetryOn429
  env:
    - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
    - { name: NODE_NAME, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
    {{- with include "signaldb.bytes" (dig "limits" "memory" "" .values.resources | toString) }}
    # Garbage is collected before `memory_limiter` rejects data.
    - { name: GOMEMLIMIT, value: "{{ div (mul (int64 .) 7) 10 }}" }
    {{- end }}
    {{- if (.root.Values.central).existingSecret }}
    # The Secret may have a further authority.
    - { name: SSL_CERT_DIR, value: "/etc/ssl/certs:/etc/signaldb/sender" }
    {{- end }}
    {{- with .values.extraEnv }}{{ toYaml . | nindent 4 }}{{ end }}
    {{- /* Only for the user's own exporters: unlike the file, a variable keeps its first value. */}}
    {{- if and .root.Values.auth.enabled (contains "SIGNALDB_TOKEN" .config) }}
    - name: SIGNALDB_TOKEN
      {{- with (.root.Values.central).existingSecret }}
      valueFrom: { secretKeyRef: { name: {{ quote . }}, key: token } }
      {{- else }}
      valueFrom: { secretKeyRef: { name: {{ include "signaldb.authSecret" .root }}, key: collector-token } }
      {{- end }}
    {{- end }}
  ports:
    - { name: http-health, containerPort: 13133 }
    {{- range .ports }}
    - { name: {{ .name }}, containerPort: {{ .port }}{{ with .protocol }}, protocol: {{ . }}{{ end }} }
    {{- end }}
  {{- include "signaldb.collectProbes" (dict "port" "http-health" "live" "/") | nindent 2 }}
  volumeMounts:
    - { name: config, mountPath: /etc/collector, readOnly: true }
    {{- if .root.Values.auth.enabled }}
    - { name: sender, mountPath: /etc/signaldb/sender, readOnly: true }
    {{- end }}
    {{- range $i, $secret := .values.secrets }}
    - { name: secret-{{ $i }}, mountPath: /etc/prometheus/secrets/{{ $secret }}, readOnly: true }
    {{- end }}
    {{- if include "signaldb.sendsWithReleaseTls" .root }}
    - { name: authority, mountPath: /etc/signaldb/tls, readOnly: true }
    {{- end }}
{{- end }}

{{/* Whether the Collectors send to this release, with its certificate. */}}
{{- define "signaldb.sendsWithReleaseTls" -}}
{{- if and .Values.tls.enabled (include "signaldb.mode" .) }}true{{ end }}
{{- end }}

{{/* { root, component, values } */}}
{{- define "signaldb.collectorVolumes" -}}
- name: config
  configMap: { name: {{ include "signaldb.name" . }} }
{{- range $i, $secret := .values.secrets }}
- name: secret-{{ $i }}
  secret: { secretName: {{ quote $secret }} }
{{- end }}
{{- if (.root.Values.central).existingSecret }}
- name: sender
  secret: { secretName: {{ quote .root.Values.central.existingSecret }} }
{{- else if .root.Values.auth.enabled }}
- name: sender
  secret: { secretName: {{ include "signaldb.authSecret" .root }}, items: [{ key: collector-token, path: token }] }
{{- end }}
{{- if include "signaldb.sendsWithReleaseTls" .root }}
- name: authority
  secret: { secretName: {{ include "signaldb.tlsSecret" .root }}, items: [{ key: ca.crt, path: ca.crt }] }
{{- end }}
{{- end }}

{{/* { root, component, collect }: how an exporter connects to SignalDB. */}}
{{- define "signaldb.collectorClient" -}}
{{- /* The name keeps a Collector's series in one acceptor, whatever its address is. Where it can, it outlasts the pod. */}}
{{- $instance := get (dict "node-collector" "${env:NODE_NAME}" "monitor-collector" "${env:POD_NAME}") .component }}
headers:
  x-signaldb-sender: {{ list (.collect.clusterName | default "" | urlquery) .component $instance | compact | join "/" | quote }}
{{- if .root.Values.auth.enabled }}
  {{- /* Each pod gets a changed Secret at another time, and a Collector would discard what gets 401. */}}
  x-signaldb-retry-unauthenticated: "true"
auth: { authenticator: bearertokenauth/signaldb }
{{- end }}
{{- if include "signaldb.sendsWithReleaseTls" .root }}
tls: { ca_file: /etc/signaldb/tls/ca.crt }
{{- end }}
timeout: 1m
{{- end }}

{{- define "signaldb.collectorEndpoint" -}}
{{- with (.Values.central).url }}{{ trimSuffix "/" . }}
{{- else }}{{ ternary "https" "http" .Values.tls.enabled }}://{{ include "signaldb.serviceHost" (dict "root" . "component" "acceptor") }}:4318{{ end }}
{{- end }}

{{/* { root, component, collect }: the exporter of OTLP, and the storage of its queue. */}}
{{- define "signaldb.collectorOtlpExport" -}}
endpoint: {{ include "signaldb.collectorEndpoint" .root }}
{{- include "signaldb.collectorClient" . }}
retry_on_failure: { initial_interval: 1s, max_interval: 10s, max_elapsed_time: 0s }
{{- /* SignalDB recognizes a repeated request by its bytes. Batches behind the queue would differ after a restart, and be stored twice. */}}
sending_queue:
  storage: file_storage
  sizer: bytes
  queue_size: {{ include "signaldb.bytes" .collect.logs.queueSize }}
  block_on_overflow: true
  num_consumers: 4
{{- end }}

{{- define "signaldb.collectorStorage" -}}
directory: /var/lib/collector
recreate: true
compaction: { directory: /var/lib/collector, on_rebound: true, cleanup_on_start: true }
{{- end }}

{{/* Rules of relabeling. The Collector would replace `job` and `instance` by these labels of an OpenTelemetry SDK's target_info. */}}
{{- define "signaldb.keepJob" -}}
- { action: labelmap, regex: 'service\.name', replacement: service_name }
- { action: labelmap, regex: 'service\.namespace', replacement: service_namespace }
- { action: labelmap, regex: 'service\.instance\.id', replacement: service_instance_id }
- { action: labeldrop, regex: 'service\.(name|namespace|instance\.id)' }
{{- end }}

{{/* { root, selector, field }: discovers pods of the release's namespace. */}}
{{- define "signaldb.releasePods" -}}
kubernetes_sd_configs:
  - role: pod
    namespaces: { names: [{{ quote .root.Release.Namespace }}] }
    selectors:
      - role: pod
        label: {{ printf "app.kubernetes.io/instance=%s,%s" .root.Release.Name .selector | quote }}
        field: status.phase=Running{{ with .field }},{{ . }}{{ end }}
{{- end }}
