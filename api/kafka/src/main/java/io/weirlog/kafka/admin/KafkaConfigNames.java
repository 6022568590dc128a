package io.weirlog.kafka.admin;

import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.ConfigKeys;
import io.weirlog.server.config.KafkaKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.config.StorageKeys;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/// Kafka's names for the node keys that can change at run time.
final class KafkaConfigNames {
    /// The node keys by Kafka's names.
    private static final Map<String, String> KEYS = keys();

    private KafkaConfigNames() {}

    private static Map<String, String> keys() {
        var keys = new HashMap<String, String>();
        TopicConfigs.keys().keySet().stream()
                .filter(KafkaTopicConfigs::hasBrokerDefault)
                .forEach(config -> keys.put(defaultName(config), ConfigKeys.TOPIC_DEFAULTS_PREFIX + config));
        Stream.of(RequestKeys.CLIENT_MAX_CONNECTIONS, RequestKeys.CLIENT_MAX_CONNECTIONS_PER_ADDRESS)
                .forEach(key -> keys.put(KafkaKeys.kafkaName(key.name()).orElseThrow(), key.name()));
        Stream.concat(throttles(), Stream.of(StorageKeys.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND))
                .forEach(key -> keys.put(key.name(), key.name()));
        return Map.copyOf(keys);
    }

    /// The keys that `kafka-reassign-partitions` sets.
    static Stream<ConfigKey<Long>> throttles() {
        return Stream.of(
                StorageKeys.LEADER_THROTTLED_RATE,
                StorageKeys.FOLLOWER_THROTTLED_RATE,
                StorageKeys.LOG_DIRS_THROTTLED_RATE);
    }

    /// The name of the broker config that holds the default of a topic config.
    static String defaultName(String topicConfig) {
        return KafkaKeys.kafkaName(ConfigKeys.TOPIC_DEFAULTS_PREFIX + topicConfig)
                .orElse(topicConfig);
    }

    /// Returns the node key for a name of Kafka's, and any other name unchanged.
    static String key(String name) {
        return KEYS.getOrDefault(name, name);
    }

    /// The node keys that Kafka can also change at run time.
    static Collection<String> sharedKeys() {
        return KEYS.values();
    }
}
