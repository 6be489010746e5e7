# The address for clients: all ready pods.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "parvi.name" $ }}
  labels: {{- include "parvi.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "parvi.selector" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.ports.http }}
      targetPort: http
      appProtocol: {{ include "parvi.scheme" .Values.tls.clients }}
    {{- with .Values.ports.grpc }}
    - name: grpc
      port: {{ . }}
      targetPort: grpc
      appProtocol: {{ ternary "kubernetes.io/h2c" "https" (empty $.Values.tls.clients) }}
    {{- end }}
---
# The address for health checks, metrics, the console and operator commands: any ready pod.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "parvi.name" $ }}-management
  labels:
    {{- include "parvi.labels" . | nindent 4 }}
    parvi.dev/port: management
spec:
  selector: {{- include "parvi.selector" . | nindent 4 }}
  ports:
    - name: management
      port: {{ .Values.ports.management }}
      targetPort: management
      appProtocol: {{ include "parvi.scheme" .Values.tls.management }}
---
# The addresses of the pods for discovery, by nodes and by clients that route. They include pods that are not ready, because pods only become ready in a cluster.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "parvi.name" $ }}-nodes
  labels: {{- include "parvi.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "parvi.selector" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.ports.http }}
      targetPort: http
      appProtocol: {{ include "parvi.scheme" .Values.tls.clients }}
    - name: management
      port: {{ .Values.ports.management }}
      targetPort: management
    - name: remote
      port: {{ .Values.ports.remote }}
      targetPort: remote
