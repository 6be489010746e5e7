{{- if include "parvi.api" . }}
# The permissions that the nodes need for discovery.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "parvi.name" $ }}
  labels: {{- include "parvi.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "parvi.name" $ }}
  labels: {{- include "parvi.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "parvi.name" $ }}
subjects:
  - kind: ServiceAccount
    name: {{ include "parvi.name" $ }}
    namespace: {{ .Release.Namespace }}
{{- end }}
