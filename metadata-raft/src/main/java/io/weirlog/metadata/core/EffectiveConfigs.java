package io.weirlog.metadata.core;

import io.weirlog.common.Durability;
import io.weirlog.common.InvariantViolation;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// All configs of one topic, the defaults included. Reading a value parses it, so keep what a hot path needs.
public final class EffectiveConfigs {
    /// @param explicit whether the value was set for this topic, and not left at its default
    public record Entry(TopicConfigKey key, String value, boolean explicit) {}

    private static final Set<String> UNLISTED = Set.of(TopicConfigs.OFFSET_GAPS, TopicConfigs.RETENTION_HOLDS);

    private final Map<String, String> explicit;

    EffectiveConfigs(Map<String, String> explicit) {
        this.explicit = new TreeMap<>(explicit);
    }

    /// Every config of [TopicConfigs], and the others that are set, in the order of the names. The gaps and the
    /// mark of holds are left out, because tools copy these configs to topics with other offsets and queues, and to
    /// clusters that refuse both.
    public List<Entry> entries() {
        var others = Stream.concat(LenientConfigs.keys().values().stream(), TopicConfigs.TOOL_KEYS.values().stream())
                .filter(key -> explicit.containsKey(key.name()) && !UNLISTED.contains(key.name()));
        return Stream.concat(TopicConfigs.keys().values().stream(), others)
                .sorted(Comparator.comparing(TopicConfigKey::name))
                .map(key -> new Entry(key, text(key), explicit.containsKey(key.name())))
                .toList();
    }

    /// Returns a config's unparsed value.
    public String text(String name) {
        return text(key(name));
    }

    private String text(TopicConfigKey key) {
        return explicit.getOrDefault(
                key.name(), explicit.getOrDefault(TopicConfigs.inherited(key.name()), key.defaultValue()));
    }

    private static TopicConfigKey key(String name) {
        var key = TopicConfigs.keys().get(name);
        if (key == null) {
            throw new InvariantViolation("no topic config " + name);
        }
        return key;
    }

    /// Returns the effective value. An out-of-range value that [LenientConfigs] accepted is clamped to the range.
    public long longValue(String name) {
        var value = Long.parseLong(text(name));
        return key(name).type() instanceof TopicConfigType.Whole(var min, var max)
                ? Math.clamp(value, min, max)
                : value;
    }

    /// @throws ArithmeticException if the table allows more than an int for that config
    public int intValue(String name) {
        return Math.toIntExact(longValue(name));
    }

    /// The value of a config that has -1 for "no limit"; empty if it is unlimited.
    public OptionalLong limit(String name) {
        long value = longValue(name);
        return value < 0 ? OptionalLong.empty() : OptionalLong.of(value);
    }

    public double doubleValue(String name) {
        return Double.parseDouble(text(name));
    }

    public boolean booleanValue(String name) {
        return Boolean.parseBoolean(text(name));
    }

    public List<String> list(String name) {
        return TopicConfigType.SomeOf.split(text(name));
    }

    /// Returns `min.insync.replicas` for a partition with that many replicas. A value that was set may be above them.
    ///
    /// @param isSafe whether the topic has the rules of [SafeDefaults]
    int minInSync(int replicas, boolean isSafe) {
        var name = TopicConfigs.MIN_INSYNC_REPLICAS;
        boolean isSet = explicit.containsKey(name) || explicit.containsKey(TopicConfigs.inherited(name));
        return isSafe && !isSet && replicas >= 3 ? 2 : intValue(name);
    }

    public boolean isCompacted() {
        return list(TopicConfigs.CLEANUP_POLICY).contains("compact");
    }

    /// Whether the topic is compacted, or ever was.
    public boolean wasCompacted() {
        return isCompacted() || explicit.containsKey(TopicConfigs.ONCE_COMPACTED);
    }

    /// Whether a queue holds the topic, or once did. Only the queues' coordinators know which (ADR 125).
    public boolean mayBeHeld() {
        return Boolean.parseBoolean(explicit.get(TopicConfigs.RETENTION_HOLDS));
    }

    /// Whether the progress of queues limits retention and compaction.
    public boolean waitsForQueues() {
        return mayBeHeld() || !text(TopicConfigs.RETENTION_QUEUE).isEmpty();
    }

    /// Whether the topic's records are copied to the archive.
    public boolean isArchived() {
        return booleanValue(TopicConfigs.REMOTE_STORAGE_ENABLE) || isSwitchingOff();
    }

    /// Whether the archive stays only until the replicas are complete ([SwitchOffRules]).
    public boolean isSwitchingOff() {
        return explicit.containsKey(SwitchOffRules.PENDING);
    }

    /// Whether the archive may have records that no replica has. The archive of a compacted topic is only a backup.
    public boolean isTiered() {
        return isArchived() && !isCompacted();
    }

    public OptionalLong localRetentionMillis() {
        return localLimit(TopicConfigs.LOCAL_RETENTION_MS, TopicConfigs.RETENTION_MS);
    }

    public OptionalLong localRetentionBytes() {
        return localLimit(TopicConfigs.LOCAL_RETENTION_BYTES, TopicConfigs.RETENTION_BYTES);
    }

    /// Returns a local retention limit. As in Kafka, -2 means that the total retention limit applies.
    OptionalLong localLimit(String local, String total) {
        return limit(longValue(local) == -2 ? total : local);
    }

    boolean keepsMore(String local, String total) {
        return localLimit(local, total).orElse(Long.MAX_VALUE) > limit(total).orElse(Long.MAX_VALUE);
    }

    public Durability durability() {
        return Durability.fromConfig(text(TopicConfigs.DURABILITY)).orElseThrow();
    }
}
