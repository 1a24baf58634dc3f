{{/* A string in OTTL, within a Collector's configuration, where `$$` stands for `$`. */}}
{{- define "signaldb.ottlString" -}}
{{ quote . | replace "$" "$$" }}
{{- end }}

{{/* The values of `collect`: by signal, the processors of dropMetrics and logs.mask. Helm has the Collector's regular expressions, so it rejects invalid ones. */}}
{{- define "signaldb.collectorFilters" -}}
{{- with .dropMetrics }}
{{- range . }}{{ $_ := mustRegexMatch . "" }}{{ end }}
{{- $names := include "signaldb.ottlString" (printf "^(?:(?:%s))$" (join ")|(?:" .)) }}
metrics:
  filter/drop-metrics:
    error_mode: ignore
    metric_conditions: [{{ printf "IsMatch(metric.name, %s)" $names | toJson }}]
  {{- /* To the Collector, NAME_bucket, NAME_sum and NAME_count are one metric. */}}
  transform/drop-buckets:
    error_mode: ignore
    metric_statements:
      - conditions: [{{ printf `metric.type == METRIC_DATA_TYPE_HISTOGRAM and IsMatch(Concat([metric.name, "bucket"], "_"), %s)` $names | toJson }}]
        statements: ["set(datapoint.explicit_bounds, [])", "set(datapoint.bucket_counts, [datapoint.count])"]
{{- end }}
{{- with .logs.mask }}
logs:
  transform/mask-lines:
    error_mode: ignore
    log_statements:
      {{- range . }}
      {{- $_ := mustRegexMatch .pattern "" }}
      {{- $arguments := printf "%s, %s" (include "signaldb.ottlString" .pattern) (include "signaldb.ottlString" (dig "replacement" "***" .)) }}
      - {{ printf "replace_pattern(log.body, %s) where IsString(log.body)" $arguments | toJson }}
      - {{ printf `replace_all_patterns(log.body, "value", %s) where IsMap(log.body)` $arguments | toJson }}
      - {{ printf `replace_all_patterns(log.attributes, "value", %s)` $arguments | toJson }}
      {{- end }}
{{- end }}
{{- end }}
