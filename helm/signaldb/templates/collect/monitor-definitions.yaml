{{- /*
Defines the kinds where nothing else does. The definitions stay after an uninstall, since all objects would go with them.
Charts that find the API group also expect PrometheusRule in it.
*/}}
{{- with (include "signaldb.collect" . | fromYaml).monitors }}
{{- if and .enabled .createDefinitions }}
{{- range $kind, $endpoints := dict "ServiceMonitor" "endpoints" "PodMonitor" "podMetricsEndpoints" "PrometheusRule" "" "Probe" "" "ScrapeConfig" "" }}
{{- $name := printf "%ss.monitoring.coreos.com" (lower $kind) }}
{{- $annotations := dig "metadata" "annotations" dict (lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" $name) }}
{{- $isOwn := and
  (eq (get $annotations "meta.helm.sh/release-name") $.Release.Name)
  (eq (get $annotations "meta.helm.sh/release-namespace") $.Release.Namespace)
  (not (hasKey $annotations "operator.prometheus.io/version")) }}
{{- if or $isOwn (include "signaldb.introducesKind" (dict "root" $ "kind" $kind)) }}
{{- $schema := $.Files.Get "files/monitor-schema.yaml" | fromYaml }}
{{- if $endpoints }}{{ $_ := set $schema.spec.properties $endpoints $schema.endpoints }}
{{- else if hasKey $schema $kind }}
{{- $_ := set (unset $schema.spec "required") "properties" (merge (get $schema $kind) $schema.spec.properties $schema.endpoints.items.properties) }}
{{- if eq $kind "Probe" }}{{ $_ := set $schema.spec.properties "params" $schema.probeParams }}{{ end }}
{{- else }}{{ $_ := set $schema "spec" (pick $schema.spec "type" "x-kubernetes-preserve-unknown-fields") }}{{ end }}
{{- if eq $kind "PodMonitor" }}{{ $_ := set $schema.endpoints.items.properties "portNumber" (dict "type" "integer") }}{{ end }}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: {{ $name }}
  labels: {{- include "signaldb.releaseLabels" $ | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
spec:
  group: monitoring.coreos.com
  scope: Namespaced
  names: { kind: {{ $kind }}, plural: {{ lower $kind }}s, shortNames: [{{ get (dict "ServiceMonitor" "smon" "PodMonitor" "pmon" "Probe" "prb" "ScrapeConfig" "scfg") $kind | default "promrule" }}] }
  versions:
    - name: {{ include "signaldb.versionOfKind" $kind }}
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec: {{- toYaml $schema.spec | nindent 14 }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
