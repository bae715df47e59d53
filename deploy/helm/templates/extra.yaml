{{- $prefix := .Values.extraSecretsPrependReleaseName | ternary (print .Release.Name "-") "" }}
{{- range $name, $texts := .Values.extraSecrets }}
---
apiVersion: v1
kind: Secret
{{ include "leveret.metadata" (dict "root" $ "name" (print $prefix $name)) }}
stringData: {{- include "leveret.render" (list $ $texts) | nindent 2 }}
{{- end }}
{{- range .Values.extraDeploy }}
---
{{ if kindIs "string" . }}{{ tpl . $ }}{{ else }}{{ include "leveret.render" (list $ .) }}{{ end }}
{{- end }}
