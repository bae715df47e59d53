{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
{{ include "leveret.metadata" (dict "root" . "name" (tpl .Values.serviceAccount.name .) "annotations" .Values.serviceAccount.annotations) }}
{{- end }}
