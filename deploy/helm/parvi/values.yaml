# values.schema.json describes and validates all values.

# The number of nodes. Three tolerate the loss of one.
replicas: 3

image:
  repository: parvi
  # Default: the chart's appVersion. A tag of only digits needs quotes, or --set-string.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The name of the cluster that owns the store. Nodes of other clusters do not start with this store. Default: NAMESPACE/RELEASE.
cluster: ""

# How the nodes discover each other. dns needs no permissions. api uses the Kubernetes API, with a token in every pod and the permission to
# list the pods of the namespace.
discovery: dns

store:
  # cassandra://host:9042/keyspace or postgres://host:5432/database. Empty: the embedded store on a volume, for one node.
  url: ""
  # Environment variables with credentials, each from a key of a secret:
  # PARVI_PERSISTENCE_CASSANDRA_PASSWORD: {name: cassandra, key: password}
  secrets: {}
  # The volume of the embedded store.
  volume:
    size: 10Gi
    storageClass: ""

# Continuous backup. See docs/backup.md.
backup:
  # s3://BUCKET/PATH, or /backup or a folder in it, on the volume below. Empty: no backup.
  to: ""
  # How far back a restore can go, such as 7d. Empty: as far as before, and 30d for a new backup.
  keep: ""
  s3:
    # The URL of a server other than Amazon S3, such as https://s3.example.org:9000.
    endpoint: ""
    # The region of the bucket; most other servers accept us-east-1. Empty: AWS_REGION, which EKS sets in pods with a role.
    region: ""
    # A secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Empty: the role of the service account.
    secret: ""
  # The volume at /backup, which all pods must be able to write, such as {persistentVolumeClaim: {claimName: backup}}.
  volume: {}

# Restores a backup into the store, which must be empty, with the volume and the S3 values of backup. No node runs while from is set.
restore:
  # A location, like backup.to.
  from: ""
  # A time, such as 2027-01-05T10:41:00Z. Empty: the last cut.
  at: ""

serviceAccount:
  # Such as eks.amazonaws.com/role-arn, for a role that may use the bucket of the backup.
  annotations: {}

# A Cassandra for tests, instead of store.url. Do not use it in production: it has no backups, no repairs and no authentication.
cassandra:
  enabled: false
  image: cassandra:5.0
  nodes: 3
  storage: 5Gi

# Settings of Parvi and of your code, such as "parvi.sharding.passivate-after": 10m. See docs/reference/settings.md.
# "parvi.http.idle-timeout" must be longer than the idle timeout of the ingress or load balancer in front. Its default of 61m is sufficient
# for Envoy, Istio, nginx and the load balancers of AWS and Google.
settings: {}

# Secret settings, each from a key of a secret: "payments.key": {name: payments, key: api-key}. The pods get a file, and its path in the
# setting "payments.key-file".
secrets: {}

# Folders in /secrets of nodes and jobs, each from a secret or from any volume: {postgres: parvi-postgres, vault: {csi: {...}}}.
files: {}

# Environment variables of nodes and jobs, each a text or a key of a secret: {TZ: UTC, KAFKA_LOGIN: {name: kafka, key: jaas}}.
env: {}

# Whether to run the samples of the image instead of your entities.
samples: false

# A volume with the jars of your entities and their libraries in lib, if the image has none in /entities, such as {configMap: {name: jars}} or {persistentVolumeClaim: {claimName: jars}}.
entities: {}

verify:
  # Whether helm upgrade first replays stored events with the entities of the new image, and ends without a change if it finds a problem.
  # Requires store.url or cassandra.enabled, and tables that the new image can read: update Parvi and your entities one after the other.
  enabled: false
  # The maximum number of entities of each type, or 0 for all. Helm waits for the job as long as its --timeout.
  sample: 1000

# The memory limit is equal to the request. There is no CPU limit, because it would slow down the start and garbage collection.
resources:
  cpu: "1"
  memory: 2Gi

# Additional JVM options, such as -Xmx1g. By default, the heap uses up to 60 % of the memory.
javaOptions: ""

ports:
  http: 8080
  # A port for gRPC, with the TLS, sign-in and network policy of http. 0: none. Connect and gRPC-Web need only http.
  grpc: 0
  management: 9080
  remote: 25520

service:
  type: ClusterIP
  annotations: {}

# An Ingress for the client port. Add the controller's pods to networkPolicy.clients.
ingress:
  enabled: false
  className: ""
  host: ""
  # A secret with the certificate for the host. Empty: HTTP.
  tlsSecret: ""
  annotations: {}

# An HTTPRoute of the Gateway API for the client port. Add the gateway's pods to networkPolicy.clients.
route:
  enabled: false
  # Such as [{name: public, namespace: gateway}].
  parentRefs: []
  hostnames: []
  # Whether the route lifts the gateway's time limit, which would end streams. Turn it off for gateways that refuse timeouts, such as GKE's.
  timeouts: true

# Secrets with tls.key, tls.crt and ca.crt, as created by cert-manager. The values may name the same one. Stop all nodes before you set or
# remove a value, because nodes with and without TLS cannot communicate.
tls:
  # For the client port.
  clients: ""
  # For the management port.
  management: ""
  # For the traffic between nodes, which require a certificate of the same authority from each other.
  nodes: ""

# Who may use the client port and the management port. Without issuer or tokens, settings must accept the risks open-client-port and
# open-management-port in "parvi.node.accepted-risks". With them, set tls.nodes too, or accept open-cluster-port.
signIn:
  # The identity provider (OpenID Connect), such as https://id.example.org/realms/shop, and the audiences that its tokens may have.
  issuer: ""
  audience: []
  # A secret with the key "tokens": the file that the command "parvi token" writes.
  tokens: ""

management:
  # Additional host names for requests to the management port. IP addresses, localhost and the names of the services are always allowed.
  names: []

test:
  # A key of a secret with an operator's token for helm test, such as {name: parvi-test, key: token}. Without it, the test of nodes with
  # sign-in only checks that both ports respond.
  token: {}
  # Whether the test fails if parvi check --risks finds a risk that is not accepted. It prints them in either case.
  failOnRisks: false

# The maximum number of seconds for a node to hand over its entities and leave the cluster.
terminationGracePeriodSeconds: 120

podDisruptionBudget:
  enabled: true

# Whether to spread pods over zones and hosts, if possible.
spread: true

networkPolicy:
  enabled: true
  # The peers that may send requests. Default: every pod of this namespace.
  clients: []
  # Additional peers that may reach the management port. Default: only the nodes and the kubelet.
  management: []

autoscaling:
  # Scales by CPU usage. A JVM uses much CPU at its start, so the stabilization window is long.
  enabled: false
  # replicas must be a majority of this value, because only a majority can form the cluster after a full restart.
  max: 5
  cpuPercent: 70
  stabilizationSeconds: 300

serviceMonitor:
  # Requires the Prometheus operator, and its pods in networkPolicy.management.
  enabled: false
  interval: 15s
  labels: {}

prometheusRule:
  # Installs the alerts of deploy/monitoring for the Prometheus operator.
  enabled: false
  labels: {}

dashboards:
  # Installs the dashboards of deploy/monitoring in a config map that Grafana's sidecar finds by its label.
  enabled: false
  labels: {grafana_dashboard: "1"}

# Jobs get only the part nodeAffinity.
affinity: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
podAnnotations: {}
podLabels: {}

# Whether the platform chooses the user and the groups of all pods, as OpenShift does. Otherwise they are 10001.
platformIds: false
# Adds or replaces parts of the securityContext of nodes and jobs, such as {runAsUser: 2000}.
podSecurityContext: {}

# Containers that run beside each node and job, such as the proxy of a database. They can mount the volume files-NAME of each entry of files.
sidecars: []

jobs:
  labels: {}
  annotations: {}
  # For their pods and the pod of the test, such as {sidecar.istio.io/inject: "false"}.
  podLabels: {}
  podAnnotations: {}
  # When the finished job of the migration is deleted. 0: never, which Argo CD needs to stay in sync.
  ttlSeconds: 86400

# Replaces the name of the release in all names, and in the default of cluster. For a subchart; set it before the first installation.
fullnameOverride: ""
