# What all Collectors have. The files of this directory are templates, with { root, component, collect }.
extensions:
  health_check: { endpoint: ":13133" }
  {{- if .root.Values.auth.enabled }}
  # It reads the file again when the Secret changes.
  bearertokenauth/signaldb: { filename: /etc/signaldb/sender/token }
  {{- end }}

receivers:
  prometheus/self:
    config:
      scrape_configs:
        - job_name: signaldb-collector
          scrape_interval: {{ .collect.interval }}
          static_configs:
            - targets: ["127.0.0.1:8888"]
              labels: { namespace: {{ quote .root.Release.Namespace }}, pod: "${env:POD_NAME}", instance: "${env:POD_NAME}" }
          metric_relabel_configs: {{- include "signaldb.keepJob" . | nindent 12 }}

processors:
  memory_limiter: { check_interval: 1s, limit_percentage: 90, spike_limit_percentage: 15 }
  # The exporter sends one item of its queue at a time, which keeps a series in order. Without batches, an item is one scrape.
  batch/samples: { timeout: 2s, send_batch_size: 20000 }
  # Only the scopes that a target has named become labels.
  transform/scopes:
    metric_statements:
      - conditions: ['IsMatch(scope.name, "/receiver/prometheusreceiver$$")']
        statements: ['set(scope.version, "")', 'set(scope.name, "")']

exporters:
  # Remote write keeps names and labels as they were scraped, except that le="5.0" becomes le="5", which matchers allow for.
  # OTLP would add suffixes and resource attributes.
  prometheus_remote_write:
    http:
      endpoint: {{ include "signaldb.collectorEndpoint" .root }}/api/v1/write
      {{- include "signaldb.collectorClient" . | nindent 6 }}
    translation_strategy: UnderscoreEscapingWithoutSuffixes
    send_metadata: true
    {{- with .collect.clusterName }}
    external_labels: { cluster: {{ quote . }} }
    {{- end }}
    retry_on_failure: { initial_interval: 1s, max_interval: 10s, max_elapsed_time: 15m }

service:
  extensions: [health_check]
  telemetry:
    logs: { encoding: json, disable_stacktrace: true }
    metrics:
      readers: [{ pull: { exporter: { prometheus: { host: 127.0.0.1, port: 8888 } } } }]
  pipelines:
    metrics: { receivers: [prometheus/self], processors: [memory_limiter, transform/scopes], exporters: [prometheus_remote_write] }
