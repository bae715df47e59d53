{{/* The lines of rabbitmq.conf for the values "ldap", with the meaning that they have in Bitnami's chart. */}}
{{- define "leveret.ldap" -}}
{{- $tls := .tls | default dict }}
{{- range $name, $value := dict "enabled" .enabled "authorisationEnabled" .authorisationEnabled "tls.enabled" $tls.enabled "tls.startTls" $tls.startTls "tls.skipVerify" $tls.skipVerify }}
  {{- if not (or (kindIs "bool" $value) (kindIs "invalid" $value)) }}
    {{- fail (printf "ldap.%s: write true or false, without quotes" $name) }}
  {{- end }}
{{- end }}
{{- $servers := .servers | default list }}
{{- $port := and $tls.enabled (not $tls.startTls) | empty | ternary 389 636 }}
{{- with .uri }}
  {{- $uri := urlParse . }}
  {{- if not (and (has $uri.scheme (list "ldap" "ldaps")) $uri.hostname) }}
    {{- fail "ldap.uri: write ldap://HOST[:PORT] or ldaps://HOST[:PORT]" }}
  {{- else if and (eq $uri.scheme "ldaps") (not $tls.enabled) }}
    {{- fail "ldap.tls.enabled: ldap.uri asks for TLS, and without this value passwords would be sent in plain text" }}
  {{- end }}
  {{- $servers = prepend $servers $uri.hostname }}
  {{- $port = regexFind `:[0-9]+$` $uri.host | trimPrefix ":" | default $port }}
{{- end }}
{{- if not $servers }}
  {{- fail "ldap.servers: name a server here or in ldap.uri" }}
{{- end -}}
auth_backends.1.authn = ldap
auth_backends.1.authz = {{ empty .authorisationEnabled | ternary "internal" "ldap" }}
auth_backends.2 = internal
{{- range $index, $server := $servers }}
auth_ldap.servers.{{ add1 $index }} = {{ $server }}
{{- end }}
auth_ldap.port = {{ .port | default $port }}
{{- include "leveret.ldapLine" (list "user_dn_pattern" "userDnPattern" (coalesce .user_dn_pattern .userDnPattern)) }}
{{- include "leveret.ldapLine" (list "dn_lookup_base" "basedn" .basedn) }}
{{- include "leveret.ldapLine" (list "dn_lookup_attribute" "uidField" .uidField) }}
{{- if and .uidField (not .basedn) }}
  {{- fail "ldap.basedn: ldap.uidField needs it" }}
{{- end }}
{{- if .binddn }}
{{- include "leveret.ldapLine" (list "dn_lookup_bind.user_dn" "binddn" .binddn) }}
{{- include "leveret.ldapLine" (list "dn_lookup_bind.password" "bindpw" (required "ldap.bindpw: ldap.binddn needs it" .bindpw)) }}
{{- end }}
{{- if $tls.enabled }}
auth_ldap.{{ empty $tls.startTls | ternary "use_ssl" "use_starttls" }} = true
auth_ldap.ssl_options.verify = {{ empty $tls.skipVerify | ternary ($tls.verify | default "verify_peer") "verify_none" }}
{{- $folder := include "leveret.ldapCertificates" $tls }}
{{- with $tls.CAFilename }}
auth_ldap.ssl_options.cacertfile = {{ $folder }}/{{ . }}
{{- end }}
{{- with $tls.certFilename }}
auth_ldap.ssl_options.certfile = {{ $folder }}/{{ . }}
auth_ldap.ssl_options.keyfile = {{ $folder }}/{{ required "ldap.tls.certKeyFilename: ldap.tls.certFilename needs it" $tls.certKeyFilename }}
{{- end }}
{{- end }}
{{- end }}

{{- define "leveret.ldapCertificates" -}}
{{ .certificatesMountPath | default "/opt/bitnami/rabbitmq/ldap/certs" }}
{{- end }}

{{/* Takes a list: the key below auth_ldap, the name of the value, and the value. A number sign would begin a comment. */}}
{{- define "leveret.ldapLine" -}}
{{- with last . }}
  {{- $text := toString . }}
  {{- $isCut := and (contains "#" $text) (not (regexMatch `^'[^']*'$` $text)) }}
  {{- if or (not (kindIs "string" .)) (contains "\n" $text) (and $isCut (contains "'" $text)) }}
    {{- fail (printf "ldap.%s: write one line of text in quotes, which does not have both # and '" (index $ 1)) }}
  {{- end }}
auth_ldap.{{ first $ }} = {{ $isCut | ternary (squote $text) $text }}
{{- end }}
{{- end }}
