{{- if .Values.pdb.create }}
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "leveret.metadata" (dict "root" .) }}
spec:
  {{- /* As texts, because 0 is a value. */}}
  {{- $least := get .Values.pdb "minAvailable" | toString }}
  {{- $most := get .Values.pdb "maxUnavailable" | toString }}
  {{- if and $least $most }}
  {{- fail "pdb: set minAvailable or maxUnavailable, not both" }}
  {{- else if $least }}
  minAvailable: {{ $least }}
  {{- else }}
  maxUnavailable: {{ $most | default 1 }}
  {{- end }}
  selector:
    matchLabels: {{- include "leveret.selector" . | nindent 6 }}
{{- end }}
