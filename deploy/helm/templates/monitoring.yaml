{{- $monitor := .Values.metrics.serviceMonitor }}
{{- if and .Values.metrics.enabled $monitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "leveret.metadata" (dict "root" . "namespace" $monitor.namespace "labels" $monitor.labels) }}
spec:
  # The headless service has this label. So the job has the full name of the release.
  jobLabel: leveret-cluster
  selector:
    matchLabels:
      leveret-cluster: {{ include "leveret.fullname" . }}
  namespaceSelector:
    matchNames: [{{ quote .Release.Namespace }}]
  endpoints:
    - port: metrics
      {{- $fields := pick $monitor "interval" "scrapeTimeout" "path" "params" "honorLabels" "relabelings" "metricRelabelings" }}
      {{- include "leveret.given" (list . $fields) | nindent 6 }}
{{- end }}
{{- $rule := .Values.metrics.prometheusRule }}
{{- if and .Values.metrics.enabled $rule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "leveret.metadata" (dict "root" . "namespace" $rule.namespace "labels" $rule.additionalLabels) }}
spec:
  groups:
    - name: {{ include "leveret.fullname" . }}-values
      rules: {{- include "leveret.render" (list . $rule.rules) | nindent 8 }}
    {{- if $rule.builtIn }}
    {{- (.Files.Get "files/alerts.yml" | fromYaml).groups | toYaml | nindent 4 }}
    {{- end }}
{{- end }}
