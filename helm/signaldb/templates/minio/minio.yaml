{{- define "signaldb.minioContainer" -}}
# A folder of the server's is a bucket.
command: [/bin/sh, -c, "mkdir -p /data/signaldb && MINIO_BROWSER=off exec minio server /data --address :9000"]
readinessProbe: { httpGet: { path: /minio/health/ready, port: http-s3 }, periodSeconds: 3 }
livenessProbe: { httpGet: { path: /minio/health/live, port: http-s3 }, periodSeconds: 10, failureThreshold: 6 }
{{- end }}
{{- if and (include "signaldb.mode" .) (eq (include "signaldb.trialStore" .) "minio") }}
{{ include "signaldb.trialStoreObjects" (dict
  "root" .
  "component" "minio"
  "container" (include "signaldb.minioContainer" .)
  "keyVariables" (list "MINIO_ROOT_USER" "MINIO_ROOT_PASSWORD")) }}
{{- end }}
