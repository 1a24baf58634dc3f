{{- define "signaldb.nodeCollectorRules" -}}
- { apiGroups: [""], resources: [pods{{ if or .logs.enabled (include "signaldb.receiverPorts" .) }}, namespaces{{ end }}{{ if .kubelet.enabled }}, nodes{{ end }}], verbs: [list, watch] }
{{- if .kubelet.enabled }}
- { apiGroups: [""], resources: [nodes/metrics], verbs: [get] }
{{- end }}
{{- end }}

{{- with $collect := include "signaldb.collect" . | fromYaml }}
{{- if contains "node" (include "signaldb.collectors" .) }}
{{- $part := dict "root" $ "component" "node-collector" "values" .nodeCollector "hasToken" true "rules" (include "signaldb.nodeCollectorRules" .) }}
{{- $_ := set $part "config" (include "signaldb.collectorConfig" $part) }}
{{- if .logs.enabled }}
{{- /* Only root may read the log files. It needs no capability for that, but a type that SELinux allows. */}}
{{- $_ := set $part "rules" (print $part.rules (include "signaldb.nodeAccessRule" $)) }}
{{- $_ := set $part "security" "runAsUser: 0\nrunAsGroup: 0\nseLinuxOptions: { type: spc_t }\nseccompProfile: { type: RuntimeDefault }" }}
{{- end }}
{{- $rule := dict "ports" list }}
{{- with $.Values.networkPolicy.clients }}{{ $_ := set $rule "from" . }}{{ end }}
{{- range $receiver, $ports := include "signaldb.receiverPorts" . | fromYaml }}
{{- $_ := set $part "ports" (concat ($part.ports | default list) $ports) }}
{{- range $ports }}{{ $_ := set $rule "ports" (append $rule.ports (pick . "port" "protocol")) }}{{ end }}
{{- $_ := set $part "ingress" (list $rule) }}
{{- $values := get $collect $receiver }}
apiVersion: v1
kind: Service
metadata: {{- include "signaldb.collectMetadata" (dict "root" $ "component" $receiver) | nindent 2 }}
  {{- with ($values.service).annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  {{- with omit ($values.service | default dict) "annotations" }}{{ toYaml . | nindent 2 }}{{ end }}
  selector: {{- include "signaldb.collectSelector" $part | nindent 4 }}
  # A Collector knows only the pods of its own node.
  internalTrafficPolicy: Local
  ports:
    {{- range $ports }}
    - {{ merge (dict "targetPort" .name) . | toJson }}
    {{- end }}
---
{{- end }}
{{ include "signaldb.collectorObjects" $part }}
---
{{ include "signaldb.nodePriority" $part }}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {{- include "signaldb.collectMetadata" $part | nindent 2 }}
spec:
  selector:
    matchLabels: {{- include "signaldb.collectSelector" $part | nindent 6 }}
  updateStrategy: { rollingUpdate: { maxUnavailable: 25% } }
  template:
    {{- include "signaldb.collectPod" $part | nindent 4 }}
      containers:
        {{- include "signaldb.collectorContainer" $part | nindent 8 }}
            {{- if .logs.enabled }}
            - { name: logs, mountPath: /var/log/pods, readOnly: true }
            {{- with .logs.dockerDirectory }}
            - { name: docker-logs, mountPath: {{ . }}, readOnly: true }
            {{- end }}
            {{- end }}
            - { name: state, mountPath: /var/lib/collector }
      volumes:
        {{- include "signaldb.collectorVolumes" $part | nindent 8 }}
        {{- if .logs.enabled }}
        - name: logs
          hostPath: { path: /var/log/pods }
        {{- with .logs.dockerDirectory }}
        # With Docker as the runtime, the files above are links to these.
        - name: docker-logs
          hostPath: { path: {{ . }} }
        {{- end }}
        {{- end }}
        - name: state
          {{- if and .logs.enabled .logs.stateDirectory }}
          # The queue and the read positions outlast the pod.
          hostPath: { path: {{ .logs.stateDirectory }}/{{ $.Release.Namespace }}_{{ $.Release.Name }}, type: DirectoryOrCreate }
          {{- else }}
          emptyDir: {}
          {{- end }}
{{- end }}
{{- end }}
