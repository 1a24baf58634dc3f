{{- if (.Values.prometheusService).enabled }}
{{- $values := .Values.prometheusService }}
{{- $router := dict "root" . "component" (eq .Values.mode "single" | ternary "single" "router") }}
{{- $name := $values.name | default (printf "%s-prometheus" (include "signaldb.fullname" .)) }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  {{- /* Headlamp finds the Service by this label. */}}
  labels: {{- merge (dict) ($values.labels | default dict) (dict "headlamp-prometheus" "true") (include "signaldb.labels" $router | fromYaml) | toYaml | nindent 4 }}
spec:
  selector: {{- include "signaldb.selector" $router | nindent 4 }}
  ports: [{ name: http-web, port: {{ $values.port | default 9090 }}, targetPort: http-prometheus }]
{{- if and $values.aliasNamespace (ne $values.aliasNamespace .Release.Namespace) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ quote $values.aliasNamespace }}
  labels: {{- include "signaldb.labels" $router | nindent 4 }}
spec:
  type: ExternalName
  externalName: {{ $name }}.{{ .Release.Namespace }}.svc.cluster.local
{{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "signaldb.fullname" . }}-prometheus
  labels: {{- include "signaldb.labels" $router | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "signaldb.selector" $router | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: http-prometheus }]
      from:
        # The API server's proxy connects from its own addresses, or through these agents.
        {{- range list "k8s-app" "app" }}
        - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } }
          podSelector: { matchLabels: { {{ . }}: konnectivity-agent } }
        {{- end }}
        {{- range (lookup "discovery.k8s.io/v1" "EndpointSlice" "default" "kubernetes").endpoints }}
        {{- range .addresses }}
        - ipBlock: { cidr: "{{ . }}/{{ contains ":" . | ternary 128 32 }}" }
        {{- end }}
        {{- end }}
        {{- range $values.clients }}
        - {{ toJson . }}
        {{- end }}
{{- end }}
{{- end }}
