package io.weirlog.kafka.migrate;

import io.weirlog.kafka.admin.KafkaTopicConfigs;
import io.weirlog.metadata.core.TopicConfigType;
import io.weirlog.metadata.core.TopicConfigs;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;

/// Translates a topic's configs for Weirlog. It carries over the effective values, so that a value inherited from
/// Kafka's broker config survives the migration. That includes built-in defaults, because a Weirlog node may have
/// different defaults for new topics.
///
/// @param tiering the configs of the archive, if the topic is tiered
/// @param changes a sentence for each value that was replaced by the nearest one that Weirlog has, by name
record SourceConfigs(
        Map<String, String> carried, Map<String, String> tiering, List<String> leftOut, Map<String, String> changes) {
    private static final Pattern WHOLE = Pattern.compile("-?\\d+");
    /// Kafka before 4.0 applies this limit in each direction that has none of its own.
    private static final String TIMESTAMP_DIFFERENCE = "message.timestamp.difference.max.ms";

    static SourceConfigs of(Config config) {
        var carried = new TreeMap<String, String>();
        var leftOut = new ArrayList<String>();
        var tiering = new TreeMap<String, String>();
        var enabled = config.get(TopicConfigs.REMOTE_STORAGE_ENABLE);
        boolean isTiered = enabled != null && Boolean.parseBoolean(enabled.value());
        for (var entry : config.entries()) {
            var value = Optional.ofNullable(entry.value()).orElse("");
            var known = KafkaTopicConfigs.find(entry.name());
            var isDefault =
                    known.filter(key -> key.defaultValue().equals(value)).isPresent();
            if (known.isPresent() && !KafkaTopicConfigs.hasNoEffectWithoutArchive(entry.name())) {
                carried.put(entry.name(), value);
            } else if (isTiered && TopicConfigs.concernsArchive(entry.name())) {
                tiering.put(entry.name(), value);
            } else if (!isDefault
                    && !entry.name().equals(TIMESTAMP_DIFFERENCE)
                    && entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
                leftOut.add(entry.name() + "=" + value);
            }
        }
        Optional.ofNullable(config.get(TIMESTAMP_DIFFERENCE))
                .map(ConfigEntry::value)
                .ifPresent(limit -> {
                    for (var name : List.of(
                            TopicConfigs.MESSAGE_TIMESTAMP_BEFORE_MAX_MS,
                            TopicConfigs.MESSAGE_TIMESTAMP_AFTER_MAX_MS)) {
                        carried.remove(name, Long.toString(Long.MAX_VALUE));
                        carried.putIfAbsent(name, limit);
                    }
                });
        var changes = new TreeMap<String, String>();
        carried.replaceAll((name, value) -> {
            var nearest = KafkaTopicConfigs.find(name)
                    .map(key -> nearest(key.type(), value))
                    .orElse(value);
            if (!nearest.equals(value)) {
                changes.put(name, name + "=" + value + " becomes " + nearest + ", the nearest value that Weirlog has");
            }
            return nearest;
        });
        if ("".equals(carried.get(TopicConfigs.CLEANUP_POLICY))) {
            carried.putAll(Map.of(
                    TopicConfigs.CLEANUP_POLICY,
                    "delete",
                    TopicConfigs.RETENTION_MS,
                    "-1",
                    TopicConfigs.RETENTION_BYTES,
                    "-1"));
            changes.put(
                    TopicConfigs.CLEANUP_POLICY,
                    "the empty cleanup.policy becomes delete with retention.ms=-1 and retention.bytes=-1");
        }
        return new SourceConfigs(carried, tiering, leftOut, changes);
    }

    /// Returns the nearest supported value. A malformed number is left unchanged, so the broker rejects it and names
    /// the config.
    private static String nearest(TopicConfigType type, String value) {
        if (type instanceof TopicConfigType.Whole(var min, var max)
                && WHOLE.matcher(value).matches()) {
            return new BigInteger(value)
                    .max(BigInteger.valueOf(min))
                    .min(BigInteger.valueOf(max))
                    .toString();
        }
        return type instanceof TopicConfigType.SomeOf
                ? Arrays.stream(value.split(",")).map(String::strip).distinct().collect(Collectors.joining(","))
                : value;
    }
}
