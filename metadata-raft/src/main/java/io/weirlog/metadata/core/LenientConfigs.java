package io.weirlog.metadata.core;

import io.weirlog.metadata.core.TopicConfigType.Flag;
import io.weirlog.metadata.core.TopicConfigType.Replicas;
import io.weirlog.metadata.core.TopicConfigType.Whole;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/// The topic configs and values that Kafka accepts beyond [TopicConfigs]. Topics can have them from
/// [Feature#LENIENT_CONFIGS] on. They are stored as given, because tools compare what they set with what they read.
public final class LenientConfigs {
    static final String COPY_DISABLE = "remote.log.copy.disable";

    private static final String NO_EFFECT = "Has no effect in Weirlog: ";
    private static final String LEVELS = "The level at which a leader compresses the batches of Kafka's producers.";
    private static final String THROTTLES = "the node key reassignment.bytes.per.second limits moves.";
    private static final String TIERS = "node keys decide when an archived topic is uploaded.";

    private static final SortedMap<String, TopicConfigKey> KEYS = TopicConfigs.table(
            level("gzip", new Whole(-1, 9), "-1"),
            level("lz4", new Whole(1, 17), "9"),
            level("zstd", new Whole(-131_072, 22), "3"),
            key("errors.deadletterqueue.group.enable", new Flag(), "false", "any topic can take dead letters."),
            key("follower.replication.throttled.replicas", new Replicas(), "", THROTTLES),
            key("leader.replication.throttled.replicas", new Replicas(), "", THROTTLES),
            key(
                    "max.decompressed.message.bytes",
                    new Whole(1, 2_147_483_639),
                    "2147483639",
                    "a batch may have 64 MiB before compression."),
            key("remote.copy.lag.bytes", new Whole(-1, Long.MAX_VALUE), "-1", TIERS),
            key("remote.copy.lag.ms", new Whole(-1, Long.MAX_VALUE), "0", TIERS),
            key(COPY_DISABLE, new Flag(), "false", "an archived topic refuses true."));

    /// A value outside the range in [TopicConfigs] has the effect of the nearest one inside it.
    private static final Map<String, Whole> WIDER = Map.of(
            TopicConfigs.MAX_MESSAGE_BYTES, new Whole(0, Integer.MAX_VALUE),
            TopicConfigs.MIN_INSYNC_REPLICAS, new Whole(1, Integer.MAX_VALUE),
            TopicConfigs.RETENTION_BYTES, new Whole(Long.MIN_VALUE, Long.MAX_VALUE),
            TopicConfigs.SEGMENT_INDEX_BYTES, new Whole(4, Integer.MAX_VALUE));

    private LenientConfigs() {}

    private static TopicConfigKey key(String name, TopicConfigType type, String defaultValue, String why) {
        return new TopicConfigKey(name, type, defaultValue, NO_EFFECT + why, Feature.LENIENT_CONFIGS.since());
    }

    private static TopicConfigKey level(String compression, TopicConfigType type, String defaultValue) {
        return new TopicConfigKey(levelName(compression), type, defaultValue, LEVELS, Feature.LENIENT_CONFIGS.since());
    }

    /// Returns the name of the config that sets the level of a `compression.type`.
    public static String levelName(String compression) {
        return "compression." + compression + ".level";
    }

    /// Whether the config sets a level of compression.
    public static boolean isLevel(String name) {
        return KEYS.containsKey(name) && name.startsWith("compression.");
    }

    /// Returns the additional configs by name. Only the levels of compression have an effect.
    public static SortedMap<String, TopicConfigKey> keys() {
        return KEYS;
    }

    /// Returns the problems of a config that a client names, in a cluster that has the feature.
    public static Optional<String> problem(String name, String value, int featureLevel) {
        // An empty policy neither deletes nor compacts.
        if (name.equals(TopicConfigs.CLEANUP_POLICY) && value.isEmpty()) {
            return Optional.empty();
        }
        var key = KEYS.get(name);
        var type = key == null ? WIDER.get(name) : key.type();
        // Of the later configs only the listed ones count: a lenient client must not set the proof of a migration.
        // A mirror sets its mark together with the source's configs, which may be lenient ones, gaps or a hold.
        boolean isSettable = TopicConfigs.keys().containsKey(name)
                || name.equals(TopicConfigs.MIRROR)
                || name.equals(TopicConfigs.OFFSET_GAPS)
                || name.equals(TopicConfigs.RETENTION_HOLDS);
        int level = isSettable ? featureLevel : Feature.LENIENT_CONFIGS.since();
        return type == null
                ? TopicConfigs.problem(name, value, level)
                : type.problem(value).map(problem -> name + ": " + problem);
    }
}
