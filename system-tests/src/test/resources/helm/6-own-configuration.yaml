configuration: |-
  {{- if .Values.ldap.enabled }}
  auth_backends.2 = ldap
  auth_ldap.other_bind.user_dn = {{ .Values.ldap.binddn }}
  auth_ldap.dn_lookup_base = {{ .Values.ldap.basedn }},o=own
  {{- end }}
  auth_backends.1 = http
  default_pass = tea
