{{- define "leveret.name" -}}
{{ .Values.nameOverride | default .Chart.Name }}
{{- end }}

{{/* Kubernetes appends 11 characters to the name of a StatefulSet for a label, which may have 63. */}}
{{- define "leveret.fullname" -}}
{{- $name := include "leveret.name" . }}
{{- $usual := contains $name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $name) }}
{{- .Values.fullnameOverride | default $usual | trunc 52 | trimSuffix "-" }}
{{- end }}

{{/* Values that were written for Bitnami's chart call these. */}}
{{- define "common.names.name" }}{{ include "leveret.name" . }}{{ end }}
{{- define "common.names.fullname" }}{{ include "leveret.fullname" . }}{{ end }}
{{- define "common.names.namespace" }}{{ .Release.Namespace }}{{ end }}

{{/* What follows the name of a pod in the DNS. */}}
{{- define "leveret.domain" -}}
{{ include "leveret.fullname" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "leveret.selector" -}}
app.kubernetes.io/name: {{ include "leveret.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/*
A value as YAML, with the templates in its texts filled in. Each text is filled in by itself, because YAML would fold and quote
the templates. Takes a list: the root, and the value.
*/}}
{{- define "leveret.render" -}}
{{- $holder := dict "value" (last . | deepCopy) }}
{{- include "leveret.fill" (list (first .) $holder) }}
{{- toYaml $holder.value }}
{{- end }}

{{/* Changes a map in place. Takes a list: the root, and the map. */}}
{{- define "leveret.fill" -}}
{{- $root := first . }}
{{- $map := last . }}
{{- range $key, $value := $map }}
  {{- if kindIs "map" $value }}
    {{- include "leveret.fill" (list $root $value) }}
  {{- else if kindIs "slice" $value }}
    {{- $filled := list }}
    {{- range $value }}
      {{- $holder := dict "value" . }}
      {{- include "leveret.fill" (list $root $holder) }}
      {{- $filled = append $filled $holder.value }}
    {{- end }}
    {{- $_ := set $map $key $filled }}
  {{- else if contains "{{" (toString $value) }}
    {{- $_ := set $map $key (tpl $value $root) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The entries of a map that are not empty, rendered. Takes a list: the root, and the map. */}}
{{- define "leveret.given" -}}
{{- $given := dict }}
{{- range $key, $value := last . }}{{ if $value }}{{ $_ := set $given $key $value }}{{ end }}{{ end }}
{{- if $given }}{{ include "leveret.render" (list (first .) $given) }}{{ end }}
{{- end }}

{{/* The metadata of an object. Takes a map: root, and optionally name or suffix, namespace, labels, annotations. */}}
{{- define "leveret.metadata" -}}
{{- $root := .root }}
{{- $own := dict "app.kubernetes.io/managed-by" $root.Release.Service "app.kubernetes.io/version" $root.Chart.AppVersion }}
{{- $labels := merge (include "leveret.selector" $root | fromYaml) $own (.labels | default dict) $root.Values.commonLabels }}
{{- $annotations := merge dict (.annotations | default dict) $root.Values.commonAnnotations -}}
metadata:
  name: {{ .name | default (print (include "leveret.fullname" $root) (.suffix | default "")) | quote }}
  namespace: {{ .namespace | default $root.Release.Namespace | quote }}
  {{- include "leveret.given" (list $root (dict "labels" $labels "annotations" $annotations)) | nindent 2 }}
{{- end }}

{{- define "leveret.isImageOfRabbitMq" -}}
{{ if eq (base .Values.image.repository) "rabbitmq" }}true{{ end }}
{{- end }}

{{- define "leveret.image" -}}
{{- $image := include "leveret.isImageOfRabbitMq" . | empty | ternary .Values.image (dict "repository" "leveret") }}
{{- with .Values.global.imageRegistry | default $image.registry }}{{ . }}/{{ end }}
{{- $image.repository }}
{{- with $image.digest }}@{{ . }}{{ else }}:{{ $image.tag | default .Chart.AppVersion }}{{ end }}
{{- end }}

{{- define "leveret.passwordSecret" -}}
{{ tpl .Values.auth.existingPasswordSecret . | default (include "leveret.fullname" .) }}
{{- end }}

{{- define "leveret.passwordKey" -}}
{{ .Values.auth.existingSecretPasswordKey | default "rabbitmq-password" }}
{{- end }}

{{- define "leveret.cookieKey" -}}
{{ .Values.auth.existingSecretErlangKey | default "rabbitmq-erlang-cookie" }}
{{- end }}

{{/* The ports of a pod that are not between nodes: their keys in the values, and their names. */}}
{{- define "leveret.ports" -}}
amqp: amqp
manager: http-stats
{{- if .Values.auth.tls.enabled }}
amqpTls: amqp-tls
{{- end }}
{{- if .Values.metrics.enabled }}
metrics: metrics
{{- end }}
{{- /* The values of an earlier release lack these ports. */}}
{{- $usual := dict "stomp" 61613 "stompTls" 61614 "webStomp" 15674 "webStompTls" 15673 "mqtt" 1883 "mqttTls" 8883 "webMqtt" 15675 "webMqttTls" 15676 }}
{{- $_ := merge .Values.containerPorts $usual }}
{{- $_ = merge .Values.service.ports $usual }}
{{- $plugins := regexSplit "[,;\\s]+" (print .Values.plugins " " .Values.extraPlugins) -1 }}
{{- if or (has "rabbitmq_stomp" $plugins) (has "rabbitmq_web_stomp" $plugins) }}
stomp: stomp
{{- if .Values.auth.tls.enabled }}
stompTls: stomp-tls
{{- end }}
{{- end }}
{{- if has "rabbitmq_web_stomp" $plugins }}
webStomp: web-stomp
{{- if .Values.auth.tls.enabled }}
webStompTls: web-stomp-tls
{{- end }}
{{- end }}
{{- if or (has "rabbitmq_mqtt" $plugins) (has "rabbitmq_web_mqtt" $plugins) }}
mqtt: mqtt
{{- if .Values.auth.tls.enabled }}
mqttTls: mqtt-tls
{{- end }}
{{- end }}
{{- if has "rabbitmq_web_mqtt" $plugins }}
webMqtt: web-mqtt
{{- if .Values.auth.tls.enabled }}
webMqttTls: web-mqtt-tls
{{- end }}
{{- end }}
{{- end }}

{{/* Those of the ports that the service has. Metrics need no password, and a balancer would mix those of several nodes. */}}
{{- define "leveret.servicePorts" -}}
{{- $isOffered := dict "amqp" .Values.service.portEnabled "amqpTls" true "manager" .Values.service.managerPortEnabled }}
{{- $isOffered = merge $isOffered (dict "stomp" .Values.service.portEnabled "stompTls" true "webStomp" .Values.service.portEnabled "webStompTls" true) }}
{{- $isOffered = merge $isOffered (dict "mqtt" .Values.service.portEnabled "mqttTls" true "webMqtt" .Values.service.portEnabled "webMqttTls" true) }}
{{- range $key, $port := include "leveret.ports" . | fromYaml }}
{{- if get $isOffered $key }}
{{ $key }}: {{ $port }}
{{- end }}
{{- end }}
{{- end }}

{{- define "leveret.serviceAccount" -}}
{{ tpl .Values.serviceAccount.name . | default (.Values.serviceAccount.create | ternary (include "leveret.fullname" .) "default") }}
{{- end }}
