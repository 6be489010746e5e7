{{- if .Values.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "parvi.name" $ }}
  labels:
    {{- include "parvi.labels" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # Alerts and dashboards expect the job name "parvi".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "parvi.selector" . | nindent 6 }}
      parvi.dev/port: management
  endpoints:
    - port: management
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      {{- with .Values.tls.management }}
      scheme: https
      tlsConfig:
        ca:
          secret:
            name: {{ . }}
            key: ca.crt
        # Prometheus reaches the pods by address, which no certificate contains.
        serverName: {{ include "parvi.name" $ }}-management.{{ $.Release.Namespace }}.svc
      {{- end }}
{{- end }}
{{- if .Values.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "parvi.name" $ }}
  labels:
    {{- include "parvi.labels" . | nindent 4 }}
    {{- with .Values.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- $groups := (.Files.Get "alerts.yaml" | fromYaml).groups }}
  {{- if .Values.serviceMonitor.enabled }}
  {{- /* Each release has its own rules, which would otherwise fire for the others too. */}}
  {{- $own := printf "namespace=%q,service=\"%s-management\"" .Release.Namespace (include "parvi.name" $) }}
  {{- range $groups }}
  {{- range .rules }}
  {{- $expr := regexReplaceAll "\\b(up|parvi_\\w+)\\{" .expr (printf "${1}{%s," $own) }}
  {{- $_ := set . "expr" (regexReplaceAll "(parvi_\\w+)([^\\w{]|$)" $expr (printf "${1}{%s}${2}" $own)) }}
  {{- end }}
  {{- end }}
  {{- end }}
  groups: {{- toYaml $groups | nindent 4 }}
{{- end }}
{{- if .Values.dashboards.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "parvi.name" $ }}-dashboards
  labels:
    {{- include "parvi.labels" . | nindent 4 }}
    {{- with .Values.dashboards.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
data: {{- (.Files.Glob "dashboards/*.json").AsConfig | nindent 2 }}
{{- end }}
