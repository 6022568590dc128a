# What a cluster that others rely on differs in from the defaults: helm install -f values-production.yaml …
# Set tls.enabled and a certificate too: without them tokens can be read on the network, and only the network policy
# guards the ports for nodes. Below Kubernetes 1.35 racks also need rack.lookup.enabled, which creates a ClusterRole.

# These two are the defaults. Given here, they also apply to a running release that lacks them.
auth:
  enabled: true
networkPolicy:
  enabled: true

# Takes effect with tls.enabled. With true instead, the chart refuses a ServiceMonitor that cannot use HTTPS.
tls:
  http: auto

antiAffinity: hard

# The default from feature level 7 on: a new topic acknowledges a record only when two replicas have it.
config:
  topic.defaults.min.insync.replicas: 2
