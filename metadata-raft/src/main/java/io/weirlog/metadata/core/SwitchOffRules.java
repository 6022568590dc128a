package io.weirlog.metadata.core;

import io.weirlog.metadata.command.MetadataCommand.AlterTopicConfigs;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/// Defers the end of a topic's archive until a broker reports that the replicas have all that local retention keeps.
public final class SwitchOffRules {
    /// A hidden config that marks a pending switch-off, with the index of the last change of configs. Only the machine
    /// stores it. A command that names it is a [#completion].
    static final String PENDING = "archive.switching.off";

    private SwitchOffRules() {}

    /// Returns the configs that a command asks for.
    public static Map<String, String> requested(TopicImage topic, AlterTopicConfigs command) {
        var configs = unmarked(topic);
        configs.keySet().removeAll(command.delete());
        configs.putAll(command.set());
        return configs;
    }

    private static Map<String, String> unmarked(TopicImage topic) {
        var configs = new TreeMap<>(topic.configs());
        configs.remove(PENDING);
        return configs;
    }

    /// Returns the topic's configs with a pending switch-off cancelled. The topic may have got configs meanwhile that
    /// an archived one must not have; these are reset.
    public static Map<String, String> cancelled(TopicImage topic) {
        var configs = unmarked(topic);
        if (topic.configs().containsKey(PENDING)) {
            configs.put(TopicConfigs.REMOTE_STORAGE_ENABLE, "true");
            configs.remove(LenientConfigs.COPY_DISABLE);
            capLocalLimit(configs, TopicConfigs.LOCAL_RETENTION_MS, TopicConfigs.RETENTION_MS);
            capLocalLimit(configs, TopicConfigs.LOCAL_RETENTION_BYTES, TopicConfigs.RETENTION_BYTES);
        }
        return configs;
    }

    private static void capLocalLimit(Map<String, String> configs, String local, String total) {
        if (TopicConfigs.effective(configs).keepsMore(local, total)) {
            configs.put(local, "-2");
        }
    }

    /// Returns whether the requested configs end an archive with records that a replica may lack and should keep.
    public static boolean needsDownloads(TopicImage topic, Map<String, String> requested) {
        var after = TopicConfigs.effective(requested);
        return TopicConfigs.effective(topic.configs()).isTiered()
                && !after.isArchived()
                && !after.localRetentionBytes().equals(OptionalLong.of(0))
                && topic.archive().heads().values().stream()
                        .anyMatch(head -> head.contents().isPresent());
    }

    /// A compacted log cannot download, so a change that adds compaction ends the archive at once.
    public static boolean canDefer(MetadataState state, Map<String, String> requested) {
        return state.has(Feature.DEFERRED_SWITCH_OFF)
                && !TopicConfigs.effective(requested).isCompacted();
    }

    /// Returns the command that ends the archive, unless the topic's configs, leaders or replicas have changed since.
    ///
    /// @param checked the topic before its replicas were asked
    public static AlterTopicConfigs completion(RequestId requestId, TopicImage checked) {
        return new AlterTopicConfigs(
                requestId, new TopicRef.ById(checked.id()), Map.of(PENDING, version(checked)), Set.of());
    }

    private static String version(TopicImage topic) {
        return topic.configs().getOrDefault(PENDING, "") + "/"
                + topic.partitions().stream()
                        .mapToLong(PartitionImage::partitionEpoch)
                        .sum();
    }

    static Decision complete(MetadataState state, TopicImage topic, AlterTopicConfigs command) {
        if (state.history().recovery().open()) {
            // The lost history may have cancelled the switch-off, and archived records that no disk has (M6).
            return HistoryRules.invalid("an archive stays until the recovery has ended");
        }
        return version(topic).equals(command.set().get(PENDING))
                ? ArchiveRules.done(
                        state, new MetadataEvent.TopicConfigsChanged(topic.id(), topic.name(), unmarked(topic)))
                : Decision.reject(
                        RejectReason.STALE_ARCHIVE_HEAD, "the topic has changed since its replicas were asked");
    }
}
