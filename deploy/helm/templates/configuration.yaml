# A secret, because lines of configuration often have passwords.
apiVersion: v1
kind: Secret
{{ include "leveret.metadata" (dict "root" . "suffix" "-config") }}
stringData:
  rabbitmq.conf: |
    cluster_name = {{ .Values.clustering.name | default (include "leveret.fullname" .) }}
    cluster_formation.peer_discovery_backend = k8s
    cluster_formation.k8s.hostname_suffix = .{{ include "leveret.domain" . }}
    cluster_formation.target_cluster_size_hint = {{ max 1 .Values.replicaCount }}
    queue_master_locator = min-masters
    listeners.tcp.default = {{ .Values.containerPorts.amqp }}
    management.tcp.port = {{ .Values.containerPorts.manager }}
    {{- if or .Values.auth.enableLoopbackUser (eq .Values.auth.username "guest") }}
    loopback_users.{{ .Values.auth.username }} = {{ .Values.auth.enableLoopbackUser }}
    {{- end }}
    {{- if .Values.metrics.enabled }}
    prometheus.tcp.port = {{ .Values.containerPorts.metrics }}
    {{- end }}
    {{- if .Values.auth.tls.enabled }}
    listeners.ssl.default = {{ .Values.containerPorts.amqpTls }}
    ssl_options.certfile = /etc/leveret-tls/tls.crt
    ssl_options.keyfile = /etc/leveret-tls/tls.key
    ssl_options.cacertfile = /etc/leveret-tls/{{ .Values.auth.tls.existingSecretFullChain | ternary "tls.crt" "ca.crt" }}
    ssl_options.verify = {{ .Values.auth.tls.sslOptionsVerify }}
    ssl_options.fail_if_no_peer_cert = {{ .Values.auth.tls.failIfNoPeerCert }}
    {{- end }}
    {{- if (.Values.ldap).enabled }}
    {{- include "leveret.ldap" .Values.ldap | nindent 4 }}
    {{- end }}
    {{- $ports := include "leveret.ports" . | fromYaml }}
    {{- if $ports.stomp }}
    stomp.listeners.tcp.1 = {{ .Values.containerPorts.stomp }}
    {{- end }}
    {{- if $ports.stompTls }}
    stomp.listeners.ssl.1 = {{ .Values.containerPorts.stompTls }}
    {{- end }}
    {{- if $ports.webStomp }}
    web_stomp.tcp.port = {{ .Values.containerPorts.webStomp }}
    {{- end }}
    {{- if $ports.webStompTls }}
    web_stomp.ssl.port = {{ .Values.containerPorts.webStompTls }}
    web_stomp.ssl.certfile = /etc/leveret-tls/tls.crt
    web_stomp.ssl.keyfile = /etc/leveret-tls/tls.key
    web_stomp.ssl.cacertfile = /etc/leveret-tls/{{ .Values.auth.tls.existingSecretFullChain | ternary "tls.crt" "ca.crt" }}
    web_stomp.ssl.verify = {{ .Values.auth.tls.sslOptionsVerify }}
    web_stomp.ssl.fail_if_no_peer_cert = {{ .Values.auth.tls.failIfNoPeerCert }}
    {{- end }}
    {{- if $ports.mqtt }}
    mqtt.listeners.tcp.1 = {{ .Values.containerPorts.mqtt }}
    {{- end }}
    {{- if $ports.mqttTls }}
    mqtt.listeners.ssl.1 = {{ .Values.containerPorts.mqttTls }}
    {{- end }}
    {{- if $ports.webMqtt }}
    web_mqtt.tcp.port = {{ .Values.containerPorts.webMqtt }}
    {{- end }}
    {{- if $ports.webMqttTls }}
    web_mqtt.ssl.port = {{ .Values.containerPorts.webMqttTls }}
    web_mqtt.ssl.certfile = /etc/leveret-tls/tls.crt
    web_mqtt.ssl.keyfile = /etc/leveret-tls/tls.key
    web_mqtt.ssl.cacertfile = /etc/leveret-tls/{{ .Values.auth.tls.existingSecretFullChain | ternary "tls.crt" "ca.crt" }}
    web_mqtt.ssl.verify = {{ .Values.auth.tls.sslOptionsVerify }}
    web_mqtt.ssl.fail_if_no_peer_cert = {{ .Values.auth.tls.failIfNoPeerCert }}
    {{- end }}
    {{- if .Values.loadDefinition.enabled }}
    load_definitions = {{ .Values.loadDefinition.file }}
    {{- end }}
    {{- if (.Values.mirroring).enabled }}
    load_definitions = /etc/rabbitmq/mirroring.json
    {{- end }}
    {{- if (.Values.zones).enabled }}
    include /etc/leveret-zone/zone.conf
    {{- end }}
    {{- with .Values.memoryHighWatermark }}
    {{- if .enabled }}
    {{- /* JSON writes a large number without an exponent. Mi of Kubernetes is MiB. */}}
    vm_memory_high_watermark.{{ .type }} = {{ regexReplaceAll "i$" (toJson .value | trimAll "\"") "iB" }}
    {{- end }}
    {{- end }}
  extra.conf: {{ tpl .Values.extraConfiguration . | quote }}
  advanced.config: {{ tpl (.Values.advancedConfiguration | default "") . | default "[]." | quote }}
  {{- /* The key is always there, because pods of the former revision may restart during a rollout. */}}
  {{- $policies := list }}
  {{- if (.Values.mirroring).enabled }}
  {{- $policy := pick .Values.mirroring "vhost" "pattern" "priority" "definition" }}
  {{- $policies = merge $policy (dict "name" "helm-mirroring" "apply-to" "queues") | list }}
  {{- end }}
  mirroring.json: {{ dict "policies" $policies | toJson | quote }}
