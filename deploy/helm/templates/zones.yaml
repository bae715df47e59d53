{{- if and (.Values.zones).enabled .Values.zones.createRole }}
{{- /* Nodes belong to no namespace, so these objects do not either. */}}
{{- $name := printf "%s:%s:zone" .Release.Namespace (include "leveret.fullname" .) }}
{{- $metadata := omit (include "leveret.metadata" (dict "root" . "name" $name) | fromYaml).metadata "namespace" }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {{- toYaml $metadata | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {{- toYaml $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "leveret.serviceAccount" . | quote }}, namespace: {{ quote .Release.Namespace }}}
{{- end }}
