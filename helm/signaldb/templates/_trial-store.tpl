{{/* The object store inside the cluster: seaweedfs, minio, or nothing. It is also the name of its values. */}}
{{- define "signaldb.trialStore" -}}
{{- if (.Values.seaweedfs).enabled }}seaweedfs{{ else if .Values.minio.enabled }}minio{{ end }}
{{- end }}

{{/*
{ root, component, container, keyVariables }: an object store with the bucket `signaldb` on port 9000. `container` has its command
and probes as YAML, and `keyVariables` names the variables for the access key and the secret key.
*/}}
{{- define "signaldb.trialStoreObjects" -}}
{{- $name := include "signaldb.name" . }}
{{- $values := index .root.Values .component }}
{{- $old := (lookup "v1" "Secret" .root.Release.Namespace $name).data | default dict -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "signaldb.labels" . | nindent 4 }}
stringData:
  access-key: signaldb
  secret-key: {{ get $old "secret-key" | b64dec | default (randAlphaNum 40) | quote }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "signaldb.labels" . | nindent 4 }}
spec:
  selector: {{- include "signaldb.selector" . | nindent 4 }}
  ports: [{ name: http-s3, port: 9000, targetPort: http-s3 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "signaldb.labels" . | nindent 4 }}
spec:
  replicas: 1
  serviceName: {{ $name }}
  selector:
    matchLabels: {{- include "signaldb.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "signaldb.podLabels" . | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- with .root.Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext: {{- include "signaldb.podSecurity" .root | nindent 8 }}
      containers:
        - name: {{ .component }}
          image: {{ include "signaldb.mirroredImage" (dict "root" .root "image" $values.image) }}
          {{- .container | trim | nindent 10 }}
          securityContext: {{- include "signaldb.containerSecurity" . | nindent 12 }}
          env:
            - { name: HOME, value: /tmp }
            - name: {{ first .keyVariables }}
              valueFrom: { secretKeyRef: { name: {{ $name }}, key: access-key } }
            - name: {{ last .keyVariables }}
              valueFrom: { secretKeyRef: { name: {{ $name }}, key: secret-key } }
          ports: [{ name: http-s3, containerPort: 9000 }]
          resources: {{- toYaml $values.resources | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: {} }
        {{- if not $values.persistence.enabled }}
        - { name: data, emptyDir: {} }
        {{- end }}
  {{- if $values.persistence.enabled }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec: {{- include "signaldb.claim" (dict "persistence" $values.persistence "size" $values.persistence.size) | nindent 8 }}
  {{- end }}
---
{{ include "signaldb.networkPolicy" . }}
{{- end }}
