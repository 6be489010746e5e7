{{- if and .Values.podDisruptionBudget.enabled (gt (int .Values.replicas) 1) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "parvi.name" $ }}
  labels: {{- include "parvi.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  # A pod that is not ready does not block the drain of its machine, unless other pods are missing already.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels: {{- include "parvi.selector" . | nindent 6 }}
{{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "parvi.name" $ }}
  labels: {{- include "parvi.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "parvi.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "parvi.selector" . | nindent 14 }}
      ports:
        - port: remote
        - port: management
        - port: http
    - from: {{- .Values.networkPolicy.clients | default (list (dict "podSelector" dict)) | toYaml | nindent 8 }}
      ports:
        - port: http
        {{- if .Values.ports.grpc }}
        - port: grpc
        {{- end }}
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: parvi-test
              app.kubernetes.io/instance: {{ include "parvi.name" $ }}
      ports:
        - port: management
        - port: http
    {{- with .Values.networkPolicy.management }}
    - from: {{- toYaml . | nindent 8 }}
      ports:
        - port: management
    {{- end }}
{{- end }}
{{- if .Values.autoscaling.enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ include "parvi.name" $ }}
  labels: {{- include "parvi.labels" . | nindent 4 }}
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: StatefulSet
    name: {{ include "parvi.name" $ }}
  minReplicas: {{ .Values.replicas }}
  maxReplicas: {{ .Values.autoscaling.max }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: {{ .Values.autoscaling.cpuPercent }}
  behavior:
    {{- range list "scaleUp" "scaleDown" }}
    {{ . }}:
      stabilizationWindowSeconds: {{ $.Values.autoscaling.stabilizationSeconds }}
      policies:
        - type: Pods
          value: 1
          periodSeconds: 60
    {{- end }}
{{- end }}
