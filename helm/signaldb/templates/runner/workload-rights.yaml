{{- if include "signaldb.mode" . }}
{{- $runner := dict "root" . "component" (include "signaldb.runnerComponent" .) }}
{{- if include "signaldb.startsWorkloads" $runner }}
{{- $name := printf "%s-runner" (include "signaldb.fullname" .) }}
# The runner creates a Deployment for each step with an image, finds its pods, and removes it.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: {{- include "signaldb.labels" $runner | nindent 4 }}
rules:
  - { apiGroups: [apps], resources: [deployments], verbs: [create, deletecollection] }
  - { apiGroups: [""], resources: [pods], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "signaldb.labels" $runner | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ include "signaldb.podServiceAccount" $runner }}, namespace: {{ .Release.Namespace }} }
{{- if .Values.networkPolicy.enabled }}
{{- $steps := dict "app.kubernetes.io/managed-by" "signaldb-runner" "signaldb.io/release" .Release.Name }}
---
# Only the runner and other steps reach a step.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "signaldb.fullname" . }}-steps
  labels: {{- include "signaldb.labels" $runner | nindent 4 }}
spec:
  podSelector: { matchLabels: {{ toJson $steps }} }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: { matchLabels: {{ toJson $steps }} }
        - podSelector:
            matchLabels: {{- include "signaldb.selector" $runner | nindent 14 }}
---
# Each step registers at a port of its own, which Linux chooses. SignalDB's other ports are below this range.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-for-steps
  labels: {{- include "signaldb.labels" $runner | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "signaldb.selector" $runner | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from: [{ podSelector: { matchLabels: {{ toJson $steps }} } }]
      ports: [{ port: 32768, endPort: 60999 }]
{{- end }}
{{- end }}
{{- end }}
