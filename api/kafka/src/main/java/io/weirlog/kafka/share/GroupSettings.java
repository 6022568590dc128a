package io.weirlog.kafka.share;

import io.weirlog.v1.QueueSettings;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/// Translates the configs of a Kafka cluster's group into the settings that this port would store for them.
public final class GroupSettings {
    private static final String CONSUMER = "consumer.";

    private GroupSettings() {}

    /// @param leftOut receives each config that Weirlog refuses, as `name=value`
    public static QueueSettings ofShareGroup(Map<String, String> configs, Consumer<String> leftOut) {
        return of(
                configs,
                QueueView.MARK_GROUP,
                name -> !name.startsWith(CONSUMER) && !name.startsWith("streams."),
                leftOut);
    }

    /// Returns the settings of the queue that stores a consumer group's configs, or empty if there are none to store.
    public static Optional<QueueSettings> ofConsumerGroup(Map<String, String> configs, Consumer<String> leftOut) {
        var settings = of(configs, QueueView.MARK_CONFIGS, name -> name.startsWith(CONSUMER), leftOut);
        return Optional.of(settings).filter(GroupConfigKey::anyIsSet);
    }

    private static QueueSettings of(
            Map<String, String> configs, String mark, Predicate<String> applies, Consumer<String> leftOut) {
        var settings = GroupConfigKey.defaults().toBuilder().putShareConfigs(QueueView.MARK, mark);
        new TreeMap<>(configs).forEach((name, value) -> {
            if (!applies.test(name)) {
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

    /// Returns whether a queue with these `share_configs` only stores the configs of a group.
    public static boolean isOnlyConfigs(Map<String, String> shareConfigs) {
        return QueueView.MARK_CONFIGS.equals(shareConfigs.get(QueueView.MARK));
    }

    /// Returns whether a share group with these configs skips the records that precede its first fetch.
    public static boolean beginsAtEnd(Map<String, String> configs) {
        return ofShareGroup(configs, _ -> {}).getStart().hasLatest();
    }
}
