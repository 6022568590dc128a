# The configuration of this node. All keys, with what they mean: weirlog server --help
#
# As it stands, this file runs a single node that serves only this machine. For a cluster, let weirlog cluster init
# write a bundle for each node, and give it to the installer: see /opt/weirlog/share/doc/guides/setup.md.

# Unique in the cluster, and this node's own for ever.
node.id: 1

# Made up once for the first start, and the same on all nodes.
cluster.id: my-cluster

# With this key the node listens on all addresses. off lets everybody who reaches it do everything, and on demands
# logins: see /opt/weirlog/share/doc/guides/security.md.
#auth.mode: off

# The nodes that keep the metadata, the same on all nodes. Without it, this node is a cluster by itself.
#controller.quorum: 1@node-1,2@node-2,3@node-3

data.dir: /var/lib/weirlog

# The name that clients are told to use. Without it, this machine's own once auth.mode is set.
#client.advertised.host: node-1

# The port for clients that speak Kafka's protocol, on every broker or on none. Without it, there is none.
#kafka.port: 9092

# JSON for whatever collects logs; without it, lines for people.
#logging.format: json
