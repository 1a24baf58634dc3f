{{- if include "signaldb.mode" . }}
{{- $test := dict "root" . "component" "test" "image" "signaldb" }}
{{- $scheme := ternary "https" "http" .Values.tls.enabled }}
{{- $acceptor := include "signaldb.serviceHost" (dict "root" . "component" "acceptor") }}
{{- $router := include "signaldb.serviceHost" (dict "root" . "component" "router") }}
# Writes a trace and reads it back by id, by search and by SQL: signaldb check.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "signaldb.fullname" . }}-round-trip
  labels: {{- include "signaldb.podLabels" $test | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- /* It runs on the same nodes as the pod that it asks. */}}
  {{- $asked := index .Values (ternary "single" "router" (eq .Values.mode "single")) }}
  {{- range $name := list "nodeSelector" "tolerations" }}
  {{- with index $asked $name }}
  {{ $name }}: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  securityContext: {{- include "signaldb.podSecurity" . | nindent 4 }}
  containers:
    - name: check
      image: {{ include "signaldb.image" $test }}
      imagePullPolicy: {{ include "signaldb.pullPolicy" $test }}
      args:
        - check
        - --otlp-url={{ $scheme }}://{{ $acceptor }}:4318
        - --tempo-url={{ $scheme }}://{{ $router }}:3200
        - --flight-url={{ ternary "grpc+tls" "grpc" .Values.tls.enabled }}://{{ $router }}:8082
      securityContext: {{- include "signaldb.containerSecurity" . | nindent 8 }}
      resources: { requests: { cpu: 50m, memory: 128Mi }, limits: { memory: 512Mi } }
      env:
        - { name: SIGNALDB_DATA_DIR, value: /tmp/data }
        {{- if .Values.auth.enabled }}
        - name: SIGNALDB_TOKEN
          valueFrom: { secretKeyRef: { name: {{ include "signaldb.authSecret" . }}, key: token } }
        {{- end }}
        {{- if .Values.tls.enabled }}
        - { name: NODE_EXTRA_CA_CERTS, value: /etc/signaldb/tls/ca.crt }
        {{- end }}
      volumeMounts:
        - { name: tmp, mountPath: /tmp }
        {{- if .Values.tls.enabled }}
        - { name: tls, mountPath: /etc/signaldb/tls, readOnly: true }
        {{- end }}
  volumes:
    - { name: tmp, emptyDir: {} }
    {{- if .Values.tls.enabled }}
    - name: tls
      secret: { secretName: {{ include "signaldb.tlsSecret" . }}, items: [{ key: ca.crt, path: ca.crt }], defaultMode: 0440 }
    {{- end }}
{{- end }}
