{{- if .Values.cassandra.enabled }}
{{- $name := include "parvi.cassandra" . }}
{{- $selector := dict "app.kubernetes.io/name" "parvi-cassandra" "app.kubernetes.io/instance" (include "parvi.name" $) }}
# The address of Cassandra for the nodes of Parvi and for the job that creates the tables.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- toYaml $selector | nindent 4 }}
  {{- with include "parvi.beforeVerify" . }}
  annotations: {{- nindent 4 . }}
  {{- end }}
spec:
  selector: {{- toYaml $selector | nindent 4 }}
  ports:
    - name: cql
      port: 9042
      targetPort: cql
---
# The addresses of the Cassandra servers for each other, also before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- toYaml $selector | nindent 4 }}
  {{- with include "parvi.beforeVerify" . }}
  annotations: {{- nindent 4 . }}
  {{- end }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- toYaml $selector | nindent 4 }}
  ports:
    - name: gossip
      port: 7000
      targetPort: gossip
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- toYaml $selector | nindent 4 }}
  {{- with include "parvi.beforeVerify" . }}
  annotations: {{- nindent 4 . }}
  {{- end }}
spec:
  replicas: {{ .Values.cassandra.nodes }}
  serviceName: {{ $name }}-nodes
  # Cassandra servers must join one at a time.
  podManagementPolicy: OrderedReady
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- toYaml $selector | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        {{- if not .Values.platformIds }}
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        {{- end }}
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: cassandra
          image: {{ .Values.cassandra.image | quote }}
          env:
            - name: CASSANDRA_SEEDS
              value: {{ $name }}-0.{{ $name }}-nodes
            - name: MAX_HEAP_SIZE
              value: 512M
            - name: HEAP_NEWSIZE
              value: 128M
            # Parvi requires Paxos v2. Without it, Cassandra does not always report reliably whether an append was refused.
            # The other settings sync each write before it is acknowledged.
            - name: JVM_EXTRA_OPTS
              value: >-
                -Dcassandra.config.allow_system_properties=true -Dcassandra.settings.paxos_variant=v2
                -Dcassandra.settings.commitlog_sync=group -Dcassandra.settings.commitlog_sync_period=0ms
                -Dcassandra.settings.commitlog_sync_group_window=1ms -Dcassandra.settings.concurrent_writes=128
          ports:
            - name: cql
              containerPort: 9042
            - name: gossip
              containerPort: 7000
          startupProbe:
            tcpSocket: {port: cql}
            periodSeconds: 5
            failureThreshold: 60
          readinessProbe:
            tcpSocket: {port: cql}
            periodSeconds: 5
          resources:
            requests:
              cpu: 250m
              memory: 1536Mi
            limits:
              memory: 1536Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/cassandra
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.store.volume.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.cassandra.storage }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{- toYaml $selector | nindent 4 }}
  {{- with include "parvi.beforeVerify" . }}
  annotations: {{- nindent 4 . }}
  {{- end }}
spec:
  podSelector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- toYaml $selector | nindent 14 }}
      ports:
        - port: cql
        - port: gossip
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: {{ include "parvi.name" $ }}
      ports:
        - port: cql
{{- end }}
{{- end }}
