{{- $auth := .Values.auth }}
{{- if not (and $auth.existingPasswordSecret $auth.existingErlangSecret) }}
{{- $before := (lookup "v1" "Secret" .Release.Namespace (include "leveret.fullname" .)).data | default dict }}
# It outlives the release as the volumes do, because they have the user with this password.
apiVersion: v1
kind: Secret
{{ include "leveret.metadata" (dict "root" . "annotations" (dict "helm.sh/resource-policy" "keep")) }}
data:
  {{- if not $auth.existingPasswordSecret }}
  {{- $key := include "leveret.passwordKey" . }}
  {{- if not (kindIs "string" $auth.password) }}{{ fail "auth.password: must be a string. Put it in quotes" }}{{ end }}
  {{ $key }}: {{ coalesce $auth.password (get $before $key | b64dec) (randAlphaNum 24) | b64enc | quote }}
  {{- end }}
  {{- if not $auth.existingErlangSecret }}
  {{- $key := include "leveret.cookieKey" . }}
  {{ $key }}: {{ coalesce $auth.erlangCookie (get $before $key | b64dec) (randAlphaNum 40) | toString | b64enc | quote }}
  {{- end }}
{{- end }}
