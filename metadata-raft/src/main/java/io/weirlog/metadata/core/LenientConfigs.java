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
    private static final String LEVELS = "batches keep their producer's compression.";
    private static final String THROTTLES = "the node key reassignment.bytes.per.second limits moves.";
    private static final String TIERS = "node keys decide when an archived topic is uploaded.";

    private static final SortedMap<String, TopicConfigKey> WITHOUT_EFFECT = TopicConfigs.table(
            key("compression.gzip.level", new Whole(-1, 9), "-1", LEVELS),
            key("compression.lz4.level", new Whole(1, 17), "9", LEVELS),
            key("compression.zstd.level", new Whole(-131_072, 22), "3", LEVELS),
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

    /// Returns the configs that are accepted but have no effect, by name.
    public static SortedMap<String, TopicConfigKey> withoutEffect() {
        return WITHOUT_EFFECT;
    }

    /// Returns the problems of a config that a client names, in a cluster that has the feature.
    public static Optional<String> problem(String name, String value) {
        // An empty policy neither deletes nor compacts.
        if (name.equals(TopicConfigs.CLEANUP_POLICY) && value.isEmpty()) {
            return Optional.empty();
        }
        var idle = WITHOUT_EFFECT.get(name);
        var type = idle == null ? WIDER.get(name) : idle.type();
        return type == null
                ? TopicConfigs.problem(name, value, Feature.LENIENT_CONFIGS.since())
                : type.problem(value).map(problem -> name + ": " + problem);
    }
}
