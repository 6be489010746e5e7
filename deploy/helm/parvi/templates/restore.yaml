{{- include "parvi.complete" . }}
{{- if .Values.restore.from }}
{{- $command := list "restore" "--from" .Values.restore.from }}
{{- with .Values.restore.at }}
{{- $command = concat $command (list "--at" .) }}
{{- end }}
{{- range $key, $value := pick .Values.backup.s3 "endpoint" "region" }}
{{- if $value }}
{{- $command = concat $command (list "--set" (printf "parvi.persistence.s3.%s=%s" $key $value)) }}
{{- end }}
{{- end }}
{{- $restore := dict "root" . "name" "restore" "command" $command "restartPolicy" "Never" "memory" .Values.resources.memory "envFrom" .Values.backup.s3.secret "volumes" (dict "backup" .Values.backup.volume) }}
# Fills the empty store while no node runs. It waits for the tables, and a further attempt continues an interrupted one.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-restore
  labels: {{- include "parvi.labels" . | nindent 4 }}
  annotations:
    parvi.dev/store: {{ include "parvi.store" . | quote }}
spec:
  backoffLimit: 3
  template:
    metadata:
      labels:
        app.kubernetes.io/name: parvi-restore
        app.kubernetes.io/instance: {{ .Release.Name }}
    spec: {{- include "parvi.jobPod" $restore | nindent 6 }}
{{- end }}
