# Values of the chart. What is not among them is refused: values.schema.json says what may be given.

nameOverride: ""
fullnameOverride: ""
# Put on everything that the chart makes.
commonLabels: {}

image:
  # Put before the repository, with a "/".
  registry: ""
  repository: weirlog
  # The chart's appVersion unless given.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The cluster's id: the data belong to it for ever. Unless given, "<namespace>-<name>", so that a chart that is installed
# again on the volumes of the one before finds its data.
clusterId: ""

# The domain of the cluster's names.
clusterDomain: cluster.local

# How many brokers there are. To have fewer, empty the last ones before: see docs/guides/kubernetes.md.
replicas: 3

# The nodes that keep the metadata: 1, 3 or 5. To have fewer, remove the last ones before: see docs/guides/kubernetes.md.
controllers:
  replicas: 3
  # false: the first brokers are controllers too. true: controllers are pods of their own. For the first installation only.
  separate: false
  # The rest is for separate ones.
  # The brokers' javaOpts unless given.
  javaOpts: ""
  # Without a CPU limit they get that of the brokers, which also caps their request.
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 512Mi}
  persistence:
    size: 10Gi
    storageClass: ""
  nodeSelector: {}
  tolerations: []
  # Unless given, a preference for different machines.
  affinity: {}

# The history of topics in an object store: docs/guides/backups.md. Further keys archive.* go into config.
archive:
  # s3://BUCKET[/FOLDER], or a directory that extraVolumes gives to all brokers. Empty: no archive.
  url: ""
  # For other services than Amazon's.
  endpoint: ""
  region: ""
  # A Secret whose key "credentials" has the lines aws_access_key_id=... and aws_secret_access_key=...
  existingSecret: ""
  # Instead of a Secret: web-identity (IRSA, with serviceAccount.annotations), container (EKS Pod Identity), instance,
  # or environment (with extraEnvVars).
  credentialsSource: ""
  # md5 (the default), crc32c or sha256. S3 Express does not accept md5.
  checksum: ""
  # AES256, aws:kms or aws:kms:dsse. Empty: the bucket's default.
  encryption: ""
  kmsKey: ""
  # The S3 storage class of objects with records, such as STANDARD_IA.
  storageClass: ""
  # http://HOST:PORT
  proxy: ""

# Keys of weirlog.yaml, the same for all nodes, such as:
#   topic.defaults.retention.ms: 86400000
#   shutdown.grace: 20s
# Those that tell nodes apart, and ports, are set by the chart. `weirlog server --help` names them all.
config: {}

# Topics, queues, schemas, roles, users and quotas, as in a file for `weirlog apply`: see
# docs/guides/kubernetes.md#topics-and-users. A user has token-secrets and password-secret in the place of files.
#   topics:
#     orders: {partitions: 6}
#   users:
#     shop: {write: [orders], token-secrets: [shop-token]}
declare: {}

# The jobs that apply `declare`, and the logins of the canary and the mirror, at each installation and upgrade.
apply:
  # false, like any pod in maintenance.pods, leaves the cluster as it is.
  enabled: true
  # With mirror.from: true in the site that begins as the standby, and false in the other. A switch needs no change.
  standby: null
  # The schedule of a CronJob that fails if the cluster differs from the declaration, such as "0 * * * *".
  checkSchedule: ""
  # The limit for each job, including the wait for the brokers.
  timeoutSeconds: 1800

# More options for the node's JVM; commands in the pod do not get them. The heap is a quarter of the memory limit unless
# -Xmx or -XX:MaxRAMPercentage says otherwise.
javaOpts: ""

tmp:
  # Kubernetes evicts a pod that writes more to /tmp. A heap dump can be as large as the heap.
  sizeLimit: 1Gi

# Ports inside the cluster.
listeners:
  client: {port: 7171}
  internal: {port: 7172}
  raft: {port: 7173}
  http: {port: 7180}

# The Service for clients inside the cluster. It needs no address per broker: any broker answers any request.
service:
  type: ClusterIP
  annotations: {}
  # Of this Service and all others; Kubernetes chooses unless given. With IPv6 among them nodes listen to it too.
  ipFamilyPolicy: ""
  ipFamilies: []
  # What all Services tell service meshes and gateways of the ports that speak gRPC: grpc, or https where TLS is on, unless
  # given. none: nothing.
  appProtocol: ""

# One more Service, for clients outside. One address is enough for them, too.
external:
  enabled: false
  type: LoadBalancer
  port: 7171
  # For type NodePort; 0 lets Kubernetes choose.
  nodePort: 0
  # Local keeps the clients' own addresses, by which brokers bound what each may take; Cluster, which Kubernetes chooses
  # unless given, shows those of machines.
  trafficPolicy: ""
  annotations: {}
  loadBalancerSourceRanges: []
  # true silences the warning about outside addresses without logins or source ranges, those for Kafka too. A Kafka
  # listener that admits clients without a login by its own keys, such as `user`, also causes that warning.
  allowAnyone: false

# A port for clients that speak Kafka's protocol: see docs/guides/kafka.md. Inside the cluster they start at the Service for clients
# and go to each broker by the name of its pod.
kafka:
  enabled: false
  port: 9092
  # Outside, each broker needs an address of its own: a Service for each. With external.enabled, clients can also start
  # at that Service, on the port below.
  external:
    enabled: false
    type: LoadBalancer
    port: 9094
    # The name or address at which clients reach a broker. {broker} stands for its number: kafka-{broker}.example.org
    # For type NodePort it may be one for all brokers, or empty: the address of the broker's machine.
    host: ""
    # For type NodePort: that of broker 0. The others have the next ones.
    nodePort: 30092
    # As in `external`.
    trafficPolicy: ""
    # {broker} is replaced here too, such as in external-dns.alpha.kubernetes.io/hostname: kafka-{broker}.example.org
    annotations: {}
    loadBalancerSourceRanges: []

# The schema registry, at the Service for clients: see docs/guides/schemas.md. With tls.enabled its URL begins with
# https://, whatever tls.http says. Without TLS it accepts no passwords.
schemas:
  enabled: false
  port: 8081
  # true adds the port to the Service of `external`.
  external: false

persistence:
  # false: data are gone with the pod. For trying it out only.
  enabled: true
  # Of each volume. Where a release runs, a change takes more than an upgrade: see docs/guides/kubernetes.md.
  size: 100Gi
  # How many volumes each broker has; its partitions are spread over them.
  volumes: 1
  storageClass: ""
  annotations: {}

# The page cache counts towards the memory limit, but shrinks when the memory is needed.
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}

# OpenShift chooses the user, the group and fsGroup itself: with true, pods ask for none.
openshift: false

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

podLabels: {}
podAnnotations: {}

# Unless `affinity` is given: soft prefers different machines, hard insists on them, none does neither.
antiAffinity: soft
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""

# Without a labelSelector, one for the pods of this StatefulSet is put in.
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway

# The rack of a broker is the zone of its machine, so that the replicas of a partition are in different zones.
rack:
  # Kubernetes 1.35 and newer (1.33 with the feature gate PodTopologyLabelsAdmission) puts this label of the machine on
  # the pod. Where it does not, brokers have no rack.
  label: topology.kubernetes.io/zone
  # For older ones: an init container asks the API for the label, which takes a ClusterRole.
  lookup:
    enabled: false
    # Weirlog's own unless given. Another image must have kubectl and sh.
    image: ""

# A job judges each upgrade and rollback before a pod stops: see docs/guides/kubernetes.md.
check:
  enabled: true
  # The job waits this long for nodes that are down or behind, and then refuses a change that restarts nodes. The pod
  # with the highest number may be down, because Kubernetes restarts it first.
  waitSeconds: 30
  # The limit for the whole job, including the pull of the image. Keep it below Helm's --timeout.
  timeoutSeconds: 240

# For the pods of jobs and of `helm test`. Unless given, the first five are those of the brokers, except for labels and
# annotations that inject a sidecar or name a container. The first four also apply to the canary and the mirror.
hooks:
  nodeSelector: {}
  tolerations: []
  # Only nodeAffinity is inherited.
  affinity: {}
  podLabels: {}
  podAnnotations: {}
  # Unless given: requests of 100m and 256Mi, a limit of 768Mi, and the brokers' CPU limit.
  resources: {}

updateStrategy:
  # With OnDelete a pod changes only when you delete it. No check runs then: only the drain protects the cluster.
  type: RollingUpdate
  # Pods with a lower number keep their revision.
  partition: 0

maintenance:
  # These pods, such as weirlog-0, start with their volumes and without a node. A change restarts no pod.
  pods: []

# What happens before a broker stops.
drain:
  # So long it waits until every partition has enough other replicas in sync. A cluster of one broker does not wait.
  waitSeconds: 120
  # So long it waits until its leaderships have moved.
  timeoutSeconds: 60
# Longer than both of them together and shutdown.grace, by 20 s at least.
terminationGracePeriodSeconds: 300

probes:
  startup: {periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 150}
  readiness: {periodSeconds: 5, timeoutSeconds: 2, failureThreshold: 2}
  liveness: {periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}

# How many brokers may be down at a time.
podDisruptionBudget:
  enabled: true
  maxUnavailable: 1

serviceAccount:
  create: true
  name: ""
  annotations: {}

rbac:
  # The rights of rack.lookup to read the labels of machines, and of the jobs that draw tokens for `helm template`.
  create: true

# Lets only nodes reach the ports between nodes.
networkPolicy:
  # On unless false. To switch it on where a release runs, set true.
  enabled: null
  # Who may use the ports for clients and the schema registry: peers of a NetworkPolicy. An empty list lets everybody.
  clients: []
  # Who may use the HTTP port, such as Prometheus and KEDA; likewise.
  monitoring: []

# TLS on the ports for clients, nodes and Raft. Nodes read a renewed secret without a restart.
tls:
  enabled: false
  # To switch TLS on where a release runs, upgrade with allow, then prefer, then on: see docs/guides/kubernetes.md.
  mode: "on"
  # TLS on the port for metrics and the console too. Without it a cluster with TLS has no console.
  # If the ServiceMonitor cannot use HTTPS, true fails, and auto lets it read /metrics without TLS. That takes the
  # metrics token, so without auth.enabled, auto then leaves the whole port without TLS.
  http: false
  # With tls.crt, tls.key and ca.crt. The certificate is for the names of the services, *.NAME-nodes.NAMESPACE.svc.DOMAIN
  # and 127.0.0.1, and is marked as a node's: by the URI urn:weirlog:node unless config has tls.node.identity.
  existingSecret: ""
  # The authorities to trust instead of ca.crt of that secret: a ConfigMap or a Secret, and the key in it. Only with such
  # a bundle can the old and the new authority be trusted together while cert-manager's is replaced.
  authorities:
    configMap: ""
    secret: ""
    key: ca.crt
  # Nodes then accept only the URI urn:weirlog:node:CLUSTER-ID as a node's mark.
  certManager:
    enabled: false
    # Anybody who may ask it for a certificate can ask for that of a node.
    issuerRef: {name: "", kind: Issuer}
    duration: 2160h
    renewBefore: 720h
    # Such as the name by which clients from outside come.
    extraDnsNames: []
  # Whether clients show a certificate too: none, optional or required.
  clientAuth: none
  minVersion: "1.3"

# Clients log in and need a right for what they do: see docs/guides/security.md. The secret NAME-admin has the token of the first
# super user, 'admin', and NAME-metrics a token that reads only /metrics.
auth:
  # On unless false. To switch it on where a release runs, set true.
  enabled: null
  # observe: everything is allowed, and what would be refused is recorded. The step before `on` in a cluster that runs.
  mode: "on"
  # Secrets of your own, each with its token under the key `token`. Copy the one for metrics to the namespace of the
  # ServiceMonitor yourself.
  existingSecret: ""
  existingMetricsSecret: ""
  # Lets pods log in with their service account. It is the issuer in `kubectl get --raw /.well-known/openid-configuration`.
  serviceAccountIssuer: ""

metrics:
  # With tls.http, the metrics token also reads /metrics without TLS. This is for scrapers of your own.
  plaintext: false
  # Needs the Prometheus operator. Metrics get the labels job=weirlog and cluster=CLUSTER-ID, so releases can share one
  # Prometheus.
  serviceMonitor:
    enabled: false
    namespace: ""
    labels: {}
    interval: 30s
    scrapeTimeout: 10s
    # With tls.http and tls.clientAuth=required: a secret with tls.crt and tls.key of a client, never those of the nodes.
    clientCertificateSecret: ""
  # With the ServiceMonitor, alerts of this cluster alone.
  prometheusRule:
    enabled: false
    namespace: ""
    labels: {}
  # A ConfigMap for Grafana's sidecar. The dashboards let one choose the cluster: one release has them for all.
  dashboards:
    enabled: false
    namespace: ""
    labels: {grafana_dashboard: "1"}
    annotations: {}

# A pod that keeps writing records and reading them back: see docs/guides/monitoring.md#the-canary.
# It has the machines and the labels of `hooks`.
canary:
  enabled: false
  # Replaces the login that the chart declares: a secret with the token of your own user under the key `token`.
  existingSecret: ""
  # With tls.clientAuth=required: a secret with tls.crt and tls.key of a client, never those of the nodes.
  clientCertificateSecret: ""
  # More options of `weirlog canary`, such as --interval=1s.
  extraArgs: []
  podAnnotations: {}
  # Unless given: requests of 50m and 256Mi, a limit of 512Mi, and the brokers' CPU limit.
  resources: {}

# A pod that copies another cluster into this one, while this one is the standby: see docs/guides/mirror.md#on-kubernetes.
# It has the machines and the labels of `hooks`.
mirror:
  # The other cluster's address, as HOST:PORT. Without it there is no mirror.
  from: ""
  # A secret with a random token that both sites share under the key `token`, and the other site's authority under
  # `ca.crt`. The chart declares the mirror's logins, and each site lets the other one read with that token.
  sharedSecret: ""
  # Instead, for logins of your own: a secret with the token for this cluster under the key `token`, and with the other
  # cluster's token and authority under `from-token` and `from-ca.crt`.
  existingSecret: ""
  # Whether the other cluster takes a token, and whether it uses TLS.
  fromToken: true
  fromTls: true
  # Secrets with tls.crt and tls.key of a client, if this cluster or the other one demands a certificate.
  clientCertificateSecret: ""
  fromCertificateSecret: ""
  # Regular expressions for the topics that are not copied, besides that of `helm test`.
  skipTopics: []
  # Topic configs that the copies have instead of the other cluster's values.
  configs: {}
  # More options of `weirlog mirror run`, such as --interval=10s.
  extraArgs: []
  podAnnotations: {}
  # Unless given: -Xmx256m.
  javaOpts: ""
  # The limit of /tmp. The key check of a compacted partition writes up to 25 bytes for each record, and two run at a time.
  tmpSizeLimit: 10Gi
  # Unless given: requests of 250m and 512Mi, a limit of 768Mi, and the brokers' CPU limit.
  resources: {}

# `helm test` writes records and reads them back.
tests:
  topic: helm-test
  records: 1000

extraEnvVars: []
extraVolumes: []
extraVolumeMounts: []
initContainers: []
# More manifests; templates in them are filled in.
extraDeploy: []
