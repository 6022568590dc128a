package io.weirlog.kafka.share;

import io.weirlog.v1.QueueSettings;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/// Translates the configs of a Kafka cluster's group into the settings that this port would store for them.
public final class GroupSettings {
    private GroupSettings() {}

    /// @param leftOut receives each config that Weirlog refuses, as `name=value`
    public static QueueSettings ofShareGroup(Map<String, String> configs, Consumer<String> leftOut) {
        var settings = GroupConfigKey.defaults().toBuilder().putShareConfigs(QueueView.MARK, QueueView.MARK_GROUP);
        new TreeMap<>(configs).forEach((name, value) -> {
            if (name.startsWith("consumer.") || name.startsWith("streams.")) {
                return;
            }
            try {
                GroupConfigKey.find(name)
                        .ifPresentOrElse(key -> key.set(settings, value), () -> leftOut.accept(name + "=" + value));
            } catch (InvalidConfigurationException e) {
                leftOut.accept(name + "=" + value);
            }
        });
        return settings.build();
    }

    /// Returns whether a queue with these `share_configs` stands for a group of Kafka's clients.
    public static boolean isOfKafka(Map<String, String> shareConfigs) {
        return shareConfigs.containsKey(QueueView.MARK);
    }

    /// Returns whether a share group with these configs skips the records that precede its first fetch.
    public static boolean beginsAtEnd(Map<String, String> configs) {
        return ofShareGroup(configs, _ -> {}).getStart().hasLatest();
    }
}
