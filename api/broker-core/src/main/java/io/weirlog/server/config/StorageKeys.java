package io.weirlog.server.config;

import static io.weirlog.server.config.KeyList.GIB;
import static io.weirlog.server.config.KeyList.MIB;

import java.time.Duration;
import java.util.OptionalLong;

/// The keys for disks and replicas, with their compaction, scrubbing and moves.
public final class StorageKeys {
    static final long MOVE_RATE_MIN = 1024;
    static final long MOVE_RATE_MAX = 1024 * GIB;

    static final KeyList KEYS = new KeyList();

    public static final ConfigKey<Integer> RECOVERY_THREADS = KEYS.key(
            "recovery.threads",
            ConfigTypes.integer(1, 256),
            Integer.toString(Math.clamp(Runtime.getRuntime().availableProcessors(), 2, 256)),
            "How many logs a starting node opens and recovers at the same time; by default one for each processor,"
                    + " but at least 2.");
    public static final ConfigKey<Integer> LOG_SYNC_THREADS = KEYS.key(
            "log.sync.threads",
            ConfigTypes.integer(1, 256),
            "2",
            "The number of threads for each data directory that sync logs with durability=fsync.");
    public static final ConfigKey<Boolean> LOG_SYNC_SHARED_ENABLE = KEYS.key(
            "log.sync.shared.enable",
            ConfigTypes.trueOrFalse(),
            "true",
            "Whether a single syncfs call may sync all waiting logs of a data directory, if the file system"
                    + " supports it. That call also writes out the data of other programs on the same file system.");
    public static final ConfigKey<Boolean> LOG_SYNC_JOURNAL_ENABLE = KEYS.key(
            "log.sync.journal.enable",
            ConfigTypes.trueOrFalse(),
            "true",
            "Whether small appends become durable through one journal for each data directory.");
    public static final ConfigKey<Long> DISK_RESERVE = KEYS.dynamic(KEYS.key(
            "disk.reserve",
            ConfigTypes.bytesLong(0, 1024 * GIB),
            "256MiB",
            "The space that producers must leave free on the disk of a data directory. When only this much is free,"
                    + " the broker refuses appends to the directory's partitions. Reading and deleting go on."));
    public static final ConfigKey<Long> DISK_BALLAST = KEYS.key(
            "disk.ballast",
            ConfigTypes.bytesLong(0, 16 * GIB),
            "32MiB",
            "The size of a file that the node keeps on each disk, and deletes to make room when the disk is full."
                    + " The file is a part of disk.reserve, and takes at most a quarter of it.");
    public static final ConfigKey<Integer> HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS = KEYS.key(
            "replica.high.watermark.checkpoint.interval.ms",
            ConfigTypes.millis(10, 600_000),
            "5000",
            "How often a broker saves the high watermarks of its partitions.");
    public static final ConfigKey<Integer> REPLICA_LAG_TIME_MAX_MS = KEYS.key(
            "replica.lag.time.max.ms",
            ConfigTypes.millis(500, 600_000),
            "30000",
            "How long a follower may be behind its leader before it leaves the in-sync set. Producers with acks=all"
                    + " then no longer wait for it.");
    public static final ConfigKey<Integer> LOG_CLEANER_THREADS = KEYS.key(
            "log.cleaner.threads",
            ConfigTypes.integer(1, 64),
            "1",
            "The number of threads that compact topics with cleanup.policy=compact.");
    public static final ConfigKey<Long> LOG_CLEANER_DEDUPE_BUFFER_SIZE = KEYS.key(
            "log.cleaner.dedupe.buffer.size",
            ConfigTypes.bytesLong(MIB, 64 * GIB),
            "128MiB",
            "The memory outside the heap in which all compacting threads together remember keys: 32 bytes for each"
                    + " key.");
    public static final ConfigKey<Long> LOG_CLEANER_IO_MAX_BYTES_PER_SECOND = KEYS.dynamic(KEYS.optional(
            "log.cleaner.io.max.bytes.per.second",
            ConfigTypes.bytesLong(64 * 1024, 1024 * GIB),
            "How many bytes all compacting threads together may read and write each second. Without it, there is no"
                    + " limit."));
    public static final ConfigKey<Integer> LOG_CLEANER_BACKOFF_MS = KEYS.key(
            "log.cleaner.backoff.ms",
            ConfigTypes.millis(1, Integer.MAX_VALUE),
            "15000",
            "How long a compacting thread waits after it found nothing to do.");
    public static final ConfigKey<OptionalLong> SCRUB_BYTES_PER_SECOND = KEYS.dynamic(KEYS.key(
            "scrub.bytes.per.second",
            ConfigTypes.bytesOr("off", 64 * 1024, 1024 * GIB),
            "4MiB",
            "How fast the scrubber reads each data directory to find damaged segments and indexes."));
    public static final ConfigKey<Duration> SCRUB_INTERVAL = KEYS.dynamic(KEYS.key(
            "scrub.interval",
            ConfigTypes.duration(Duration.ofMillis(100), Duration.ofDays(7)),
            "1h",
            "The minimum time between the starts of two passes of the scrubber over a data directory."));
    public static final ConfigKey<OptionalLong> REASSIGNMENT_BYTES_PER_SECOND = KEYS.dynamic(KEYS.key(
            "reassignment.bytes.per.second",
            ConfigTypes.bytesOr("unlimited", MOVE_RATE_MIN, MOVE_RATE_MAX),
            "64MiB",
            "How many bytes a leader may send each second to all new replicas together, while partitions are being"
                    + " moved. Replicas in sync are not throttled."));
    public static final ConfigKey<Long> LEADER_THROTTLED_RATE = kafkaThrottle(
            "leader.replication.throttled.rate",
            "While this key is set, it replaces reassignment.bytes.per.second. A value outside the range of that"
                    + " key works as the nearest value in the range. kafka-reassign-partitions sets this key with"
                    + " --throttle, and removes it with --verify.");
    public static final ConfigKey<Long> FOLLOWER_THROTTLED_RATE = kafkaThrottle(
            "follower.replication.throttled.rate",
            "Stored for Kafka's tools. It has no effect, because only leaders" + " limit the rate of moves.");
    public static final ConfigKey<Long> LOG_DIRS_THROTTLED_RATE = kafkaThrottle(
            "replica.alter.log.dirs.io.max.bytes.per.second",
            "Replaces reassignment.bytes.per.second for moves between the disks of a broker, while it is set.");
    public static final ConfigKey<Boolean> BALANCE_AUTO = KEYS.clusterWide(
            KEYS.key(
                    "balance.auto",
                    ConfigTypes.trueOrFalse(),
                    "false",
                    "Whether the cluster replaces offline replicas, and rebalances when a broker is added or a disk fills up."));
    public static final ConfigKey<Duration> BALANCE_DEAD_BROKER_TIMEOUT = KEYS.clusterWide(
            KEYS.key(
                    "balance.dead.broker.timeout",
                    ConfigTypes.duration(Duration.ofSeconds(1), Duration.ofDays(365)),
                    "30m",
                    "How long a replica may be offline, on a fenced broker or a faulty disk, before balance.auto replaces it."));
    public static final ConfigKey<Integer> BALANCE_DISK_PERCENT = KEYS.clusterWide(KEYS.key(
            "balance.disk.percent",
            ConfigTypes.integer(10, 100),
            "80",
            "How full a rebalance may make a disk. If a disk exceeds this value by 5 percentage points, replicas"
                    + " are moved off it."));

    private StorageKeys() {}

    private static ConfigKey<Long> kafkaThrottle(String name, String doc) {
        return KEYS.dynamic(KEYS.optional(name, ConfigTypes.anyBytes(), doc));
    }
}
