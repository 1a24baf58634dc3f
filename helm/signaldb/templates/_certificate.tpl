{{/* The DNS names of the certificate, as YAML. */}}
{{- define "signaldb.certificateNames" -}}
{{- $names := list "localhost" }}
{{- range $component := concat (list "acceptor" "router" "flowctl") (splitList " " (include "signaldb.components" .)) | uniq }}
{{- $service := include "signaldb.name" (dict "root" $ "component" $component) }}
{{- $names = concat $names (list $service (printf "%s.%s" $service $.Release.Namespace) (printf "%s.%s.svc" $service $.Release.Namespace) (printf "%s.%s.svc.cluster.local" $service $.Release.Namespace) (printf "*.%s-headless.%s.svc" $service $.Release.Namespace)) }}
{{- end }}
{{- concat $names .Values.tls.extraNames | toYaml }}
{{- end }}

{{/* The data of the chart's own TLS Secret, as YAML. It is kept in `Release`, so that all templates of a render get the same. */}}
{{- define "signaldb.generatedCertificate" -}}
{{- $name := include "signaldb.tlsSecret" . }}
{{- $data := get .Release $name | default (lookup "v1" "Secret" .Release.Namespace $name).data }}
{{- if not $data }}
{{- /* A certificate with the same name as its authority would pass for one that signed itself. */}}
{{- $authority := genCA (printf "%s authority" (include "signaldb.fullname" .)) 3650 }}
{{- $certificate := genSignedCert (include "signaldb.fullname" .) (list "127.0.0.1") (include "signaldb.certificateNames" . | fromYamlArray) 3650 $authority }}
{{- $data = dict "tls.crt" ($certificate.Cert | b64enc) "tls.key" ($certificate.Key | b64enc) "ca.crt" ($authority.Cert | b64enc) }}
{{- end }}
{{- $_ := set .Release $name $data }}
{{- toYaml $data }}
{{- end }}
