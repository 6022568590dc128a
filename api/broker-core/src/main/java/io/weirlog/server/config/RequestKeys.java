package io.weirlog.server.config;

import static io.weirlog.server.config.KeyList.GIB;
import static io.weirlog.server.config.KeyList.MIB;

import io.weirlog.common.Durability;
import io.weirlog.memory.FixedPool;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The keys for serving requests: their limits, their coordinators, and logging.
public final class RequestKeys {
    /// The upper limit of `max.request.bytes`, and so of any batch that any node has ever stored.
    public static final int BATCH_BYTES_MAX = 256 * MIB;

    static final KeyList KEYS = new KeyList();

    public static final ConfigKey<Integer> SHARDS = KEYS.key(
            "shards",
            ConfigTypes.integer(1, 256),
            Integer.toString(Math.clamp(Runtime.getRuntime().availableProcessors(), 1, 256)),
            "The number of threads that own partitions; by default one for each processor.");
    public static final ConfigKey<Integer> MAX_REQUEST_BYTES = KEYS.key(
            "max.request.bytes",
            ConfigTypes.bytesInt(64 * 1024, BATCH_BYTES_MAX),
            "8MiB",
            "The size of the largest request, and so of the largest record batch. Kafka clients may write larger"
                    + " batches unless this key is set.");
    public static final ConfigKey<Long> REQUEST_MEMORY_BYTES = KEYS.key(
            "request.memory.bytes",
            ConfigTypes.bytesLong(MIB, 64 * GIB),
            Units.showBytes(requestMemoryBytesDefault(FixedPool.HEAP_BYTES)),
            "The memory for all appends in flight; by default an eighth of the heap.");
    public static final ConfigKey<Integer> REQUEST_MEMORY_PERCENT_PER_ADDRESS = KEYS.key(
            "request.memory.percent.per.address",
            ConfigTypes.integer(1, 100),
            "75",
            "The percentage of request.memory.bytes that appends from one address may hold. One request always fits,"
                    + " and further appends get OVERLOADED. With 100, one address may use all of the memory.");
    public static final ConfigKey<Long> COORDINATOR_MEMORY_BYTES = KEYS.key(
            "coordinator.memory.bytes",
            ConfigTypes.bytesLong(MIB, 1024 * GIB),
            Units.showBytes(Math.max(MIB, FixedPool.HEAP_BYTES / 4 / MIB * MIB)),
            "The heap for the state of coordinators; by default a quarter of the heap. Half of it is for groups,"
                    + " and half for transactions. Queues may use a further half of this size. Each user gets a"
                    + " share of this memory.");
    /// The registry's copy must fit into one object of the archive, or uploads would wait for ever.
    public static final ConfigKey<Long> SCHEMAS_MAX_BYTES = KEYS.key(
            "schemas.max.bytes",
            ConfigTypes.bytesLong(MIB, 512 * MIB),
            Units.showBytes(Math.clamp(FixedPool.HEAP_BYTES / 8 / MIB * MIB, MIB, 512 * MIB)),
            "The heap for all schemas and versions; by default an eighth of the heap, up to 512MiB. Only the value"
                    + " on the broker that coordinates the registry applies, even if that broker's schemas.port is"
                    + " off.");
    public static final ConfigKey<Durability> QUEUE_DURABILITY = KEYS.key(
            "queue.durability",
            ConfigTypes.durability(),
            "fsync",
            "The durability with which all queues store their state. The broker that creates a cluster's first"
                    + " queue applies its own value, which cannot be changed afterwards.");
    public static final ConfigKey<Integer> GROUP_MAX_SIZE =
            KEYS.key("group.max.size", ConfigTypes.integer(1, 10_000), "1000", "How many members a group may have.");
    public static final ConfigKey<Integer> GROUP_MIN_SESSION_TIMEOUT_MS = KEYS.key(
            "group.min.session.timeout.ms",
            ConfigTypes.millis(1_000, 10_000),
            "1000",
            "The shortest session timeout that a member of a group may ask for.");
    public static final ConfigKey<Integer> GROUP_MAX_SESSION_TIMEOUT_MS = KEYS.key(
            "group.max.session.timeout.ms",
            ConfigTypes.millis(45_000, 86_400_000),
            "1800000",
            "The longest session timeout that a member of a group may ask for.");
    public static final ConfigKey<Integer> OFFSETS_RETENTION_MINUTES = KEYS.optional(
            "offsets.retention.minutes",
            ConfigTypes.time(TimeUnit.MINUTES, 1, Integer.MAX_VALUE),
            "How long a group's committed offsets are kept after its last member has left, or after their commit if"
                    + " that is later. Without this key they stay until their user needs the memory, and at least for"
                    + " seven days.");
    public static final ConfigKey<Integer> TRANSACTION_MAX_TIMEOUT_MS = KEYS.key(
            "transaction.max.timeout.ms",
            ConfigTypes.millis(60_000, 86_400_000),
            "3600000",
            "The longest transaction timeout that a producer may ask for.");
    public static final ConfigKey<Integer> TRANSACTIONAL_ID_EXPIRATION_MS = KEYS.key(
            "transactional.id.expiration.ms",
            ConfigTypes.millis(60_000, Integer.MAX_VALUE),
            "604800000",
            "How long an unused transactional id is kept while there is memory for it.");
    public static final ConfigKey<Integer> TRANSACTIONAL_ID_MIN_IDLE_MS = KEYS.key(
            "transactional.id.min.idle.ms",
            ConfigTypes.millis(0, Integer.MAX_VALUE),
            "900000",
            "How long an unused transactional id is kept when memory is short. If the id's transaction timeout is"
                    + " shorter, the id is kept only for that timeout.");
    public static final ConfigKey<Integer> MAX_FETCH_BYTES = KEYS.key(
            "max.fetch.bytes",
            ConfigTypes.bytesInt(64 * 1024, 256 * MIB),
            "16MiB",
            "The maximum size of a fetch response.");
    public static final ConfigKey<Integer> PRODUCE_MAX_IN_FLIGHT_APPENDS = KEYS.key(
            "produce.max.in.flight.appends",
            ConfigTypes.integer(1, 65_536),
            "256",
            "How many appends of one Produce stream may wait for an answer. At the limit the broker stops reading"
                    + " the stream.");
    public static final ConfigKey<Integer> RELAY_MAX_IN_FLIGHT = KEYS.key(
            "relay.max.in.flight",
            ConfigTypes.integer(1, 1_000_000),
            "10000",
            "How many client requests of one kind, such as appends, may wait for other brokers. Further requests get"
                    + " OVERLOADED.");
    public static final ConfigKey<Integer> SLOW_REQUEST_MS = KEYS.dynamic(KEYS.key(
            "slow.request.ms",
            ConfigTypes.millis(0, 600_000),
            "1000",
            "Requests that take this long or longer are logged with the time spent in each stage, at most ten a"
                    + " second. 0 turns this off."));
    public static final ConfigKey<LoggingFormat> LOGGING_FORMAT = KEYS.key(
            "logging.format",
            ConfigTypes.loggingFormat(),
            "text",
            "The format of the node's log: text on standard error, or JSON lines on standard output.");
    public static final ConfigKey<LogLevel> LOGGING_LEVEL = KEYS.dynamic(KEYS.key(
            "logging.level",
            ConfigTypes.logLevel(),
            "info",
            "The level of Weirlog's own loggers. logging.level.LOGGER sets that of one package or class."));
    public static final ConfigKey<Integer> CLIENT_MAX_CONNECTIONS = KEYS.dynamic(KEYS.key(
            "client.max.connections",
            ConfigTypes.integer(1, 10_000_000),
            "20000",
            "How many connections clients may have open at client.port and kafka.port together. Further ones are"
                    + " refused. Each is an open file."));
    public static final ConfigKey<Integer> CLIENT_MAX_CONNECTIONS_PER_ADDRESS = KEYS.dynamic(KEYS.key(
            "client.max.connections.per.address",
            ConfigTypes.integer(1, 10_000_000),
            "10000",
            "How many client connections may come from one address. Clients behind one proxy share an address."));
    public static final ConfigKey<Integer> CLIENT_MAX_CALLS_PER_ADDRESS = KEYS.key(
            "client.max.calls.per.address",
            ConfigTypes.integer(1, 10_000_000),
            "10000",
            "How many calls, streams included, clients at one address may have open. Further calls get OVERLOADED."
                    + " Clients behind one proxy share an address.");
    public static final ConfigKey<Duration> CLIENT_SILENCE_TIMEOUT = KEYS.key(
            "client.silence.timeout",
            ConfigTypes.duration(Duration.ofSeconds(3), Duration.ofHours(1)),
            "30s",
            "How long a gRPC client may be silent before the broker closes its connection. The client then leaves"
                    + " its groups, and the leases of its jobs are no longer extended. The broker pings a silent"
                    + " client after a third of this time, but no sooner than after 10s, and waits two thirds of it for"
                    + " the answer. So values below 30s take longer: 3s closes the connection after 12s.");
    public static final ConfigKey<Duration> SHUTDOWN_GRACE = KEYS.key(
            "shutdown.grace",
            ConfigTypes.duration(Duration.ZERO, Duration.ofHours(1)),
            "10s",
            "How long a stopping node lets requests in flight finish.");

    private RequestKeys() {}

    /// An eighth of the heap, but enough for a few of the largest requests and no more than a GiB.
    static long requestMemoryBytesDefault(long heapBytesMax) {
        return Math.clamp(heapBytesMax / 8 / MIB * MIB, 32L * MIB, GIB);
    }
}
