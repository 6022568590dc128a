package io.weirlog.server.config;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Durability;
import io.weirlog.log.CleanerConfig;
import io.weirlog.metadata.controller.LeaderBalancer;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.replication.scrub.ScrubConfig;
import io.weirlog.replication.sync.SyncConfig;
import io.weirlog.tls.TlsFiles;
import io.weirlog.tls.TlsVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/// The checked configuration of one node: every value is within the range that [ConfigKeys] states for it.
///
/// Made by [NodeConfigLoader] from what a user gave, or by [#embedded(Path)] for a node within a test or a tool.
///
/// @param clusterId the cluster that the node must belong to; absent: the one that its data are of, or a new one
/// @param dataDir the node's own folder
/// @param logs where and how a broker keeps its partitions' logs
/// @param loggingFormat what the node's own log looks like
/// @param newTopics defaults for new topics
/// @param archive absent: the node has no object store
/// @param settings what was read, in the order of [ConfigKeys]: clients can ask a node for it
public record NodeConfig(
        BrokerId nodeId,
        Set<Role> roles,
        Optional<String> clusterId,
        Path dataDir,
        Network network,
        Cluster cluster,
        Limits limits,
        Coordination coordination,
        Duration shutdownGrace,
        Logs logs,
        LoggingFormat loggingFormat,
        NewTopics newTopics,
        Optional<ArchiveConfig> archive,
        List<ConfigResult.Setting> settings) {

    public NodeConfig {
        roles = Collections.unmodifiableSet(EnumSet.copyOf(roles));
        settings = List.copyOf(settings);
    }

    /// Defaults for topics that are created without these.
    ///
    /// @param replicationFactor absent: 3, or as many as there are live brokers
    /// @param configs explicit topic configs by name
    public record NewTopics(int partitions, OptionalInt replicationFactor, Map<String, String> configs) {
        private static final int REPLICATION_FACTOR_MAX = 3;

        public NewTopics {
            configs = Collections.unmodifiableMap(new TreeMap<>(configs));
        }

        /// The replication factor while that many brokers are live.
        public int replicationFactor(int liveBrokers) {
            return replicationFactor.orElseGet(() -> Math.clamp(liveBrokers, 1, REPLICATION_FACTOR_MAX));
        }

        /// The configs of a topic with that many replicas. A default of `min.insync.replicas` above their number would
        /// keep such topics from being created: it counts up to there.
        public Map<String, String> configs(int replicas) {
            var reachable = new TreeMap<>(configs);
            reachable.computeIfPresent(
                    TopicConfigs.MIN_INSYNC_REPLICAS,
                    (_, value) -> Integer.parseInt(value) > replicas ? Integer.toString(Math.max(1, replicas)) : value);
            return reachable;
        }

        /// The configs that the metadata store for a new topic: its own, and these defaults.
        public Map<String, String> stored(Map<String, String> own, int replicas, int featureLevel) {
            var apart = Feature.LENIENT_CONFIGS.isIn(featureLevel);
            var stored = new TreeMap<String, String>();
            configs(replicas).forEach((name, value) -> stored.put(apart ? TopicConfigs.inherited(name) : name, value));
            stored.putAll(own);
            return stored;
        }
    }

    /// Where the node listens; a port 0 means any free one.
    ///
    /// @param clientHost the address that the client port is bound to
    /// @param advertisedHost the name that clients are told to use; absent: `clientHost`, or the machine's own name
    ///     where that is a wildcard address
    /// @param httpPort for metrics and probes, at `clientHost`; absent: none is opened
    /// @param kafka for Kafka's clients; absent: there is none
    /// @param tls how the ports are secured; absent: they are not
    /// @param auth what clients need to be let in
    /// @param http what `httpPort` serves
    public record Network(
            String clientHost,
            int clientPort,
            Optional<String> advertisedHost,
            int internalPort,
            int raftPort,
            OptionalInt httpPort,
            Optional<KafkaPort> kafka,
            Optional<Tls> tls,
            Auth auth,
            HttpConfig http) {
        public TlsMode tlsMode() {
            return tls.map(Tls::mode).orElse(TlsMode.OFF);
        }
    }

    /// Where Kafka's clients are served, at `clientHost`.
    ///
    /// @param port 0: any free one
    /// @param advertisedHost the name that they are told to use; absent: the one that other clients are told
    /// @param advertisedPort the port that they are told to use; absent: `port`
    /// @param createsTopics whether missing topics are created when clients look them up
    /// @param initialRebalanceMillis how long an empty group of theirs waits for further members
    /// @param external for clients that reach the brokers at other addresses; absent: there is none
    public record KafkaPort(
            int port,
            Optional<String> advertisedHost,
            OptionalInt advertisedPort,
            boolean createsTopics,
            int initialRebalanceMillis,
            Optional<ExternalPort> external) {}

    /// A second port for the same service. Its clients are told addresses of their own.
    ///
    /// @param port 0: any free one
    /// @param advertisedPort the port that they are told to use; absent: `port`
    public record ExternalPort(int port, String advertisedHost, OptionalInt advertisedPort) {}

    /// How connections are secured.
    ///
    /// @param files the node's own certificate, always there, and the authorities that it trusts
    /// @param nodeIdentity names that mark a certificate as a node's; one of them is enough
    /// @param reloadInterval how often the files are looked at for changes
    public record Tls(
            TlsMode mode,
            TlsFiles files,
            ClientAuth clientAuth,
            TlsVersion versionMin,
            List<IdentityPattern> nodeIdentity,
            Duration reloadInterval) {
        public Tls {
            nodeIdentity = List.copyOf(nodeIdentity);
        }
    }

    /// Whether clients must show a certificate.
    public enum ClientAuth {
        NONE,
        OPTIONAL,
        REQUIRED
    }

    /// Who clients are, and what they may do.
    ///
    /// @param superUsers who may do everything
    /// @param adminTokenFile has the token of one more
    /// @param certificateRules the first that fits names the user
    /// @param oidc whose tokens count besides Weirlog's own
    /// @param auditLogFile where changes and refusals are recorded; absent: the node's log
    /// @param strictTopicConfigs whether a topic's configs need a rule that allows DESCRIBE_CONFIGS
    public record Auth(
            AuthMode mode,
            Set<String> superUsers,
            Optional<Path> adminTokenFile,
            List<CertificateRule> certificateRules,
            List<OidcConfig> oidc,
            Optional<Path> auditLogFile,
            boolean strictTopicConfigs) {

        public Auth {
            superUsers = Set.copyOf(superUsers);
            certificateRules = List.copyOf(certificateRules);
            oidc = List.copyOf(oidc);
        }
    }

    /// How the node finds the others and is found by them.
    ///
    /// @param controllers the nodes that formed the metadata quorum; only this one in a cluster of one.
    ///     A controller that is not among them joins: it waits until it is added
    /// @param internalHost the address that the ports for other nodes are bound to
    /// @param internalAdvertisedHost the name that other nodes are told to use; absent: this node's own in
    ///     `controllers`, or the one that clients are told
    /// @param balance when the active controller elects preferred leaders
    public record Cluster(
            List<Controller> controllers,
            String internalHost,
            Optional<String> internalAdvertisedHost,
            Optional<String> rack,
            Liveness liveness,
            LeaderBalancer.Rules balance) {
        public Cluster {
            controllers = List.copyOf(controllers);
        }

        public Optional<Controller> controller(BrokerId id) {
            return controllers.stream()
                    .filter(controller -> controller.id().equals(id))
                    .findFirst();
        }
    }

    /// Where a controller is reached by other nodes. A port 0 is that of this node itself, and any free one.
    public record Controller(BrokerId id, String host, int raftPort, int internalPort) {}

    /// When a broker, the active controller or a disk counts as gone.
    ///
    /// @param sessionTimeoutMillis after a silence of so long
    /// @param brokenStreamGraceMillis so long after its connection broke
    /// @param electionTimeoutMillis a controller that hears no active one for so long stands for election
    /// @param diskTimeoutMillis a disk that takes longer for a write or sync counts as failed for now
    public record Liveness(
            int sessionTimeoutMillis, int brokenStreamGraceMillis, int electionTimeoutMillis, int diskTimeoutMillis) {}

    /// Bounds on what the node takes on at once.
    ///
    /// @param shards the threads that own partitions
    /// @param maxRequestBytes the largest request message, and so the largest batch
    /// @param requestMemoryBytes what all appends not yet answered may hold together
    /// @param maxFetchBytes the most bytes that one fetch or one delivery answers with
    /// @param produceMaxInFlightAppends the appends of one Produce stream not yet answered
    /// @param relayMaxInFlight requests of clients that wait for other brokers
    /// @param slowRequestMillis from when on a request is logged as slow; 0: none is
    /// @param clients what clients may take of it
    public record Limits(
            int shards,
            int maxRequestBytes,
            long requestMemoryBytes,
            int maxFetchBytes,
            int produceMaxInFlightAppends,
            int relayMaxInFlight,
            int slowRequestMillis,
            ClientLimits clients) {
        /// What the appends of one address may hold together: its share, but never less than the largest request needs.
        public long requestMemoryBytesPerAddress() {
            long share = requestMemoryBytes * clients.requestMemoryPercentPerAddress() / 100;
            return Math.max(share, Math.min(maxRequestBytes, requestMemoryBytes));
        }
    }

    /// @param timeoutMillisMax the longest transaction timeout that a producer may ask for
    /// @param idleMillisMin how long an unused transactional id is kept when memory is short
    /// @param idleMillisMax how long it is kept otherwise
    public record TransactionLimits(int timeoutMillisMax, int idleMillisMin, int idleMillisMax) {}

    /// Bounds on the state of coordinators.
    ///
    /// @param memoryBytes the heap for groups and transactions together
    /// @param topicCheckInterval how often the active controller checks the replicas of the internal topics
    public record Coordination(
            long memoryBytes,
            Duration topicCheckInterval,
            Durability queueDurability,
            GroupLimits groups,
            TransactionLimits transactions) {
        /// The heap for groups, again for transactions, and again for queues if there are any.
        public long memoryBytesPerKind() {
            return memoryBytes / 2;
        }
    }

    /// Bounds on each consumer group.
    public record GroupLimits(int membersMax, int sessionMillisMin, int sessionMillisMax, Duration offsetsRetention) {}

    /// Bounds on what clients take, all together or those at one address.
    ///
    /// @param connectionsMax open at the port for clients
    /// @param connectionsPerAddressMax of these
    /// @param callsPerAddressMax calls that the clients at one address may have open, streams among them
    /// @param requestMemoryPercentPerAddress of the memory for requests; 100: no bound
    public record ClientLimits(
            int connectionsMax,
            int connectionsPerAddressMax,
            int callsPerAddressMax,
            int requestMemoryPercentPerAddress) {}

    /// Where and how a broker keeps its partitions' logs.
    ///
    /// @param directories that the partitions are spread over, at least one
    /// @param recoveryThreads logs opened at the same time
    /// @param sync how they are made durable
    /// @param watermarkCheckpointInterval how often the high watermarks are noted
    /// @param replicaLagMax who was not caught up for longer leaves the in-sync set
    /// @param cleaner how logs are compacted
    /// @param reassignmentBytesPerSecond what is sent at most to replicas that are being added; empty: no bound
    /// @param directoryMoveBytesPerSecond replaces that rate for moves between directories, if it is present
    /// @param diskReserveBytes what producers leave free on the disk of each directory
    /// @param metricsPerPartition whether the size of each is told, beside the topics'
    /// @param groupLag how finely the lag of groups is told
    /// @param groupLagInterval how often it is looked up
    /// @param producerExpiration how long a partition remembers an idle producer
    public record Logs(
            List<Path> directories,
            int recoveryThreads,
            SyncConfig sync,
            Duration watermarkCheckpointInterval,
            Duration replicaLagMax,
            CleanerConfig cleaner,
            ScrubConfig scrub,
            OptionalLong reassignmentBytesPerSecond,
            OptionalLong directoryMoveBytesPerSecond,
            long diskReserveBytes,
            boolean metricsPerPartition,
            LagDetail groupLag,
            Duration groupLagInterval,
            Duration producerExpiration) {
        public Logs {
            directories = List.copyOf(directories);
        }
    }

    /// A single node with both roles and the defaults of everything, bound to free ports of the loopback interface.
    public static NodeConfig embedded(Path dataDir) {
        var sources = ConfigSources.NONE
                .withFlag(ConfigKeys.DATA_DIR, dataDir.toString())
                .withFlag(ConfigKeys.CLIENT_HOST, "127.0.0.1")
                .withFlag(ConfigKeys.CLIENT_PORT, "0")
                .withFlag(ConfigKeys.INTERNAL_PORT, "0")
                .withFlag(ConfigKeys.RAFT_PORT, "0")
                .withFlag(ConfigKeys.HTTP_PORT, "off");
        return switch (NodeConfigLoader.load(sources)) {
            case ConfigResult.Valid valid -> valid.config();
            case ConfigResult.Invalid(var problems) ->
                throw new IllegalStateException("the defaults contradict each other: " + problems);
        };
    }

    public boolean is(Role role) {
        return roles.contains(role);
    }

    /// Whether this node must belong to a cluster that it cannot make by itself.
    public boolean joinsOthers() {
        return cluster.controllers().size() > 1 || cluster.controller(nodeId).isEmpty() || !is(Role.CONTROLLER);
    }

    /// Whether the node's own configuration names it among several controllers that form the quorum.
    public boolean isFounderOfSeveral() {
        return is(Role.CONTROLLER)
                && cluster.controllers().size() > 1
                && cluster.controller(nodeId).isPresent();
    }
}
