package io.weirlog.server.config;

import io.weirlog.common.Durability;
import io.weirlog.log.store.StoreLocation.Checksum;
import io.weirlog.log.store.StoreLocation.CredentialSource;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.tls.TlsVersion;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/// Every key that a node knows.
public final class ConfigKeys {
    private static final int MIB = 1024 * 1024;
    private static final long GIB = 1024L * MIB;

    /// The upper limit of `max.request.bytes`, and so of any batch that any node has ever stored.
    public static final int BATCH_BYTES_MAX = 256 * MIB;

    static final long MOVE_RATE_MIN = 1024;
    static final long MOVE_RATE_MAX = 1024 * GIB;

    private static final List<ConfigKey<?>> DECLARED = new ArrayList<>();

    public static final ConfigKey<Integer> NODE_ID = key(
            "node.id",
            ConfigTypes.integer(0, Integer.MAX_VALUE),
            "1",
            "The id of the node: unique in the cluster, and never changed.");
    public static final ConfigKey<Set<Role>> ROLES = key(
            "roles",
            ConfigTypes.roles(),
            "broker,controller",
            "The node's roles: broker (stores partitions), controller (stores the metadata), or both.");
    public static final ConfigKey<String> CLUSTER_ID = optionalKey(
            "cluster.id",
            ConfigTypes.clusterId(),
            "The cluster that the node belongs to. Without it, the first start creates a new cluster.");
    public static final ConfigKey<Path> DATA_DIR =
            key("data.dir", ConfigTypes.folder(), "./weirlog-data", "The directory for all that the node stores.");
    public static final ConfigKey<List<Path>> DATA_DIRS = optionalKey(
            "data.dirs",
            ConfigTypes.folders(),
            "The directories for partitions, usually one for each disk. Without it, data.dir.");
    public static final ConfigKey<String> CLIENT_HOST =
            key("client.host", ConfigTypes.host(), "0.0.0.0", "The address that the port for clients is bound to.");
    public static final ConfigKey<Integer> CLIENT_PORT =
            key("client.port", ConfigTypes.port(), "7171", "The port for clients (gRPC).");
    public static final ConfigKey<String> CLIENT_ADVERTISED_HOST = optionalKey(
            "client.advertised.host",
            ConfigTypes.host(),
            "The host name advertised to clients. Without it, client.host, or the machine's name.");
    public static final ConfigKey<String> INTERNAL_HOST = optionalKey(
            "internal.host",
            ConfigTypes.host(),
            "The address that internal.port and raft.port are bound to. Without it, client.host.");
    public static final ConfigKey<Integer> INTERNAL_PORT =
            key("internal.port", ConfigTypes.port(), "7172", "The port for other nodes (gRPC).");
    public static final ConfigKey<String> INTERNAL_ADVERTISED_HOST = optionalKey(
            "internal.advertised.host",
            ConfigTypes.host(),
            "The host name advertised to other nodes. Without it, the node's own name in controller.quorum,"
                    + " or the one advertised to clients.");
    public static final ConfigKey<Integer> RAFT_PORT =
            key("raft.port", ConfigTypes.port(), "7173", "The port of the metadata quorum (Raft).");
    public static final ConfigKey<OptionalInt> HTTP_PORT = key(
            "http.port",
            ConfigTypes.portOrOff(),
            "7180",
            "The port for monitoring and the console (HTTP, on client.host): /metrics, /healthz and /readyz; or"
                    + " 'off'.");
    public static final ConfigKey<Boolean> HTTP_TLS = key(
            "http.tls",
            ConfigTypes.trueOrFalse(),
            "false",
            "Whether http.port uses TLS, with the certificates and settings of tls.mode. /healthz and /readyz also"
                    + " answer without TLS.");
    public static final ConfigKey<Boolean> HTTP_METRICS_PLAINTEXT = key(
            "http.metrics.plaintext",
            ConfigTypes.trueOrFalse(),
            "false",
            "With http.tls: whether the token in auth.metrics.token.file also reads /metrics without TLS.");
    public static final ConfigKey<Boolean> HTTP_RECORDS_ENABLE = key(
            "http.records.enable",
            ConfigTypes.trueOrFalse(),
            "false",
            "Whether http.port also serves records in JSON and accepts changes. The port is encrypted only with"
                    + " http.tls, and asks for a login only with auth.mode=on.");
    public static final ConfigKey<Boolean> HTTP_RECORDS_READ = key(
            "http.records.read",
            ConfigTypes.trueOrFalse(),
            "false",
            "Whether http.port shows records, without accepting changes. http.records.enable includes this.");
    public static final ConfigKey<Set<String>> HTTP_RECORDS_MASK = optionalKey(
            "http.records.mask",
            ConfigTypes.names(),
            "Fields whose values http.port never shows, at any depth of records in JSON, and headers of these names:"
                    + " a list such as password,iban.");
    public static final ConfigKey<Boolean> CONSOLE_ENABLE = key(
            "console.enable",
            ConfigTypes.trueOrFalse(),
            "true",
            "Brokers: whether http.port serves the console, and what it shows of the cluster. Users and"
                    + " changes also need http.records.enable. With tls.mode=on the console needs http.tls.");
    public static final ConfigKey<OptionalInt> SCHEMAS_PORT = key(
            "schemas.port",
            ConfigTypes.portOrOff(),
            "off",
            "Brokers: the port of the schema registry, on client.host; or 'off', with which the broker also refuses"
                    + " the registry's gRPC calls.");
    public static final ConfigKey<OptionalInt> KAFKA_PORT = key(
            "kafka.port",
            ConfigTypes.portOrOff(),
            "off",
            "Brokers: the port for Kafka clients, on client.host; or 'off'.");
    public static final ConfigKey<String> KAFKA_ADVERTISED_HOST = optionalKey(
            "kafka.advertised.host",
            ConfigTypes.host(),
            "The host name advertised to Kafka clients. Without it, the one advertised to other clients.");
    public static final ConfigKey<Integer> KAFKA_ADVERTISED_PORT = optionalKey(
            "kafka.advertised.port",
            ConfigTypes.integer(1, 65_535),
            "The port advertised to Kafka clients. Without it, kafka.port.");
    public static final ConfigKey<OptionalInt> KAFKA_EXTERNAL_PORT = key(
            "kafka.external.port",
            ConfigTypes.portOrOff(),
            "off",
            "Brokers: a second port for Kafka clients that reach the brokers at other addresses, such as clients"
                    + " outside a container network; or 'off'.");
    public static final ConfigKey<String> KAFKA_EXTERNAL_ADVERTISED_HOST = optionalKey(
            "kafka.external.advertised.host",
            ConfigTypes.host(),
            "The host name advertised to clients at kafka.external.port.");
    public static final ConfigKey<Integer> KAFKA_EXTERNAL_ADVERTISED_PORT = optionalKey(
            "kafka.external.advertised.port",
            ConfigTypes.integer(1, 65_535),
            "The port advertised to clients at kafka.external.port. Without it, kafka.external.port.");
    public static final ConfigKey<Boolean> AUTO_CREATE_TOPICS_ENABLE = dynamic(key(
            "auto.create.topics.enable",
            ConfigTypes.trueOrFalse(),
            "false",
            "Brokers: whether a missing topic is created when a Kafka client asks for it."));
    public static final ConfigKey<Boolean> KAFKA_RECOMPRESSION_ENABLE = clusterWide(key(
            "kafka.recompression.enable",
            ConfigTypes.trueOrFalse(),
            "true",
            "Brokers: whether the batches of Kafka's producers are converted to their topic's compression.type, as in"
                    + " Kafka. Otherwise they are stored as sent."));
    public static final ConfigKey<Integer> GROUP_INITIAL_REBALANCE_DELAY_MS = key(
            "group.initial.rebalance.delay.ms",
            ConfigTypes.integer(0, 600_000),
            "3000",
            "Brokers: how long an empty group of Kafka clients waits for more members after the first one joins, so"
                    + " that members that start together share one rebalance.");
    public static final ConfigKey<Boolean> KAFKA_GROUP_NAMES_STRICT = key(
            "kafka.group.names.strict",
            ConfigTypes.trueOrFalse(),
            "false",
            "Brokers: whether a new consumer group of Kafka clients is refused if a share group has its name, as in"
                    + " Kafka. Otherwise the broker logs a warning. Both need feature level 4.");
    public static final ConfigKey<TlsMode> TLS_MODE = key(
            "tls.mode",
            ConfigTypes.tlsMode(),
            "off",
            "Whether the ports for clients, nodes and Raft use TLS. With 'on' they accept nothing else. 'allow' and"
                    + " 'prefer' also accept plain text, so that a running cluster can change: with 'allow' the node"
                    + " connects to other nodes in plain text, with 'prefer' by TLS.");
    public static final ConfigKey<Path> TLS_CERTIFICATE = optionalKey(
            "tls.certificate",
            ConfigTypes.file(),
            "The node's certificate (PEM), followed by any intermediate certificates. The node reads a changed file"
                    + " again.");
    public static final ConfigKey<Path> TLS_KEY = optionalKey(
            "tls.key",
            ConfigTypes.file(),
            "The private key of tls.certificate (PEM: PKCS #8, PKCS #1 or SEC 1; not encrypted).");
    public static final ConfigKey<Path> TLS_CA = optionalKey(
            "tls.ca",
            ConfigTypes.file(),
            "The certificates (PEM) of the authorities that sign for nodes and clients of this cluster.");
    public static final ConfigKey<NodeConfig.ClientAuth> TLS_CLIENT_AUTH = key(
            "tls.client.auth",
            ConfigTypes.clientAuth(),
            "none",
            "Whether clients must present a certificate signed by an authority in tls.ca. Other nodes always must.");
    public static final ConfigKey<TlsVersion> TLS_MIN_VERSION =
            key("tls.min.version", ConfigTypes.tlsVersion(), "1.3", "The oldest version of TLS that the node accepts.");
    public static final ConfigKey<List<IdentityPattern>> TLS_NODE_IDENTITY = key(
            "tls.node.identity",
            ConfigTypes.identities(),
            "uri:" + IdentityPattern.NODE_URI,
            "The name in a certificate that marks it as a node's. Other nodes refuse a certificate without it.");
    public static final ConfigKey<Duration> TLS_RELOAD_INTERVAL = key(
            "tls.reload.interval",
            ConfigTypes.duration(Duration.ofMillis(10), Duration.ofDays(1)),
            "10s",
            "How often the node checks the TLS files for changes.");
    public static final ConfigKey<AuthMode> AUTH_MODE = key(
            "auth.mode",
            ConfigTypes.authMode(),
            "off",
            "Whether requests are authorized. 'observe' allows all, but logs and counts the requests that 'on' would de"
                    + "ny.");
    public static final ConfigKey<Set<String>> AUTH_SUPER_USERS = optionalKey(
            "auth.super.users", ConfigTypes.users(), "Users who may do everything, separated by semicolons.");
    public static final ConfigKey<Path> AUTH_ADMIN_TOKEN_FILE = optionalKey(
            "auth.admin.token.file",
            ConfigTypes.file(),
            "A file with a token of at least 32 characters. A client that presents it is the super user 'admin',"
                    + " even before any users exist. The node reads a changed file again.");
    public static final ConfigKey<Path> AUTH_METRICS_TOKEN_FILE = optionalKey(
            "auth.metrics.token.file",
            ConfigTypes.file(),
            "A file with a token of at least 32 characters that reads /metrics and nothing else. The node reads a"
                    + " changed file again.");
    public static final ConfigKey<Boolean> AUTH_TOPIC_CONFIGS_STRICT = key(
            "auth.topic.configs.strict",
            ConfigTypes.trueOrFalse(),
            "false",
            "Whether gRPC and HTTP show a topic's configs only to users with DESCRIBE_CONFIGS, as the Kafka port does."
                    + " Otherwise only a rule that denies this right hides them.");
    public static final ConfigKey<List<CertificateRule>> AUTH_CERTIFICATE_RULES = key(
            "auth.certificate.rules",
            ConfigTypes.certificateRules(),
            "DEFAULT",
            "Rules that turn a client's certificate into a user, as in Kafka's ssl.principal.mapping.rules. By"
                    + " default the user is the whole subject.");
    public static final ConfigKey<String> AUTH_OIDC_ISSUER = optionalKey(
            "auth.oidc.issuer",
            ConfigTypes.text(),
            "The issuer of the tokens (JWT) that log clients in: their claim 'iss'.");
    public static final ConfigKey<String> AUTH_OIDC_AUDIENCE = optionalKey(
            "auth.oidc.audience", ConfigTypes.text(), "The required audience of such tokens: their claim 'aud'.");
    public static final ConfigKey<String> AUTH_OIDC_KEYS = optionalKey(
            "auth.oidc.keys",
            ConfigTypes.fileOrUrl(),
            "The issuer's keys (JWKS), which the node reads again when they change. Without it, the issuer's discovery"
                    + " document names them.");
    public static final ConfigKey<Path> AUTH_OIDC_CA = optionalKey(
            "auth.oidc.ca",
            ConfigTypes.file(),
            "The authorities (PEM) that sign the provider's certificate. Without it, those that Java trusts.");
    public static final ConfigKey<Path> AUTH_OIDC_TOKEN_FILE = optionalKey(
            "auth.oidc.token.file",
            ConfigTypes.file(),
            "A file with the bearer token that the provider requires for its keys. It is read for each fetch.");
    public static final ConfigKey<String> AUTH_OIDC_USER_CLAIM =
            key("auth.oidc.user.claim", ConfigTypes.text(), "sub", "The claim of a token that names the user.");
    public static final ConfigKey<String> AUTH_OIDC_USER_PREFIX = optionalKey(
            "auth.oidc.user.prefix", ConfigTypes.text(), "The text that goes before the names of the issuer's users.");
    public static final ConfigKey<String> AUTH_OIDC_ROLES_CLAIM = key(
            "auth.oidc.roles.claim",
            ConfigTypes.text(),
            "groups",
            "The claim of a token that lists the user's roles, such as realm_access.roles, or 'none'.");
    public static final ConfigKey<String> AUTH_OIDC_ROLES_PREFIX = optionalKey(
            "auth.oidc.roles.prefix", ConfigTypes.text(), "The text that goes before the names of the issuer's roles.");
    public static final ConfigKey<Duration> AUTH_OIDC_CLOCK_SKEW = key(
            "auth.oidc.clock.skew",
            ConfigTypes.duration(Duration.ZERO, Duration.ofMinutes(10)),
            "30s",
            "How far the issuer's clock may differ from this node's.");
    public static final ConfigKey<Path> AUTH_TRAIL_FILE = optionalKey(
            "auth.trail.file",
            ConfigTypes.file(),
            "The file that records administrative changes, logins and refusals, as JSON lines. Without it, they go to the"
                    + " node's log.");
    public static final ConfigKey<List<VoterAddress>> CONTROLLER_QUORUM = optionalKey(
            "controller.quorum",
            ConfigTypes.voters(),
            "The nodes that keep the metadata, the same list on all nodes: ID@HOST[:RAFT_PORT[:INTERNAL_PORT]],..."
                    + " The default ports are this node's raft.port and internal.port. Without it, this node alone.");
    public static final ConfigKey<String> BROKER_RACK = optionalKey(
            "broker.rack",
            ConfigTypes.rack(),
            "The rack or zone of the node. The replicas of a partition are spread over racks.");
    public static final ConfigKey<Integer> BROKER_SESSION_TIMEOUT_MS = key(
            "broker.session.timeout.ms",
            ConfigTypes.integer(500, 600_000),
            "3000",
            "Controllers: how long a broker may be silent before it is fenced.");
    public static final ConfigKey<Integer> CONTROLLER_BROKEN_STREAM_GRACE_MS = key(
            "controller.broken.stream.grace.ms",
            ConfigTypes.integer(0, 600_000),
            "300",
            "Controllers: how long a broker whose connection broke has to reconnect.");
    public static final ConfigKey<Integer> CONTROLLER_ELECTION_TIMEOUT_MS = key(
            "controller.election.timeout.ms",
            ConfigTypes.integer(400, 60_000),
            "400",
            "Controllers: how long the active controller may be silent before an election starts. It grows up to"
                    + " eightfold while elections keep failing.");
    public static final ConfigKey<Integer> DISK_TIMEOUT_MS = key(
            "disk.timeout.ms",
            ConfigTypes.integer(500, 3_600_000),
            "3000",
            "How long a read, write or sync may take before its disk counts as failed, until it answers in time again.");
    public static final ConfigKey<Boolean> AUTO_LEADER_REBALANCE_ENABLE = clusterWide(key(
            "auto.leader.rebalance.enable",
            ConfigTypes.trueOrFalse(),
            "true",
            "Controllers: whether leadership returns to preferred leaders automatically."));
    public static final ConfigKey<Integer> LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS = clusterWide(key(
            "leader.imbalance.check.interval.seconds",
            ConfigTypes.integer(1, 86_400),
            "300",
            "Controllers: how often leader balance is checked."));
    public static final ConfigKey<Integer> LEADER_IMBALANCE_PER_BROKER_PERCENTAGE = clusterWide(key(
            "leader.imbalance.per.broker.percentage",
            ConfigTypes.integer(0, 100),
            "10",
            "Controllers: the leader imbalance allowed for each broker, in percent. Above it,"
                    + " leadership moves back to that broker."));
    public static final ConfigKey<Duration> INTERNAL_TOPICS_CHECK_INTERVAL = key(
            "internal.topics.check.interval",
            ConfigTypes.duration(Duration.ofMillis(100), Duration.ofHours(24)),
            "5s",
            "Controllers: how often the internal topics are checked for missing replicas.");
    public static final ConfigKey<Integer> SHARDS = key(
            "shards",
            ConfigTypes.integer(1, 256),
            Integer.toString(Math.clamp(Runtime.getRuntime().availableProcessors(), 1, 256)),
            "The threads that own partitions; by default one for each processor.");
    public static final ConfigKey<Integer> MAX_REQUEST_BYTES = key(
            "max.request.bytes",
            ConfigTypes.bytesInt(64 * 1024, BATCH_BYTES_MAX),
            "8MiB",
            "The size of the largest request, and so of the largest record batch. Kafka clients may write larger"
                    + " batches unless this key is set.");
    public static final ConfigKey<Long> REQUEST_MEMORY_BYTES = key(
            "request.memory.bytes",
            ConfigTypes.bytesLong(MIB, 64 * GIB),
            Units.showBytes(requestMemoryBytesDefault(Runtime.getRuntime().maxMemory())),
            "The memory for all appends in flight; by default an eighth of the heap.");
    public static final ConfigKey<Integer> REQUEST_MEMORY_PERCENT_PER_ADDRESS = key(
            "request.memory.percent.per.address",
            ConfigTypes.integer(1, 100),
            "75",
            "The percentage of request.memory.bytes that appends from one address may hold, but always enough for"
                    + " one request. Further appends get OVERLOADED. 100: all of it.");
    public static final ConfigKey<Long> COORDINATOR_MEMORY_BYTES = key(
            "coordinator.memory.bytes",
            ConfigTypes.bytesLong(MIB, 1024 * GIB),
            Units.showBytes(Math.max(MIB, Runtime.getRuntime().maxMemory() / 4 / MIB * MIB)),
            "The heap for the state of coordinators, half for groups and half for transactions; by default a quarter"
                    + " of the heap. Queues may take another half. Each user gets a share.");
    /// The registry's copy must fit into one object of the archive, or uploads would wait for ever.
    public static final ConfigKey<Long> SCHEMAS_MAX_BYTES = key(
            "schemas.max.bytes",
            ConfigTypes.bytesLong(MIB, 512 * MIB),
            Units.showBytes(Math.clamp(Runtime.getRuntime().maxMemory() / 8 / MIB * MIB, MIB, 512 * MIB)),
            "The heap for all schemas and versions; by default an eighth of the heap, up to 512MiB. The value of the"
                    + " broker that coordinates the registry counts, even if its schemas.port is off.");
    public static final ConfigKey<Durability> QUEUE_DURABILITY = key(
            "queue.durability",
            ConfigTypes.durability(),
            "fsync",
            "The durability class of the state of all queues. The broker that creates the first queue of a cluster"
                    + " fixes it for good.");
    public static final ConfigKey<Boolean> QUEUE_LONG_RETRIES_ENABLE = clusterWide(key(
            "queue.long.retries.enable",
            ConfigTypes.trueOrFalse(),
            "true",
            "Whether a new queue retries a failed job for hours by default. Otherwise its defaults are 5 attempts,"
                    + " a backoff of up to 5 min, and no crash limit. Existing queues keep their settings."));
    public static final ConfigKey<Integer> GROUP_MAX_SIZE =
            key("group.max.size", ConfigTypes.integer(1, 10_000), "1000", "How many members a group may have.");
    public static final ConfigKey<Integer> GROUP_MIN_SESSION_TIMEOUT_MS = key(
            "group.min.session.timeout.ms",
            ConfigTypes.integer(1_000, 10_000),
            "1000",
            "The shortest session timeout that a member of a group may ask for.");
    public static final ConfigKey<Integer> GROUP_MAX_SESSION_TIMEOUT_MS = key(
            "group.max.session.timeout.ms",
            ConfigTypes.integer(45_000, 86_400_000),
            "1800000",
            "The longest session timeout that a member of a group may ask for.");
    public static final ConfigKey<Integer> OFFSETS_RETENTION_MINUTES = key(
            "offsets.retention.minutes",
            ConfigTypes.integer(1, Integer.MAX_VALUE),
            "10080",
            "How long committed offsets stay after the last member of their group left, or after the commit if that"
                    + " is later.");
    public static final ConfigKey<Integer> TRANSACTION_MAX_TIMEOUT_MS = key(
            "transaction.max.timeout.ms",
            ConfigTypes.integer(60_000, 86_400_000),
            "3600000",
            "The longest transaction timeout that a producer may ask for.");
    public static final ConfigKey<Integer> TRANSACTIONAL_ID_EXPIRATION_MS = key(
            "transactional.id.expiration.ms",
            ConfigTypes.integer(60_000, Integer.MAX_VALUE),
            "604800000",
            "How long an unused transactional id is kept while there is memory for it.");
    public static final ConfigKey<Integer> TRANSACTIONAL_ID_MIN_IDLE_MS = key(
            "transactional.id.min.idle.ms",
            ConfigTypes.integer(0, Integer.MAX_VALUE),
            "900000",
            "How long an unused transactional id is kept when memory is short, unless its timeout is shorter.");
    public static final ConfigKey<Integer> MAX_FETCH_BYTES = key(
            "max.fetch.bytes",
            ConfigTypes.bytesInt(64 * 1024, 256 * MIB),
            "16MiB",
            "The maximum size of a fetch response.");
    public static final ConfigKey<Integer> PRODUCE_MAX_IN_FLIGHT_APPENDS = key(
            "produce.max.in.flight.appends",
            ConfigTypes.integer(1, 65_536),
            "256",
            "How many appends of one Produce stream may wait for an answer. At the limit the broker stops reading"
                    + " the stream.");
    public static final ConfigKey<Integer> RELAY_MAX_IN_FLIGHT = key(
            "relay.max.in.flight",
            ConfigTypes.integer(1, 1_000_000),
            "10000",
            "How many client requests of one kind, such as appends, may wait for other brokers. Further requests get"
                    + " OVERLOADED.");
    public static final ConfigKey<Integer> SLOW_REQUEST_MS = dynamic(key(
            "slow.request.ms",
            ConfigTypes.integer(0, 600_000),
            "1000",
            "Slower requests are logged with the time spent in each stage, at most ten a second."
                    + " 0 turns this off."));
    public static final ConfigKey<LoggingFormat> LOGGING_FORMAT = key(
            "logging.format",
            ConfigTypes.loggingFormat(),
            "text",
            "The format of the node's log: text on standard error, or JSON lines on standard output.");
    public static final ConfigKey<LogLevel> LOGGING_LEVEL = dynamic(key(
            "logging.level",
            ConfigTypes.logLevel(),
            "info",
            "The level of Weirlog's own loggers. logging.level.LOGGER sets that of one package or class."));
    public static final ConfigKey<Integer> CLIENT_MAX_CONNECTIONS = dynamic(key(
            "client.max.connections",
            ConfigTypes.integer(1, 10_000_000),
            "20000",
            "How many connections clients may have open at client.port and kafka.port together. Further ones are"
                    + " refused. Each is an open file."));
    public static final ConfigKey<Integer> CLIENT_MAX_CONNECTIONS_PER_ADDRESS = dynamic(key(
            "client.max.connections.per.address",
            ConfigTypes.integer(1, 10_000_000),
            "10000",
            "How many of these connections may come from one address. Clients behind one proxy share an address."));
    public static final ConfigKey<Integer> CLIENT_MAX_CALLS_PER_ADDRESS = key(
            "client.max.calls.per.address",
            ConfigTypes.integer(1, 10_000_000),
            "10000",
            "How many calls, streams included, clients at one address may have open. Further calls get OVERLOADED."
                    + " Clients behind one proxy share an address.");
    public static final ConfigKey<Duration> SHUTDOWN_GRACE = key(
            "shutdown.grace",
            ConfigTypes.duration(Duration.ZERO, Duration.ofHours(1)),
            "10s",
            "How long a stopping node lets requests in flight finish.");
    public static final ConfigKey<Integer> RECOVERY_THREADS = key(
            "recovery.threads",
            ConfigTypes.integer(1, 256),
            Integer.toString(Math.clamp(Runtime.getRuntime().availableProcessors(), 2, 256)),
            "How many logs a starting node opens and recovers at the same time; by default one for each processor,"
                    + " but at least 2.");
    public static final ConfigKey<Integer> LOG_SYNC_THREADS = key(
            "log.sync.threads",
            ConfigTypes.integer(1, 256),
            "2",
            "The threads for each data directory that sync logs with durability=fsync.");
    public static final ConfigKey<Boolean> LOG_SYNC_SHARED_ENABLE = key(
            "log.sync.shared.enable",
            ConfigTypes.trueOrFalse(),
            "true",
            "Whether one syncfs may serve all waiting logs of a data directory, if the file system supports it. It"
                    + " also writes out the data of other programs on that file system.");
    public static final ConfigKey<Boolean> LOG_SYNC_JOURNAL_ENABLE = key(
            "log.sync.journal.enable",
            ConfigTypes.trueOrFalse(),
            "true",
            "Whether small appends become durable through one journal for each data directory, from feature level 3.");
    public static final ConfigKey<Long> DISK_RESERVE = dynamic(key(
            "disk.reserve",
            ConfigTypes.bytesLong(0, 1024 * GIB),
            "256MiB",
            "The space that producers must leave free on the disk of a data directory. When no more is left, appends"
                    + " to its partitions are refused; reading and deleting go on."));
    public static final ConfigKey<Integer> HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS = key(
            "replica.high.watermark.checkpoint.interval.ms",
            ConfigTypes.integer(10, 600_000),
            "5000",
            "How often a broker saves the high watermarks of its partitions.");
    public static final ConfigKey<Integer> REPLICA_LAG_TIME_MAX_MS = key(
            "replica.lag.time.max.ms",
            ConfigTypes.integer(500, 600_000),
            "30000",
            "How long a follower may be behind its leader before it leaves the in-sync set. Producers with acks=all"
                    + " then no longer wait for it.");
    public static final ConfigKey<Integer> LOG_CLEANER_THREADS = key(
            "log.cleaner.threads",
            ConfigTypes.integer(1, 64),
            "1",
            "The threads that compact topics with cleanup.policy=compact.");
    public static final ConfigKey<Long> LOG_CLEANER_DEDUPE_BUFFER_SIZE = key(
            "log.cleaner.dedupe.buffer.size",
            ConfigTypes.bytesLong(MIB, 64 * GIB),
            "128MiB",
            "The memory outside the heap in which all compacting threads together remember keys: 32 bytes for each"
                    + " key.");
    public static final ConfigKey<Long> LOG_CLEANER_IO_MAX_BYTES_PER_SECOND = dynamic(optionalKey(
            "log.cleaner.io.max.bytes.per.second",
            ConfigTypes.bytesLong(64 * 1024, 1024 * GIB),
            "How much all compacting threads together may read and write. Without it, there is no limit."));
    public static final ConfigKey<Integer> LOG_CLEANER_BACKOFF_MS = key(
            "log.cleaner.backoff.ms",
            ConfigTypes.integer(1, Integer.MAX_VALUE),
            "15000",
            "How long a compacting thread waits after it found nothing to do.");
    public static final ConfigKey<OptionalLong> SCRUB_BYTES_PER_SECOND = dynamic(key(
            "scrub.bytes.per.second",
            ConfigTypes.bytesOr("off", 64 * 1024, 1024 * GIB),
            "4MiB",
            "How fast the scrubber reads each data directory to find damaged segments and indexes."));
    public static final ConfigKey<Duration> SCRUB_INTERVAL = dynamic(key(
            "scrub.interval",
            ConfigTypes.duration(Duration.ofMillis(100), Duration.ofDays(7)),
            "1h",
            "The minimum time between the starts of two passes of the scrubber over a data directory."));
    public static final ConfigKey<OptionalLong> REASSIGNMENT_BYTES_PER_SECOND = dynamic(key(
            "reassignment.bytes.per.second",
            ConfigTypes.bytesOr("unlimited", MOVE_RATE_MIN, MOVE_RATE_MAX),
            "64MiB",
            "How much the broker may send to all replicas together that are being added to partitions that it leads."
                    + " Replicas in sync are not throttled."));
    public static final ConfigKey<Long> LEADER_THROTTLED_RATE = kafkaThrottle(
            "leader.replication.throttled.rate",
            "Replaces reassignment.bytes.per.second while it is set, within the range of that key."
                    + " kafka-reassign-partitions sets it with --throttle, and removes it with --verify.");
    public static final ConfigKey<Long> FOLLOWER_THROTTLED_RATE = kafkaThrottle(
            "follower.replication.throttled.rate", "Stored for Kafka's tools, without an effect: leaders limit moves.");
    public static final ConfigKey<Long> LOG_DIRS_THROTTLED_RATE = kafkaThrottle(
            "replica.alter.log.dirs.io.max.bytes.per.second",
            "Replaces reassignment.bytes.per.second for moves between the disks of a broker, while it is set.");
    public static final ConfigKey<Boolean> BALANCE_AUTO = clusterWide(
            key(
                    "balance.auto",
                    ConfigTypes.trueOrFalse(),
                    "false",
                    "Whether the cluster replaces offline replicas, and rebalances when a broker is added or a disk fills up."));
    public static final ConfigKey<Duration> BALANCE_DEAD_BROKER_TIMEOUT = clusterWide(
            key(
                    "balance.dead.broker.timeout",
                    ConfigTypes.duration(Duration.ofSeconds(1), Duration.ofDays(365)),
                    "30m",
                    "How long a replica may be offline, on a fenced broker or a faulty disk, before balance.auto replaces it."));
    public static final ConfigKey<Integer> BALANCE_DISK_PERCENT = clusterWide(key(
            "balance.disk.percent",
            ConfigTypes.integer(10, 100),
            "80",
            "How full a rebalance may make a disk. A disk that is 5 points fuller gives replicas away."));
    public static final ConfigKey<ArchiveTypes.Url> ARCHIVE_URL = optionalKey(
            "archive.url",
            ArchiveTypes.url(),
            "The store of the archive: a directory that all brokers share, or a bucket. Without it, there"
                    + " is no archive.");
    public static final ConfigKey<Integer> ARCHIVE_INTERVAL_MS = key(
            "archive.interval.ms",
            ConfigTypes.integer(10, Integer.MAX_VALUE),
            "600000",
            "How long a partition's records wait for an upload while they are fewer than" + " archive.round.bytes.");
    public static final ConfigKey<Integer> ARCHIVE_ROUND_BYTES = key(
            "archive.round.bytes",
            ConfigTypes.bytesInt(1024, 1024 * MIB),
            "64MiB",
            "How many bytes of a partition start an upload at once. Objects have about this size at most.");
    public static final ConfigKey<Long> ARCHIVE_KEEP_MS = key(
            "archive.keep.ms",
            ConfigTypes.millis(Duration.ofDays(3650)),
            "86400000",
            "How long objects stay in the store after retention dropped them."
                    + " A deleted topic can be restored for this long, and its objects stay twice as long.");
    public static final ConfigKey<Integer> ARCHIVE_CHECKPOINT_INTERVAL_MS = key(
            "archive.checkpoint.interval.ms",
            ConfigTypes.integer(10, Integer.MAX_VALUE),
            "60000",
            "How often the metadata and the groups' offsets are uploaded for a restore.");
    public static final ConfigKey<Path> ARCHIVE_CACHE_DIR = optionalKey(
            "archive.cache.dir",
            ConfigTypes.folder(),
            "The directory in which the broker creates its cache of archived records. Without it," + " data.dir.");
    public static final ConfigKey<Long> ARCHIVE_CACHE_BYTES =
            key("archive.cache.bytes", ConfigTypes.bytesLong(MIB, 1024 * GIB), "1GiB", "The disk space of that cache.");
    public static final ConfigKey<Integer> ARCHIVE_UPLOAD_THREADS = key(
            "archive.upload.threads",
            ConfigTypes.integer(1, 64),
            "4",
            "How many uploads, listings and deletions the broker runs at once.");
    public static final ConfigKey<Integer> ARCHIVE_READ_THREADS = key(
            "archive.read.threads", ConfigTypes.integer(1, 256), "8", "How many downloads the broker runs at once.");
    public static final ConfigKey<URI> ARCHIVE_S3_ENDPOINT = optionalKey(
            "archive.s3.endpoint",
            ArchiveTypes.endpoint(),
            "The address of a service with the API of S3. Without it, Amazon's address for the region.");
    public static final ConfigKey<String> ARCHIVE_S3_REGION =
            key("archive.s3.region", ArchiveTypes.region(), "us-east-1", "The bucket's region.");
    public static final ConfigKey<Boolean> ARCHIVE_S3_PATH_STYLE = optionalKey(
            "archive.s3.path.style",
            ConfigTypes.trueOrFalse(),
            "Whether the bucket's name goes into the path instead of the host name. Without it, true if"
                    + " archive.s3.endpoint is set.");
    public static final ConfigKey<Path> ARCHIVE_S3_CA = optionalKey(
            "archive.s3.ca",
            ConfigTypes.file(),
            "The authorities (PEM) that may sign the service's certificate. Without it, those that Java" + " trusts.");
    public static final ConfigKey<CredentialSource> ARCHIVE_S3_CREDENTIALS_SOURCE = optionalKey(
            "archive.s3.credentials.source",
            ArchiveTypes.credentialSource(),
            "The only source of credentials that is asked. Without it, 'file' if"
                    + " archive.s3.credentials.file is set, otherwise 'environment'.");
    public static final ConfigKey<Path> ARCHIVE_S3_CREDENTIALS_FILE = optionalKey(
            "archive.s3.credentials.file",
            ConfigTypes.file(),
            "A file with the lines aws_access_key_id=... and aws_secret_access_key=... A change needs no"
                    + " restart.");
    public static final ConfigKey<Integer> ARCHIVE_S3_TIMEOUT_MS = key(
            "archive.s3.timeout.ms",
            ConfigTypes.integer(100, 3_600_000),
            "120000",
            "The deadline of each attempt of a request to the service, with its transfer.");
    public static final ConfigKey<Checksum> ARCHIVE_S3_CHECKSUM = key(
            "archive.s3.checksum",
            ArchiveTypes.checksum(),
            "md5",
            "The checksum that each upload carries. S3 Express does not accept md5.");
    public static final ConfigKey<String> ARCHIVE_S3_ENCRYPTION = optionalKey(
            "archive.s3.encryption",
            ArchiveTypes.encryption(),
            "The server-side encryption that each upload requests. Without it, the bucket's default.");
    public static final ConfigKey<String> ARCHIVE_S3_KMS_KEY = optionalKey(
            "archive.s3.kms.key",
            ArchiveTypes.kmsKey(),
            "The key for that encryption. Without it, the service chooses.");
    public static final ConfigKey<String> ARCHIVE_S3_STORAGE_CLASS = optionalKey(
            "archive.s3.storage.class",
            ArchiveTypes.storageClass(),
            "The storage class of objects with records. Without it, the bucket's default.");
    public static final ConfigKey<URI> ARCHIVE_S3_PROXY = optionalKey(
            "archive.s3.proxy",
            ArchiveTypes.proxy(),
            "The HTTP proxy for requests to the service. The variables HTTP_PROXY and HTTPS_PROXY are not read.");
    public static final ConfigKey<Boolean> METRICS_PER_PARTITION = key(
            "metrics.per.partition",
            ConfigTypes.trueOrFalse(),
            "false",
            "Whether /metrics shows the size of each partition, for the 10,000 largest. Otherwise it shows only the"
                    + " sizes of topics.");
    public static final ConfigKey<LagDetail> METRICS_GROUP_LAG = key(
            "metrics.group.lag",
            ConfigTypes.lagDetail(),
            "topic",
            "How finely /metrics shows the lag of groups: 'off', or by 'group', 'topic' or 'partition'. Each broker"
                    + " covers 1,000 of the groups that it coordinates, in up to 10,000 rows.");
    public static final ConfigKey<Duration> METRICS_GROUP_LAG_INTERVAL = key(
            "metrics.group.lag.interval",
            ConfigTypes.duration(Duration.ofSeconds(1), Duration.ofHours(1)),
            "30s",
            "How often groups and queues are measured for /metrics.");
    public static final ConfigKey<Integer> PRODUCER_ID_EXPIRATION_MS = key(
            "producer.id.expiration.ms",
            ConfigTypes.integer(1, Integer.MAX_VALUE),
            "86400000",
            "How long a partition remembers a producer that appends nothing and has no open transaction.");
    public static final ConfigKey<Integer> NUM_PARTITIONS = dynamic(key(
            "num.partitions",
            ConfigTypes.integer(1, MetadataLimits.PARTITIONS_PER_TOPIC_MAX),
            "1",
            "The number of partitions of a new topic, unless the request names another."));
    public static final ConfigKey<Integer> DEFAULT_REPLICATION_FACTOR = dynamic(optionalKey(
            "default.replication.factor",
            ConfigTypes.integer(1, MetadataLimits.REPLICAS_PER_PARTITION_MAX),
            "The number of replicas of a new topic's partitions, unless the request names another. Without it, 3, or"
                    + " the number of brokers if that is lower."));

    /// All keys in the order of their declaration, in which they are shown. Must follow the last key.
    public static final List<ConfigKey<?>> ALL = List.copyOf(DECLARED);

    /// The prefix is followed by the name of a topic config; see [io.weirlog.metadata.core.TopicConfigs].
    public static final String TOPIC_DEFAULTS_PREFIX = "topic.defaults.";

    /// The prefix is followed by an additional OpenID provider's name, a dot, and the suffix of an `auth.oidc.…` key.
    public static final String OIDC_PROVIDERS_PREFIX = "auth.oidc.providers.";

    /// The prefix is followed by the name of a logger: a package or a class.
    public static final String LOGGER_PREFIX = "logging.level.";

    private ConfigKeys() {}

    /// An eighth of the heap, but enough for a few of the largest requests and no more than a GiB.
    static long requestMemoryBytesDefault(long heapBytesMax) {
        return Math.clamp(heapBytesMax / 8 / MIB * MIB, 32L * MIB, GIB);
    }

    private static <T> ConfigKey<T> key(String name, ConfigType<T> type, String defaultText, String doc) {
        return declared(new ConfigKey<>(name, type, Optional.of(defaultText), doc));
    }

    private static <T> ConfigKey<T> optionalKey(String name, ConfigType<T> type, String doc) {
        return declared(new ConfigKey<>(name, type, Optional.empty(), doc));
    }

    private static ConfigKey<Long> kafkaThrottle(String name, String doc) {
        return dynamic(optionalKey(name, ConfigTypes.anyBytes(), doc));
    }

    /// Lets a key change at run time, for the cluster or one node. Its users must read it from [LiveConfig].
    private static <T> ConfigKey<T> dynamic(ConfigKey<T> key) {
        return scoped(key, ConfigKey.Scope.NODE);
    }

    /// As [#dynamic], for a key that cannot be set for one node.
    private static <T> ConfigKey<T> clusterWide(ConfigKey<T> key) {
        return scoped(key, ConfigKey.Scope.CLUSTER);
    }

    private static <T> ConfigKey<T> scoped(ConfigKey<T> key, ConfigKey.Scope scope) {
        DECLARED.remove(key);
        return declared(new ConfigKey<>(key.name(), key.type(), key.defaultText(), key.doc(), scope));
    }

    private static <T> ConfigKey<T> declared(ConfigKey<T> key) {
        DECLARED.add(key);
        return key;
    }
}
