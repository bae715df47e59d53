{{- $name := include "leveret.fullname" . }}
{{- $domain := include "leveret.domain" . }}
{{- $nodes := list }}
{{- range until (int .Values.replicaCount) }}{{ $nodes = printf "rabbit@%s-%d.%s" $name . $domain | append $nodes }}{{ end }}
{{- $ports := list }}
{{- range $key := include "leveret.servicePorts" . | fromYaml | keys | sortAlpha }}
{{- $ports = get $.Values.service.ports $key | int | append $ports }}
{{- end }}
{{- $vhost := "" }}
{{- if (.Values.mirroring).enabled }}{{ $vhost = .Values.mirroring.vhost }}{{ end }}
{{- $service := printf "%s.%s.svc.%s" $name .Release.Namespace .Values.clusterDomain }}
# It lacks the labels of the nodes, or their services and their disruption budget would count it.
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  namespace: {{ quote .Release.Namespace }}
  {{- $labels := merge (dict "leveret-test" $name) (omit .Values.commonLabels "app.kubernetes.io/name") }}
  {{- $annotations := merge (dict "helm.sh/hook" "test") .Values.commonAnnotations }}
  {{- include "leveret.given" (list . (dict "labels" $labels "annotations" $annotations)) | nindent 2 }}
spec:
  restartPolicy: Never
  {{- include "leveret.pod" . | nindent 2 }}
  containers:
    - name: leveret
      {{- include "leveret.container" . | nindent 6 }}
      # A quota may demand them.
      resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {cpu: "1", memory: 256Mi}}
      command:
        - python3
        - -c
        - {{ .Files.Get "files/test.py" | quote }}
        - {{ dict "nodes" $nodes "service" $service "ports" $ports "mirroredVhost" $vhost | toJson | quote }}
      env:
        - name: LEVERET_NODE
          value: rabbit@{{ $name }}-0.{{ $domain }}
        - name: LEVERET_CONTROL
          value: {{ $name }}-0.{{ $domain }}:15681
        {{- include "leveret.cookieAndExtraVariables" . | nindent 6 }}
      volumeMounts:
        # In the place of the image's volume.
        - {name: data, mountPath: /var/lib/rabbitmq}
  volumes:
    - name: data
      emptyDir: {}
