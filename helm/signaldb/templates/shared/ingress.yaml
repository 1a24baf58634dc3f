{{- if include "signaldb.mode" . }}
{{- if .Values.ingress.enabled }}
{{- $fullname := include "signaldb.fullname" . }}
{{- range $endpoint, $target := include "signaldb.endpoints" . | fromYaml }}
{{- with index $.Values.ingress.hosts $endpoint }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $fullname }}-{{ $endpoint | kebabcase }}
  labels: {{- include "signaldb.releaseLabels" $ | nindent 4 }}
  {{- $isGrpc := hasPrefix "grpc" $target.name }}
  {{- $protocol := printf "%s%s" (ternary "GRPC" "HTTP" $isGrpc) (ternary "S" "" $.Values.tls.enabled) }}
  {{- /* By itself, ingress-nginx refuses requests over 1 MB, and ends queries that send nothing for a minute. SignalDB has its own limits. */}}
  {{- $defaults := dict
    "nginx.ingress.kubernetes.io/backend-protocol" $protocol
    "nginx.ingress.kubernetes.io/proxy-body-size" "0"
    "nginx.ingress.kubernetes.io/proxy-connect-timeout" "5"
    "nginx.ingress.kubernetes.io/proxy-read-timeout" "3600" }}
  {{- with merge (dict) (ternary $.Values.ingress.grpcAnnotations (dict) $isGrpc) $.Values.ingress.annotations $defaults }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $.Values.ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- if $.Values.ingress.tlsSecret }}
  tls: [{ hosts: [{{ . | quote }}], secretName: {{ $.Values.ingress.tlsSecret }} }]
  {{- end }}
  rules:
    - host: {{ . | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: { name: {{ $fullname }}-{{ $target.component }}, port: { name: {{ $target.name }} } }
{{- end }}
{{- end }}
{{- end }}
{{- end }}
