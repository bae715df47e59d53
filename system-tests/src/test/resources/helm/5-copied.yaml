# What a whole copy of Bitnami's values.yaml brings along, although nobody has chosen it. The lines of "configuration" have the
# forms of those in its releases.
replicaCount: 3
plugins: rabbitmq_management rabbitmq_peer_discovery_k8s
advancedConfiguration: []
configurationExistingSecret: ""
ldap: {enabled: false, servers: []}
service: {type: ClusterIP, externalTrafficPolicy: Cluster, sessionAffinity: None}
extraConfiguration: |-
  #default_vhost = {{ .Release.Namespace }}
  heartbeat = 7
configuration: |-
  ## A comment
  default_user = {{ .Values.auth.username }}
  default_pass = CHANGEME
  {{- if .Values.clustering.enabled }}
  cluster_name = {{ include "common.names.fullname" . }}
  cluster_formation.peer_discovery_backend  = rabbit_peer_discovery_k8s
  {{- $service := printf "%s-%s" "a" "b" }}
  cluster_formation.k8s.service_name = {{ $service }}
  cluster_formation.node_cleanup.interval = 10
  cluster_partition_handling = autoheal
  {{- end }}
  loopback_users.{{ .Values.auth.username }} = {{ .Values.auth.enableLoopbackUser }}
  {{ template "rabbitmq.extraConfiguration" . }}

  {{- if .Values.ldap.enabled }}
  {{- $host :=  list }}
  auth_ldap.port = {{ coalesce .Values.ldap.port $port }}
  auth_ldap.user_dn_pattern = {{ coalesce .Values.ldap.user_dn_pattern .Values.ldap.userDnPattern }}
  auth_ldap.dn_lookup_base = {{ .Values.ldap.basedn }}
  auth_ldap.dn_lookup_attribute = {{ .Values.ldap.uidField }}
  auth_ldap.dn_lookup_bind.user_dn = {{ .Values.ldap.binddn }}
  auth_ldap.dn_lookup_bind.password = {{ required "a password" .Values.ldap.bindpw }}
  auth_ldap.use_ssl = {{ not .Values.ldap.tls.startTls }}
  auth_ldap.use_starttls = {{ .Values.ldap.tls.startTls }}
  auth_ldap.ssl_options.cacertfile = {{ .Values.ldap.tls.certificatesMountPath }}/{{ .Values.ldap.tls.CAFilename }}
  auth_ldap.ssl_options.certfile = {{ .Values.ldap.tls.certificatesMountPath }}/{{ .Values.ldap.tls.certFilename }}
  auth_ldap.ssl_options.keyfile = {{ .Values.ldap.tls.certificatesMountPath }}/{{ required "a key" .Values.ldap.tls.certKeyFilename }}
  auth_ldap.ssl_options.verify = {{ .Values.ldap.tls.verify }}
  {{- range $index, $server := concat $host .Values.ldap.servers }}
  auth_ldap.servers.{{ add $index 1 }} = {{ $server }}
  {{- end }}
  auth_backends.1.authn = ldap
  {{- end }}
  ssl_options.keyfile = /opt/bitnami/rabbitmq/certs/key.pem
  vm_memory_high_watermark.{{ .Values.memoryHighWatermark.type }} = {{ .Values.memoryHighWatermark.value }}
  tcp_listen_options.linger.on      = {{ .Values.tcpListenOptions.linger.lingerOn }}
