package io.weirlog.kafka.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.junit.jupiter.api.Test;

class SourceConfigsTest {
    private static ConfigEntry entry(String name, String value, ConfigSource source) {
        return new ConfigEntry(name, value, source, false, false, List.of(), ConfigEntry.ConfigType.STRING, "");
    }

    /// A node may have other defaults for new topics: a shorter retention would delete records that Kafka still has.
    @Test
    void defaultsAreCarriedToo() {
        var configs = SourceConfigs.of(new Config(List.of(
                entry("retention.ms", "604800000", ConfigSource.DEFAULT_CONFIG),
                entry("max.message.bytes", "2000000", ConfigSource.STATIC_BROKER_CONFIG),
                entry("remote.storage.enable", "false", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                entry("local.retention.ms", "1000", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                entry("message.format.version", "3.0-IV1", ConfigSource.DEFAULT_CONFIG))));
        assertEquals(Map.of("retention.ms", "604800000", "max.message.bytes", "2000000"), configs.carried());
        assertEquals(List.of("local.retention.ms=1000"), configs.leftOut());
    }

    @Test
    void valuesThatWeirlogDoesNotHaveBecomeTheNearestOnes() {
        var configs = SourceConfigs.of(new Config(List.of(
                entry("max.message.bytes", "104857600", ConfigSource.STATIC_BROKER_CONFIG),
                entry("segment.bytes", "14", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                entry("retention.bytes", "-2", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                entry("cleanup.policy", "compact,delete,compact", ConfigSource.DYNAMIC_TOPIC_CONFIG))));
        assertEquals(
                Map.of(
                        "max.message.bytes",
                        "67108864",
                        "segment.bytes",
                        "4096",
                        "retention.bytes",
                        "-1",
                        "cleanup.policy",
                        "compact,delete"),
                configs.carried());
        assertEquals(configs.carried().keySet(), configs.changes().keySet());
    }

    @Test
    void anEmptyPolicyDeletesNothing() {
        var configs = SourceConfigs.of(new Config(List.of(
                entry("cleanup.policy", "", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                entry("retention.ms", "1000", ConfigSource.DEFAULT_CONFIG))));
        assertEquals(
                Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1"), configs.carried());
    }

    @Test
    void theTimestampLimitOfOlderVersionsAppliesInBothDirections() {
        var before = "message.timestamp.before.max.ms";
        var after = "message.timestamp.after.max.ms";
        var older = entry("message.timestamp.difference.max.ms", "86400000", ConfigSource.DYNAMIC_TOPIC_CONFIG);
        var configs = SourceConfigs.of(new Config(List.of(older)));
        assertEquals(Map.of(before, "86400000", after, "86400000"), configs.carried());
        assertEquals(List.of(), configs.leftOut());

        configs = SourceConfigs.of(new Config(List.of(
                older,
                entry(before, Long.toString(Long.MAX_VALUE), ConfigSource.DEFAULT_CONFIG),
                entry(after, "5", ConfigSource.DYNAMIC_TOPIC_CONFIG))));
        assertEquals(Map.of(before, "86400000", after, "5"), configs.carried());
    }
}
