{{/* The rule files of `collect.rules` by name, as JSON. */}}
{{- define "signaldb.collectRules" -}}
{{- $collect := include "signaldb.collect" . | fromYaml }}
{{- $alerts := .Files.Get "files/cluster-rules.yaml" }}
{{- /* The alert about a part that was turned off has to end. */}}
{{- range $part, $job := dict "kubeStateMetrics" "kube-state-metrics" "nodeExporter" "node-exporter" "kubelet" "kubelet" }}
{{- if not (get $collect $part).enabled }}
{{- $alerts = regexReplaceAll `alertname="ClusterMetricsMissing"|job=~"kube-state-metrics[^"]*"` $alerts (printf `${0}, job!=%q` $job) }}
{{- end }}
{{- end }}
{{- $files := dict
  "kubernetes-alerts.yaml" (fromYaml $alerts)
  "kubernetes-series.yaml" (.Files.Get "files/recording-rules.yaml" | fromYaml)
  "signaldb-watchdog.yaml" (include "signaldb.watchdogRules" . | fromYaml)
  "signaldb-alerts.yaml" (dict "groups" (list (dict "name" "signaldb" "rules" (.Files.Get "files/alerts.yaml" | fromYamlArray)))) }}
{{- /* This one also fires when a busy hour ends. */}}
{{- $disabled := append ($collect.rules.disabled | default list) "SignalDBThroughputDegradation" }}
{{- if not $collect.kubelet.enabled }}{{ $disabled = append $disabled "NodeMetricsMissing" }}{{ end }}
{{- $unknown := $disabled }}
{{- range $file := $files }}
{{- $groups := list }}
{{- range $group := $file.groups }}
{{- $rules := list }}
{{- range $group.rules }}
{{- $name := .alert | default .record }}
{{- $unknown = without $unknown $name }}
{{- if not (has $name $disabled) }}{{ $rules = append $rules . }}{{ end }}
{{- end }}
{{- with $rules }}{{ $groups = append $groups (set $group "rules" .) }}{{ end }}
{{- end }}
{{- $_ := set $file "groups" $groups }}
{{- end }}
{{- with $unknown }}
{{- fail (printf "collect.rules.disabled names %s, but the chart has no such rule: docs/operations/alerts.md lists the alerts" (join ", " .)) }}
{{- end }}
{{- if not $collect.rules.recording }}{{ $_ := unset $files "kubernetes-series.yaml" }}{{ end }}
{{- toJson $files }}
{{- end }}
