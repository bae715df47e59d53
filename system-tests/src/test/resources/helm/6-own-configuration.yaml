configuration: |-
  {{- if .Values.ldap.enabled }}
  auth_backends.2 = ldap
  {{- end }}
  auth_backends.1 = http
  default_pass = tea
