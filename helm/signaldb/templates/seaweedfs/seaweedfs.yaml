{{- define "signaldb.seaweedfsContainer" -}}
# Only the S3 interface asks for keys, so the other parts listen inside the pod alone.
command:
  - weed
  - -logtostderr=true
  - server
  - -dir=/data
  - -ip=127.0.0.1
  - -ip.bind=127.0.0.1
  - -master.peers=none
  - -master.volumeSizeLimitMB=128
  - -volume.max=0
  - -volume.preStopSeconds=0
  - -s3
  - "-s3.ip.bind=::"
  - -s3.port=9000
  - -s3.port.iceberg=0
workingDir: /data
# The pod gets ready after this has created the bucket. In its first 15 seconds, SeaweedFS makes no volume for a new bucket.
lifecycle:
  postStart:
    exec:
      command:
        - /bin/sh
        - -c
        - |
          ask() { echo "$1" | weed shell -master=127.0.0.1:9333 2>/dev/null; }
          pause=0
          until ask s3.bucket.list | grep -q 'signaldb.*size'; do
            ask 's3.bucket.create -name signaldb' || sleep 1
            pause=15
          done
          sleep $pause
readinessProbe: { httpGet: { path: /healthz, port: http-s3 }, periodSeconds: 3, timeoutSeconds: 3 }
livenessProbe: { httpGet: { path: /healthz, port: http-s3 }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 12 }
{{- end }}
{{- if and (include "signaldb.mode" .) (eq (include "signaldb.trialStore" .) "seaweedfs") }}
{{ include "signaldb.trialStoreObjects" (dict
  "root" .
  "component" "seaweedfs"
  "container" (include "signaldb.seaweedfsContainer" .)
  "keyVariables" (list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY")) }}
{{- end }}
