package io.weirlog.kafka.migrate;

import io.weirlog.kafka.KafkaTopicConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;

/// Puts a topic's configs into Weirlog's words. What counts is the value in effect: one that a topic has from its
/// brokers' configuration must not change with the cluster. Built-in defaults are carried too, for a node may have
/// others for new topics.
record SourceConfigs(Map<String, String> carried, List<String> leftOut) {
    static SourceConfigs of(Config config) {
        var carried = new TreeMap<String, String>();
        var leftOut = new ArrayList<String>();
        for (var entry : config.entries()) {
            var value = Optional.ofNullable(entry.value()).orElse("");
            var known = KafkaTopicConfigs.find(entry.name());
            var isDefault =
                    known.filter(key -> key.defaultValue().equals(value)).isPresent();
            if (known.isPresent() && !KafkaTopicConfigs.hasNoEffect(entry.name())) {
                carried.put(entry.name(), value);
            } else if (!isDefault && entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
                leftOut.add(entry.name() + "=" + value);
            }
        }
        return new SourceConfigs(carried, leftOut);
    }
}
