package io.weirlog.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/// The keys for a node's identity, directories and ports.
public final class NodeKeys {
    static final KeyList KEYS = new KeyList();

    public static final ConfigKey<Integer> NODE_ID = KEYS.key(
            "node.id",
            ConfigTypes.integer(0, Integer.MAX_VALUE),
            "1",
            "The id of the node: unique in the cluster, and never changed.");
    public static final ConfigKey<Set<Role>> ROLES = KEYS.key(
            "roles",
            ConfigTypes.roles(),
            "broker,controller",
            "The node's roles: broker (stores partitions), controller (stores the metadata), or both.");
    public static final ConfigKey<String> CLUSTER_ID = KEYS.optional(
            "cluster.id",
            ConfigTypes.clusterId(),
            "The cluster that the node belongs to. Without it, the first start creates a new cluster.");
    public static final ConfigKey<String> CLUSTER_NAME = KEYS.clusterWide(KEYS.optional(
            "cluster.name",
            ConfigTypes.name(),
            "The name that the console shows for the cluster, such as production. The default is cluster.id."));
    public static final ConfigKey<Path> DATA_DIR = KEYS.key(
            "data.dir",
            ConfigTypes.folder(),
            "./weirlog-data",
            "The directory for everything that the node" + " stores.");
    public static final ConfigKey<List<Path>> DATA_DIRS = KEYS.optional(
            "data.dirs",
            ConfigTypes.folders(),
            "The directories for partitions, usually one for each disk. The default is data.dir.");
    public static final ConfigKey<String> CLIENT_HOST = KEYS.key(
            "client.host",
            ConfigTypes.host(),
            "127.0.0.1",
            "The address that the port for clients is bound to. Any address but loopback needs auth.mode. If auth.mode"
                    + " is set, and in the image, the default is 0.0.0.0.");
    public static final ConfigKey<Integer> CLIENT_PORT =
            KEYS.key("client.port", ConfigTypes.port(), "7171", "The port for clients (gRPC).");
    public static final ConfigKey<String> CLIENT_ADVERTISED_HOST = KEYS.optional(
            "client.advertised.host",
            ConfigTypes.host(),
            "The host name advertised to clients. The default is client.host. If client.host binds all addresses,"
                    + " the default is the machine's name.");
    public static final ConfigKey<String> INTERNAL_HOST = KEYS.optional(
            "internal.host",
            ConfigTypes.host(),
            "The address that internal.port and raft.port are bound to. The default is client.host.");
    public static final ConfigKey<Integer> INTERNAL_PORT =
            KEYS.key("internal.port", ConfigTypes.port(), "7172", "The port for other nodes (gRPC).");
    public static final ConfigKey<String> INTERNAL_ADVERTISED_HOST = KEYS.optional(
            "internal.advertised.host",
            ConfigTypes.host(),
            "The host name advertised to other nodes. The default is the node's own name in controller.quorum, or"
                    + " else the name advertised to clients.");
    public static final ConfigKey<Integer> RAFT_PORT =
            KEYS.key("raft.port", ConfigTypes.port(), "7173", "The port of the metadata quorum (Raft).");
    public static final ConfigKey<OptionalInt> HTTP_PORT = KEYS.key(
            "http.port",
            ConfigTypes.portOrOff(),
            "7180",
            "The HTTP port for the console, /metrics, /healthz and /readyz. It is bound to client.host.");
    public static final ConfigKey<Boolean> HTTP_TLS = KEYS.key(
            "http.tls",
            ConfigTypes.trueOrFalse(),
            "false",
            "Whether http.port uses TLS, with the certificates and settings of tls.mode. /healthz and /readyz also"
                    + " answer without TLS.");
    public static final ConfigKey<Boolean> HTTP_METRICS_PLAINTEXT = KEYS.key(
            "http.metrics.plaintext",
            ConfigTypes.trueOrFalse(),
            "false",
            "With http.tls: whether a client with the token in auth.metrics.token.file may also read /metrics"
                    + " without TLS.");
    public static final ConfigKey<Boolean> HTTP_RECORDS_ENABLE = KEYS.key(
            "http.records.enable",
            ConfigTypes.trueOrFalse(),
            "false",
            "Whether http.port also serves records in JSON and accepts changes. The port is encrypted only with"
                    + " http.tls, and asks for a login only with auth.mode=on.");
    public static final ConfigKey<Boolean> HTTP_RECORDS_READ = KEYS.key(
            "http.records.read",
            ConfigTypes.trueOrFalse(),
            "false",
            "Whether http.port shows records, without accepting changes. http.records.enable includes this.");
    public static final ConfigKey<Set<String>> HTTP_RECORDS_MASK = KEYS.optional(
            "http.records.mask",
            ConfigTypes.names(),
            "Names whose values http.port never shows. They apply to the fields of JSON records at any depth, and to"
                    + " headers.");
    public static final ConfigKey<Boolean> CONSOLE_ENABLE = KEYS.key(
            "console.enable",
            ConfigTypes.trueOrFalse(),
            "true",
            "Brokers: whether http.port serves the console, together with the data about the cluster that the"
                    + " console shows. To show users and to make changes, the console also needs"
                    + " http.records.enable. With tls.mode=on it needs http.tls.");
    public static final ConfigKey<OptionalInt> SCHEMAS_PORT = KEYS.key(
            "schemas.port",
            ConfigTypes.portOrOff(),
            "off",
            "Brokers: the port of the schema registry, on client.host. With 'off' the broker also refuses the"
                    + " registry's gRPC calls.");
    public static final ConfigKey<OptionalInt> KAFKA_PORT = KEYS.key(
            "kafka.port",
            ConfigTypes.portOrOff(),
            "off",
            "Brokers: the port for Kafka clients, on client.host; or 'off'.");
    public static final ConfigKey<String> KAFKA_ADVERTISED_HOST = KEYS.optional(
            "kafka.advertised.host",
            ConfigTypes.host(),
            "The host name advertised to Kafka clients. The default is the name advertised to gRPC clients.");
    public static final ConfigKey<Integer> KAFKA_ADVERTISED_PORT = KEYS.optional(
            "kafka.advertised.port",
            ConfigTypes.integer(1, 65_535),
            "The port advertised to Kafka clients. The default is kafka.port.");
    public static final ConfigKey<OptionalInt> KAFKA_EXTERNAL_PORT = KEYS.key(
            "kafka.external.port",
            ConfigTypes.portOrOff(),
            "off",
            "Brokers: a second port for Kafka clients that reach the brokers at other addresses, such as clients"
                    + " outside a container network; or 'off'.");
    public static final ConfigKey<String> KAFKA_EXTERNAL_ADVERTISED_HOST = KEYS.optional(
            "kafka.external.advertised.host",
            ConfigTypes.host(),
            "The host name advertised to clients at kafka.external.port.");
    public static final ConfigKey<Integer> KAFKA_EXTERNAL_ADVERTISED_PORT = KEYS.optional(
            "kafka.external.advertised.port",
            ConfigTypes.integer(1, 65_535),
            "The port advertised to clients at kafka.external.port. The default is kafka.external.port.");
    public static final ConfigKey<Boolean> AUTO_CREATE_TOPICS_ENABLE = KEYS.dynamic(KEYS.key(
            "auto.create.topics.enable",
            ConfigTypes.trueOrFalse(),
            "false",
            "Brokers: whether a missing topic is created when a Kafka client asks for it."));
    public static final ConfigKey<Boolean> KAFKA_RECOMPRESSION_ENABLE = KEYS.clusterWide(KEYS.key(
            "kafka.recompression.enable",
            ConfigTypes.trueOrFalse(),
            "true",
            "Brokers: whether the batches of Kafka's producers are converted to their topic's compression.type, as in"
                    + " Kafka. Otherwise they are stored as sent."));
    public static final ConfigKey<Integer> GROUP_INITIAL_REBALANCE_DELAY_MS = KEYS.key(
            "group.initial.rebalance.delay.ms",
            ConfigTypes.millis(0, 600_000),
            "3000",
            "Brokers: how long an empty group of Kafka clients waits for more members after the first one joins, so"
                    + " that members that start together share one rebalance.");
    public static final ConfigKey<Boolean> GROUP_DISCONNECT_REMOVAL_ENABLE = KEYS.clusterWide(KEYS.key(
            "group.disconnect.removal.enable",
            ConfigTypes.trueOrFalse(),
            "false",
            "Brokers: whether a Kafka consumer without an instance id leaves its group once its connection has closed"
                    + " and it has missed two heartbeats. Otherwise it stays for its session timeout."));

    private NodeKeys() {}
}
