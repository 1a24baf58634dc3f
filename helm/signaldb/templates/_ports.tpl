{{/* The ports of a component by name, as YAML. Names of gRPC ports begin with grpc, which proxies and meshes understand. */}}
{{- define "signaldb.ports" -}}
{{- $acceptor := dict "grpc-otlp" 4317 "http-otlp" 4318 "grpc-flight" 8815 }}
{{- $router := dict "http-tempo" 3200 "grpc-sql" 8082 }}
{{- $flowctl := dict "grpc-control" 8080 "http-catalog" 8181 }}
{{- $all := dict
  "acceptor" $acceptor
  "router" $router
  "flowctl" $flowctl
  "writer" (dict "grpc-writer" 8816)
  "querier" (dict "grpc-querier" 8817)
  "runner" (dict "grpc-runner" 8818)
  "single" (merge (dict) $acceptor $router $flowctl) }}
{{- toYaml (index $all .) }}
{{- end }}

{{/* All ports of a component's pods: those for clients, the one for metrics and health, and where nodes of the control plane reach each other. */}}
{{- define "signaldb.podPorts" -}}
{{- $ports := merge (include "signaldb.ports" . | fromYaml) (dict "http-ops" 9464) }}
{{- if eq . "flowctl" }}{{ $_ := set $ports "grpc-nodes" 8083 }}{{ end }}
{{- toYaml $ports }}
{{- end }}

{{/* { root, component, type, annotations, externalTrafficPolicy }: the Service that clients use. In single mode it leads to the single pod. */}}
{{- define "signaldb.service" -}}
{{- $target := ternary "single" .component (eq .root.Values.mode "single") }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "signaldb.fullname" .root }}-{{ .component }}
  labels: {{- include "signaldb.labels" . | nindent 4 }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .type | default "ClusterIP" }}
  {{- with .externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  selector: {{- include "signaldb.selector" (dict "root" .root "component" $target) | nindent 4 }}
  {{- if and (eq .component "flowctl") (or (eq $target "single") (le (int .root.Values.flowctl.replicas) 1)) }}
  # Services look for the control plane also while it waits for the object store. Of several pods, they need a ready one.
  publishNotReadyAddresses: true
  {{- end }}
  ports:
    {{- range $name, $port := include "signaldb.ports" .component | fromYaml }}
    - name: {{ $name }}
      port: {{ $port }}
      targetPort: {{ $name }}
      {{- /* Grafana's streaming search is gRPC on the port of the Tempo API, which also serves HTTP/1.1. */}}
      {{- if and (or (hasPrefix "grpc" $name) (eq $name "http-tempo")) (not $.root.Values.tls.enabled) }}
      appProtocol: kubernetes.io/h2c
      {{- end }}
    {{- end }}
{{- end }}

{{/* { root, component }: gives each pod a name of its own, and Prometheus its targets. */}}
{{- define "signaldb.headlessService" -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "signaldb.name" . }}-headless
  labels:
    {{- include "signaldb.labels" . | nindent 4 }}
    signaldb/metrics: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "signaldb.selector" . | nindent 4 }}
  ports:
    {{- range $name, $port := include "signaldb.podPorts" .component | fromYaml }}
    - name: {{ $name }}
      port: {{ $port }}
      targetPort: {{ $name }}
    {{- end }}
{{- end }}
