apiVersion: cassandra.datastax.com/v1beta1
kind: CassandraDatacenter
metadata:
  name: dc1
spec:
  clusterName: {{ .Release.Name }}
  serverType: cassandra
  serverVersion: 5.0.9
  size: {{ len .Values.zones }}
  racks:
    {{- range .Values.zones }}
    - name: {{ . }}
      nodeAffinityLabels:
        topology.kubernetes.io/zone: {{ . }}
    {{- end }}
  config:
    cassandra-yaml:
      authenticator: PasswordAuthenticator
      authorizer: CassandraAuthorizer
      # Required by Parvi.
      paxos_variant: v2
      # Acknowledge writes only after they are synced to disk.
      commitlog_sync: group
      commitlog_sync_group_window: 1ms
      commitlog_sync_period: 0ms
      concurrent_writes: 128
    jvm-server-options:
      initial_heap_size: 2G
      max_heap_size: 2G
  resources:
    requests:
      cpu: "1"
      memory: 4Gi
    limits:
      memory: 4Gi
  storageConfig:
    cassandraDataVolumeClaimSpec:
      storageClassName: premium-rwo
      accessModes: [ReadWriteOnce]
      resources:
        requests:
          storage: 50Gi
