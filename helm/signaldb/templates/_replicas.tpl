{{/*
{ root, component, kind }: the number of pods for a workload's manifest, or nothing if it is left to an autoscaler.

Helm stores each manifest, and a rollback applies it again. So the manifest of a workload with an autoscaler has no number,
and the annotation signaldb/replicas says so. But if a number disappears from a manifest, Kubernetes sets it to one. Therefore a
workload that has had a number keeps the one that it has now, until leaving it out is harmless:
  - the workload has one pod, or
  - its only earlier manifest is that of the installation with the autoscaler, or
  - Helm applies it on the server, and another program has set the number since.
*/}}
{{- define "signaldb.replicas" -}}
{{- $values := index .root.Values .component }}
{{- if not (dig "autoscaling" "enabled" false $values) }}{{ $values.replicas | default 1 }}
{{- else }}
{{- $now := lookup "apps/v1" .kind .root.Release.Namespace (include "signaldb.name" .) }}
{{- $autoscaler := lookup "autoscaling/v2" "HorizontalPodAutoscaler" .root.Release.Namespace (include "signaldb.name" .) }}
{{- if $now }}
{{- $isApplied := false }}
{{- $isSetByOthers := false }}
{{- range dig "metadata" "managedFields" list $now }}
{{- $fields := dig "fieldsV1" "f:spec" dict . }}
{{- if hasKey $fields "f:selector" }}{{ $isApplied = or $isApplied (eq .operation "Apply") }}
{{- else if hasKey $fields "f:replicas" }}{{ $isSetByOthers = true }}{{ end }}
{{- end }}
{{- if not (or
  (eq (dig "metadata" "annotations" "signaldb/replicas" "" $now) "autoscaler")
  (eq (int $now.spec.replicas) 1)
  (and $autoscaler (eq .root.Release.Revision 2))
  (and $isApplied $isSetByOthers (not (hasPrefix "v3" .root.Capabilities.HelmVersion.Version)))) }}
{{- $now.spec.replicas }}
{{- end }}
{{- else if $autoscaler }}
{{- /* The workload was deleted without its pods, to change its volumes. */}}
{{- max $values.autoscaling.minReplicas (dig "status" "currentReplicas" 0 $autoscaler) }}
{{- end }}
{{- end }}
{{- end }}

{{/*
Other services have to find a new pod before the next one stops. With TLS they look up its name, and DNS servers keep
its former address for 30 seconds.
*/}}
{{- define "signaldb.rolloutPauseSeconds" -}}
{{- kindIs "invalid" .Values.rolloutPauseSeconds | ternary (ternary 30 5 .Values.tls.enabled) .Values.rolloutPauseSeconds }}
{{- end }}

{{/* { root, component, kind }: the beginning of a workload, up to the first fields of its `spec`. */}}
{{- define "signaldb.workloadHead" -}}
{{- $replicas := include "signaldb.replicas" . -}}
apiVersion: apps/v1
kind: {{ .kind }}
metadata:
  name: {{ include "signaldb.name" . }}
  labels: {{- include "signaldb.labels" . | nindent 4 }}
  {{- if not $replicas }}
  annotations: { signaldb/replicas: autoscaler }
  {{- end }}
spec:
  {{- with $replicas }}
  replicas: {{ . }}
  {{- end }}
  {{- if eq .component "acceptor" }}
  minReadySeconds: {{ include "signaldb.rolloutPauseSeconds" .root }}
  {{- end }}
  selector:
    matchLabels: {{- include "signaldb.selector" . | nindent 6 }}
{{- end }}
