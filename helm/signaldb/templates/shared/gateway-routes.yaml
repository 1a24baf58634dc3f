{{- if include "signaldb.mode" . }}
{{- if .Values.gateway.enabled }}
{{- $fullname := include "signaldb.fullname" . }}
{{- /* Kubernetes adds defaults in lists, and Argo CD would take them for changes. So lists have all of them here. */}}
{{- $parents := list }}
{{- range .Values.gateway.parentRefs }}
{{- $parents = merge (dict) . (dict "group" "gateway.networking.k8s.io" "kind" "Gateway") | append $parents }}
{{- end }}
{{- $components := list }}
{{- range $endpoint, $target := include "signaldb.endpoints" . | fromYaml }}
{{- with index $.Values.gateway.hosts $endpoint }}
{{- $components = append $components $target.component | uniq }}
{{- $isGrpcRoute := and (hasPrefix "grpc" $target.name) $.Values.gateway.grpcRoutes }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: {{ ternary "GRPCRoute" "HTTPRoute" $isGrpcRoute }}
metadata:
  name: {{ $fullname }}-{{ $endpoint | kebabcase }}
  labels: {{- include "signaldb.releaseLabels" $ | nindent 4 }}
spec:
  parentRefs: {{- toYaml $parents | nindent 4 }}
  hostnames: [{{ . | quote }}]
  rules:
    - backendRefs: [{ group: "", kind: Service, name: {{ $fullname }}-{{ $target.component }}, port: {{ $target.port }}, weight: 1 }]
      {{- if not $isGrpcRoute }}
      matches: [{ path: { type: PathPrefix, value: / } }]
      {{- with $.Values.gateway.requestTimeout }}
      timeouts: { request: {{ . }} }
      {{- end }}
      {{- end }}
{{- end }}
{{- end }}
{{- if .Values.tls.enabled }}
{{- range $component := $components }}
---
# Makes the gateway connect with TLS, and names the authority that it trusts.
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata:
  name: {{ $fullname }}-{{ $component }}
  labels: {{- include "signaldb.releaseLabels" $ | nindent 4 }}
spec:
  targetRefs: [{ group: "", kind: Service, name: {{ $fullname }}-{{ $component }} }]
  validation:
    hostname: {{ include "signaldb.serviceHost" (dict "root" $ "component" $component) }}
    caCertificateRefs: [{ group: "", kind: ConfigMap, name: {{ include "signaldb.authorityConfigMap" $ }} }]
{{- end }}
{{- end }}
{{- end }}
{{- end }}
