{{- $name := printf "%s-repair" .Release.Name }}
# cass-operator repairs nothing. When Parvi reports the risk changed-ring, start this job yourself:
# kubectl create job --namespace {{ .Release.Namespace }} --from=cronjob/{{ $name }} repair-$(date +%s)
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
spec:
  # Twice a week, so that one run may fail within the ten days of gc_grace_seconds.
  schedule: "0 2 * * 0,3"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        spec:
          serviceAccountName: {{ $name }}
          restartPolicy: Never
          # Init containers run in turn, so one server repairs at a time.
          {{- range $n, $zone := .Values.zones }}
          {{- if eq (add1 $n) (len $.Values.zones) }}
          containers:
          {{- else if eq $n 0 }}
          initContainers:
          {{- end }}
            - name: {{ $zone }}
              image: rancher/kubectl:v1.34.1
              args: [exec, {{ $.Release.Name }}-dc1-{{ $zone }}-sts-0, --container=cassandra, --, nodetool, repair, --full, -pr, parvi]
          {{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
rules:
  - apiGroups: [""]
    resources: [pods, pods/exec]
    verbs: [get, create]
    resourceNames:
      {{- range .Values.zones }}
      - {{ $.Release.Name }}-dc1-{{ . }}-sts-0
      {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
