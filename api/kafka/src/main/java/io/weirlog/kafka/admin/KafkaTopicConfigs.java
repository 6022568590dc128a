package io.weirlog.kafka.admin;

import io.weirlog.metadata.core.LenientConfigs;
import io.weirlog.metadata.core.TopicConfigKey;
import io.weirlog.metadata.core.TopicConfigType;
import io.weirlog.metadata.core.TopicConfigs;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.jspecify.annotations.Nullable;

/// Translates topic configs. Most of Kafka's exist here under the same name.
public final class KafkaTopicConfigs {
    /// Configs that Kafka lacks. They are described as read-only, so that MirrorMaker does not copy them to Kafka.
    private static final Set<String> OWN = Set.of(
            TopicConfigs.DURABILITY,
            TopicConfigs.IMPORTING,
            TopicConfigs.RETENTION_QUEUE,
            TopicConfigs.KEY_SCHEMA_REQUIRED,
            TopicConfigs.VALUE_SCHEMA_REQUIRED);

    private KafkaTopicConfigs() {}

    /// The config of that name, with or without an effect.
    public static Optional<TopicConfigKey> find(String name) {
        return Optional.ofNullable(TopicConfigs.keys().get(name))
                .or(() -> Optional.ofNullable(LenientConfigs.keys().get(name)));
    }

    static Stream<TopicConfigKey> all() {
        return Stream.concat(TopicConfigs.keys().values().stream(), LenientConfigs.keys().values().stream());
    }

    public static boolean hasNoEffectWithoutArchive(String name) {
        return (LenientConfigs.keys().containsKey(name) && !LenientConfigs.isLevel(name))
                || TopicConfigs.concernsArchive(name);
    }

    static boolean isOwn(String name) {
        return OWN.contains(name);
    }

    /// Whether Kafka has a broker config for the default of this config.
    static boolean hasBrokerDefault(String name) {
        return !isOwn(name)
                && !name.startsWith("remote.log.")
                && !name.equals(TopicConfigs.REMOTE_STORAGE_ENABLE)
                && !name.startsWith("errors.")
                && !name.endsWith(".throttled.replicas");
    }

    /// The configs that the service has to set. It checks their values.
    ///
    /// @throws org.apache.kafka.common.errors.ApiException if a value is missing or illegal
    static Map<String, String> toSet(Map<String, @Nullable String> wanted) {
        var configs = new TreeMap<String, String>();
        wanted.forEach((name, text) -> {
            if (text == null) {
                throw Errors.INVALID_CONFIG.exception(name + ": the value is missing");
            }
            // This port neither shows nor deletes the mark, which can seal a topic and void its delayed jobs.
            if (name.equals(TopicConfigs.MIRROR) || name.equals(TopicConfigs.OFFSET_GAPS)) {
                throw Errors.INVALID_CONFIG.exception(name + ": only weirlog mirror sets this config");
            }
            configs.put(name, find(name).map(key -> plain(key, text)).orElse(text));
        });
        return configs;
    }

    /// Normalises a value, because Kafka also accepts `True`, and spaces around a value.
    private static String plain(TopicConfigKey key, String value) {
        var text = value.strip();
        return type(key) == DescribeConfigsResponse.ConfigType.BOOLEAN ? text.toLowerCase(Locale.ROOT) : text;
    }

    /// Describes all configs of a topic, in the order of their names.
    ///
    /// @param stored the topic's configs in the metadata
    static List<DescribeConfigsResourceResult> describe(Map<String, String> stored) {
        return all().map(key -> describe(key, stored))
                .sorted((one, other) -> one.name().compareTo(other.name()))
                .toList();
    }

    private static DescribeConfigsResourceResult describe(TopicConfigKey key, Map<String, String> stored) {
        var name = key.name();
        var defaultName = KafkaConfigNames.defaultName(name);
        var synonyms = Stream.of(
                        synonym(name, stored.get(name), ConfigSource.TOPIC_CONFIG),
                        synonym(
                                defaultName,
                                stored.get(TopicConfigs.inherited(name)),
                                ConfigSource.STATIC_BROKER_CONFIG),
                        synonym(defaultName, key.defaultValue(), ConfigSource.DEFAULT_CONFIG))
                .filter(synonym -> synonym.value() != null)
                .toList();
        var counts = synonyms.getFirst();
        return new DescribeConfigsResourceResult()
                .setName(name)
                .setValue(counts.value())
                .setConfigSource(counts.source())
                .setReadOnly(isOwn(name))
                .setConfigType(type(key).id())
                .setDocumentation(key.description())
                .setSynonyms(synonyms);
    }

    static DescribeConfigsSynonym synonym(String name, @Nullable String value, ConfigSource source) {
        return new DescribeConfigsSynonym().setName(name).setValue(value).setSource(source.id());
    }

    static DescribeConfigsResponse.ConfigType type(TopicConfigKey key) {
        return switch (key.type()) {
            case TopicConfigType.Whole(var _, var max) ->
                max <= Integer.MAX_VALUE
                        ? DescribeConfigsResponse.ConfigType.INT
                        : DescribeConfigsResponse.ConfigType.LONG;
            case TopicConfigType.Fraction _ -> DescribeConfigsResponse.ConfigType.DOUBLE;
            case TopicConfigType.Flag() -> DescribeConfigsResponse.ConfigType.BOOLEAN;
            case TopicConfigType.OneOf _,
                    TopicConfigType.Name _,
                    TopicConfigType.Text _,
                    TopicConfigType.Mark _,
                    TopicConfigType.Gaps _ -> DescribeConfigsResponse.ConfigType.STRING;
            case TopicConfigType.SomeOf _, TopicConfigType.Replicas _ -> DescribeConfigsResponse.ConfigType.LIST;
        };
    }
}
