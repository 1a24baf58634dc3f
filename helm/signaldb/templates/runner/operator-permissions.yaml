{{- $runner := dict "root" . "component" (include "signaldb.runnerComponent" .) }}
{{- if and (include "signaldb.mode" .) (include "signaldb.replacesOperator" $runner) }}
{{- $name := printf "%s-%s-operator-objects" (include "signaldb.fullname" .) .Release.Namespace }}
# The runner finds out whether a Prometheus or an Alertmanager runs, and reports the objects that nothing acts on.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels: {{- include "signaldb.labels" $runner | nindent 4 }}
rules:
  - apiGroups: [monitoring.coreos.com]
    resources: [prometheuses, thanosrulers, prometheusrules, alertmanagers, alertmanagerconfigs, servicemonitors, podmonitors, probes, scrapeconfigs]
    verbs: [list]
  - { apiGroups: [""], resources: [namespaces], verbs: [list] }
  - { apiGroups: [apps], resources: [statefulsets/scale], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "signaldb.labels" $runner | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ include "signaldb.podServiceAccount" $runner }}, namespace: {{ quote .Release.Namespace }} }
{{- end }}
