{{/* Fails for values with which the cluster would not be what they ask for. */}}
{{- define "leveret.check" -}}
{{- $_ := include "leveret.withoutEffect" . }}
{{- include "leveret.checkConfiguration" . }}
{{- $isCluster := gt (int .Values.replicaCount) 1 }}
{{- if and $isCluster (not .Values.clustering.enabled) }}
  {{- fail "clustering.enabled: several brokers with different queues would be behind one service. Enable it, or set replicaCount to 1" }}
{{- end }}
{{- if and $isCluster .Values.persistence.enabled .Values.persistence.existingClaim }}
  {{- fail "persistence.existingClaim: each node needs a volume of its own. Remove it, or set replicaCount to 1" }}
{{- end }}
{{- with .Values.memoryHighWatermark }}
  {{- if and .enabled (not (has .type (list "relative" "absolute"))) }}
    {{- fail "memoryHighWatermark.type: write relative or absolute" }}
  {{- end }}
  {{- if and .enabled (eq .type "relative") (not (dig "limits" "memory" "" $.Values.resources)) }}
    {{- fail "memoryHighWatermark.type: relative needs resources.limits.memory. Set that, or take absolute" }}
  {{- end }}
{{- end }}
{{- if not (has .Values.podAntiAffinityPreset (list "" "soft" "hard")) }}
  {{- fail "podAntiAffinityPreset: write soft or hard, or leave it empty" }}
{{- end }}
{{- end }}

{{/* Fails for lines that somebody has added to Bitnami's "configuration". It names only their keys, which are no secrets. */}}
{{- define "leveret.checkConfiguration" -}}
{{- $usual := (.Files.Get "files/keys.yaml" | fromYaml).usualLines | join "|" | printf "^(%s)$" }}
{{- $own := list }}
{{- $ldapDepth := 0 }}
{{- range .Values.configuration | default "" | toString | splitList "\n" }}
  {{- $line := trim . }}
  {{- /* The block for LDAP is off, because ldap.enabled is refused. */}}
  {{- if or $ldapDepth (regexMatch `^\{\{-? *if \.Values\.ldap\.enabled *-?\}\}$` $line) }}
    {{- $begun := regexFindAll `\{\{-? *(if|range|with) ` $line -1 | len }}
    {{- $ldapDepth = regexFindAll `\{\{-? *end\b` $line -1 | len | sub (add $ldapDepth $begun) }}
  {{- else if not (regexMatch $usual $line) }}
    {{- $own = splitList "=" $line | first | trim | append $own }}
  {{- end }}
{{- end }}
{{- with $own }}
  {{- fail (printf "configuration: the chart writes its own rabbitmq.conf. Move these lines to extraConfiguration: %s" (join ", " .)) }}
{{- end }}
{{- end }}

{{/* A line for each value without effect. Fails for one that is refused. */}}
{{- define "leveret.withoutEffect" -}}
{{- if include "leveret.isImageOfRabbitMq" . }}
  image: {{ .Values.image.repository }} is never pulled. The pods run {{ include "leveret.image" . }}
{{- end }}
{{- $keys := .Files.Get "files/keys.yaml" | fromYaml }}
{{- include "leveret.judge" (dict "keys" $keys "values" .Values "prefix" "" "reason" "this chart has no such value") }}
{{- end }}

{{- define "leveret.judge" -}}
{{- range $key, $value := .values }}
  {{- $path := print $.prefix $key }}
  {{- $reason := get $.keys.ignored $path | default $.reason }}
  {{- if hasKey $.keys.refused $path }}
    {{- if $value }}{{ fail (printf "%s: %s" $path (get $.keys.refused $path)) }}{{ end }}
  {{- else if not (has $path $.keys.applied) }}
    {{- if kindIs "map" $value }}
      {{- include "leveret.judge" (dict "keys" $.keys "values" $value "prefix" (print $path ".") "reason" $reason) }}
    {{- else if or $value (kindIs "bool" $value) }}
      {{- printf "\n  %s: %s" $path $reason }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
