{{/* What the pods of the nodes and the pod of the test have in common. */}}
{{- define "leveret.pod" -}}
serviceAccountName: {{ include "leveret.serviceAccount" . }}
automountServiceAccountToken: false
# The variables for a service such as leveret-admin would look like settings.
enableServiceLinks: false
{{- include "leveret.given" (list . (pick .Values "nodeSelector" "tolerations")) | nindent 0 }}
{{- with concat .Values.global.imagePullSecrets .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "map" . }}{{ .name }}{{ else }}{{ . }}{{ end }}
  {{- end }}
{{- end }}
{{- if .Values.podSecurityContext.enabled }}
securityContext: {{- omit .Values.podSecurityContext "enabled" | toYaml | nindent 2 }}
{{- end }}
{{- end }}

{{/* What all containers of the chart have in common. */}}
{{- define "leveret.container" -}}
image: {{ include "leveret.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- if .Values.containerSecurityContext.enabled }}
securityContext: {{- omit .Values.containerSecurityContext "enabled" | toYaml | nindent 2 }}
{{- end }}
{{- end }}

{{/* The end of a container's "env", and its "envFrom". The operator's variables may replace the cookie. */}}
{{- define "leveret.cookieAndExtraVariables" }}
  - name: RABBITMQ_ERLANG_COOKIE
    valueFrom:
      secretKeyRef:
        name: {{ tpl .Values.auth.existingErlangSecret . | default (include "leveret.fullname" .) }}
        key: {{ include "leveret.cookieKey" . }}
  {{- with .Values.extraEnvVars }}{{ include "leveret.render" (list $ .) | nindent 2 }}{{ end }}
{{- if or .Values.extraEnvVarsCM .Values.extraEnvVarsSecret }}
envFrom:
  {{- with .Values.extraEnvVarsCM }}
  - configMapRef: {name: {{ tpl . $ | quote }}}
  {{- end }}
  {{- with .Values.extraEnvVarsSecret }}
  - secretRef: {name: {{ tpl . $ | quote }}}
  {{- end }}
{{- end }}
{{- end }}
