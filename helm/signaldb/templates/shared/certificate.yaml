{{- if include "signaldb.mode" . }}
{{- if and .Values.tls.enabled (not .Values.tls.existingSecret) }}
{{- $name := include "signaldb.tlsSecret" . }}
{{- if .Values.tls.certManager.enabled }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  labels: {{- include "signaldb.releaseLabels" . | nindent 4 }}
spec:
  secretName: {{ $name }}
  issuerRef: {{- toYaml .Values.tls.certManager.issuerRef | nindent 4 }}
  dnsNames: {{- include "signaldb.certificateNames" . | nindent 4 }}
  usages: [server auth, client auth]
{{- else }}
{{- $data := include "signaldb.generatedCertificate" . | fromYaml }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "signaldb.releaseLabels" . | nindent 4 }}
type: kubernetes.io/tls
data: {{- toYaml $data | nindent 2 }}
{{- if and .Values.gateway.enabled (not .Values.gateway.authorityConfigMap) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "signaldb.authorityConfigMap" . }}
  labels: {{- include "signaldb.releaseLabels" . | nindent 4 }}
data:
  ca.crt: {{ index $data "ca.crt" | b64dec | quote }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
