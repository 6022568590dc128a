# What a cluster that others rely on differs in from the defaults: helm install -f values-production.yaml …
# Set tls.enabled and a certificate too: without them tokens can be read on the network, and the ports for nodes are open
# to every pod. Below Kubernetes 1.35 racks also need rack.lookup.enabled, which creates a ClusterRole.

auth:
  enabled: true

# Takes effect with tls.enabled. With true instead, the chart refuses a ServiceMonitor that cannot use HTTPS.
tls:
  http: auto

antiAffinity: hard

networkPolicy:
  enabled: true

# New topics acknowledge a record only when two replicas have it. Existing topics keep their setting.
config:
  topic.defaults.min.insync.replicas: 2
