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
  {{- range .Values.ldap.servers }}
  auth_ldap.servers.1 = {{ . }}
  {{- end }}
  auth_backends.1.authn = ldap
  {{- end }}
  ssl_options.keyfile = /opt/bitnami/rabbitmq/certs/key.pem
  vm_memory_high_watermark.{{ .Values.memoryHighWatermark.type }} = {{ .Values.memoryHighWatermark.value }}
  tcp_listen_options.linger.on      = {{ .Values.tcpListenOptions.linger.lingerOn }}
