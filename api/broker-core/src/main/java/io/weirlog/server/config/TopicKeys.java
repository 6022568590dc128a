package io.weirlog.server.config;

import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.core.TrashRules;
import java.time.Duration;

/// The keys for all topics: their metrics, their producers, and the defaults of new ones.
public final class TopicKeys {
    static final KeyList KEYS = new KeyList();

    public static final ConfigKey<Boolean> METRICS_PER_PARTITION = KEYS.key(
            "metrics.per.partition",
            ConfigTypes.trueOrFalse(),
            "false",
            "Whether /metrics shows the size of each partition, for the 10,000 largest. Otherwise it shows only the"
                    + " sizes of topics.");
    public static final ConfigKey<LagDetail> METRICS_GROUP_LAG = KEYS.key(
            "metrics.group.lag",
            ConfigTypes.lagDetail(),
            "topic",
            "How finely /metrics shows the lag of groups: 'off', or by 'group', 'topic' or 'partition'. Each broker"
                    + " covers 1,000 of the groups that it coordinates, in up to 10,000 rows.");
    public static final ConfigKey<Duration> METRICS_GROUP_LAG_INTERVAL = KEYS.key(
            "metrics.group.lag.interval",
            ConfigTypes.duration(Duration.ofSeconds(1), Duration.ofHours(1)),
            "30s",
            "How often groups and queues are measured for /metrics.");
    public static final ConfigKey<Integer> PRODUCER_ID_EXPIRATION_MS = KEYS.key(
            "producer.id.expiration.ms",
            ConfigTypes.millis(1, Integer.MAX_VALUE),
            "86400000",
            "How long a partition remembers a producer that appends nothing and has no open transaction. A node that"
                    + " needs the heap may forget it after 15 minutes.");
    public static final ConfigKey<Long> TRASH_KEEP_MS = KEYS.clusterWide(KEYS.optional(
            TrashRules.KEEP_KEY,
            ConfigTypes.millisOrDuration(Duration.ofDays(365)),
            "How long deleted topics and records can be restored; 0 empties the trash and switches it off. The"
                    + " default is a day. If the cluster has no stored value yet, a node stores its own value for the"
                    + " whole cluster."));
    public static final ConfigKey<Integer> NUM_PARTITIONS = KEYS.dynamic(KEYS.key(
            "num.partitions",
            ConfigTypes.integer(1, MetadataLimits.PARTITIONS_PER_TOPIC_MAX),
            "1",
            "The number of partitions of a new topic, unless the request names another."));
    public static final ConfigKey<Integer> DEFAULT_REPLICATION_FACTOR = KEYS.dynamic(KEYS.optional(
            "default.replication.factor",
            ConfigTypes.integer(1, MetadataLimits.REPLICAS_PER_PARTITION_MAX),
            "The number of replicas of a new topic's partitions, unless the request names another. The default is 3,"
                    + " or the number of brokers if that is lower. Such a topic then grows to 3 as brokers join."));

    private TopicKeys() {}
}
