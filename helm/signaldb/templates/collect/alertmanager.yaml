{{- with (include "signaldb.collect" . | fromYaml).alertmanager }}
{{- if .enabled }}
{{- $part := dict "root" $ "component" "alertmanager" "values" . }}
{{- $name := include "signaldb.name" $part }}
{{- $isReplicated := gt (int .replicas) 1 }}
{{- if not .existingSecret }}
{{- $config := .config | default (dict "route" (dict "receiver" "nobody") "receivers" (list (dict "name" "nobody"))) }}
{{- /* Text stays as it was written, if a line can be added to it. The user's templates come last, and so win. */}}
{{- $parsed := kindIs "string" $config | ternary $config (toYaml $config) | fromYaml }}
{{- with $parsed.Error }}{{ fail (printf "collect.alertmanager.config isn't valid YAML: %s" .) }}{{ end }}
{{- if and (kindIs "string" $config) (regexMatch "(?m)^route:" $config) (not (hasKey $parsed "templates")) }}
{{- $config = print $config "\ntemplates: [notifications.tmpl]\n" }}
{{- else }}
{{- $config = set $parsed "templates" (prepend ($parsed.templates | default list) "notifications.tmpl") | toYaml }}
{{- end }}
{{- $templates := $.Files.Get "files/notifications.tmpl" }}
{{- $_ := set $part "config" (print $config $templates) }}
apiVersion: v1
kind: Secret
metadata: {{- include "signaldb.collectMetadata" $part | nindent 2 }}
stringData:
  alertmanager.yaml: {{ toJson $config }}
  notifications.tmpl: {{ toJson $templates }}
{{- end }}
---
{{- /* Alertmanager has no accounts, so only SignalDB, its peers, the Collector that scrapes it and the named clients may reach it. */}}
{{- $signaldb := dict "app.kubernetes.io/name" "signaldb" "app.kubernetes.io/instance" $.Release.Name }}
{{- $peers := print (list (dict "podSelector" (dict "matchLabels" $signaldb)) | toYaml) (include "signaldb.collectPeers" (dict "root" $ "components" (list "cluster-collector" "alertmanager"))) }}
{{- with $.Values.networkPolicy.alertmanagerClients }}{{ $_ := set $part "ingress" (list (dict "from" . "ports" (list (dict "port" 9093)))) }}{{ end }}
{{ include "signaldb.collectNetworkPolicy" (merge (dict "peers" $peers) $part) }}
---
apiVersion: v1
kind: Service
metadata: {{- include "signaldb.collectMetadata" $part | nindent 2 }}
spec:
  selector: {{- include "signaldb.collectSelector" $part | nindent 4 }}
  ports: [{ name: http-alerts, port: 9093, targetPort: http-alerts }]
{{- if $isReplicated }}
{{- if $.Values.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "signaldb.collectMetadata" $part | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "signaldb.collectSelector" $part | nindent 6 }}
{{- end }}
{{- /* Each pod has to get all alerts, and to find the others before it is ready. */}}
{{- range until (int .replicas) }}
---
apiVersion: v1
kind: Service
metadata: {{- include "signaldb.collectMetadata" (dict "root" $ "component" (print "alertmanager-" .)) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { statefulset.kubernetes.io/pod-name: {{ $name }}-{{ . }} }
  ports: [{ name: http-alerts, port: 9093, targetPort: http-alerts }]
{{- end }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "signaldb.collectMetadata" $part | nindent 2 }}
spec:
  replicas: {{ .replicas }}
  serviceName: {{ $name }}
  # In the default order, a pod with an invalid configuration would never be replaced.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "signaldb.collectSelector" $part | nindent 6 }}
  template:
    {{- include "signaldb.collectPod" $part | nindent 4 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "signaldb.collectSelector" $part | nindent 14 }}
      containers:
        - name: alertmanager
          {{- include "signaldb.collectContainer" (dict "root" $ "image" .image "resources" .resources) | nindent 10 }}
          env: [{ name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }]
          args:
            - --config.file=/etc/alertmanager/config/alertmanager.yaml
            - --storage.path=/alertmanager
            {{- if $isReplicated }}
            - --cluster.listen-address=[$(POD_IP)]:9094
            {{- range include "signaldb.alertmanagerAddresses" $ | fromYamlArray }}
            - --cluster.peer={{ replace ":9093" ":9094" . }}
            {{- end }}
            {{- else }}
            - --cluster.listen-address=
            {{- end }}
            {{- range .extraArgs }}
            - {{ quote . }}
            {{- end }}
          ports: [{ name: http-alerts, containerPort: 9093 }]
          {{- include "signaldb.collectProbes" (dict "port" "http-alerts" "live" "/-/healthy" "ready" "/-/ready") | nindent 10 }}
          volumeMounts:
            - { name: config, mountPath: /etc/alertmanager/config, readOnly: true }
            - { name: data, mountPath: /alertmanager }
            {{- range $i, $secret := .secrets }}
            - { name: secret-{{ $i }}, mountPath: /etc/alertmanager/secrets/{{ $secret }}, readOnly: true }
            {{- end }}
      volumes:
        - name: config
          secret: { secretName: {{ .existingSecret | default $name | quote }}, defaultMode: 0440 }
        {{- range $i, $secret := .secrets }}
        - name: secret-{{ $i }}
          secret: { secretName: {{ quote $secret }}, defaultMode: 0440 }
        {{- end }}
        {{- if not .persistence.enabled }}
        - name: data
          emptyDir: {}
        {{- end }}
  {{- if .persistence.enabled }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec: {{- include "signaldb.claim" (dict "persistence" .persistence "size" .persistence.size) | nindent 8 }}
  {{- end }}
{{- end }}
{{- end }}
