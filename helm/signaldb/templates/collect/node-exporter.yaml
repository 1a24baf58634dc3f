{{- with (include "signaldb.collect" . | fromYaml).nodeExporter }}
{{- if .enabled }}
{{- $part := dict "root" $ "component" "node-exporter" "values" . }}
{{- with include "signaldb.nodeAccessRule" $ }}
{{- $_ := set $part "hasAccount" true }}
{{- /* This constraint assigns no user, and the kubelet can't tell that the image's `nobody` isn't root. */}}
{{- $_ := set $part "security" (print (include "signaldb.podSecurity" $) "\nrunAsUser: 65534\nrunAsGroup: 65534") }}
{{ include "signaldb.collectAccount" (merge (dict "rules" .) $part) }}
---
{{- end }}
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
      # It measures the network and the mounts of its own namespaces.
      hostNetwork: true
      hostPID: true
      containers:
        - name: node-exporter
          {{- include "signaldb.collectContainer" (dict "root" $ "image" .image "resources" .resources) | nindent 10 }}
          env: [{ name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }]
          args:
            - --web.listen-address=[$(POD_IP)]:{{ .port }}
            - --path.rootfs=/host
            - --path.sysfs=/host/sys
            - --path.udev.data=/host/run/udev/data
            # Each pod has mounts and an interface of its own.
            - --collector.filesystem.mount-points-exclude=^/(dev|proc|sys|run/(containerd|k3s|netns|credentials)|var/lib/(docker|containerd|containers|kubelet)/.+)($|/)
            - --collector.netdev.device-exclude=^(veth|cali|lxc|azv|eni)
            - --collector.netclass.ignored-devices=^(veth|cali|lxc|azv|eni)
            {{- range .extraArgs }}
            - {{ quote . }}
            {{- end }}
          ports: [{ name: http-metrics, containerPort: {{ .port }} }]
          {{- include "signaldb.collectProbes" (dict "port" "http-metrics" "live" "/") | nindent 10 }}
          volumeMounts:
            - { name: root, mountPath: /host, readOnly: true, mountPropagation: {{ .mountPropagation }} }
      volumes:
        - name: root
          hostPath: { path: / }
{{- end }}
{{- end }}
