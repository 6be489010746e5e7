{{- include "parvi.complete" . }}
{{- if not (include "parvi.embedded" .) }}
{{- $migrate := dict "root" . "name" "migrate" "command" (list "store" "migrate") "restartPolicy" "OnFailure" "memory" "512Mi" }}
{{- $pod := include "parvi.jobPod" $migrate }}
# Creates or updates the tables of the store. Nodes wait for them. The name contains a hash of the pod template, because
# Kubernetes does not allow changes to the template of an existing job.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-migrate-{{ sha256sum $pod | trunc 8 }}
  labels: {{- include "parvi.labels" . | nindent 4 }}
spec:
  # Each attempt waits up to ten minutes for the store.
  backoffLimit: 3
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels:
        app.kubernetes.io/name: parvi-migrate
        app.kubernetes.io/instance: {{ .Release.Name }}
    spec: {{- $pod | nindent 6 }}
{{- end }}
