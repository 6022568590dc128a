package io.weirlog.metadata.image;

import io.weirlog.metadata.access.AccessSize;
import java.util.List;
import java.util.Map;

/// Estimates the heap that a node's image takes. Voters decide by these numbers, so a change needs a feature level.
public final class MetadataSize {
    public static final long MARKER_BYTES = 80;
    public static final long DIRECTORY_ENTRY_BYTES = 60;
    public static final long ID_BYTES = 80;

    private static final long TOPIC_BYTES = 700;
    private static final long PARTITION_BYTES = 120;
    private static final long REPLICA_BYTES = 80;
    private static final long RULE_BYTES = 300;
    private static final long CONFIG_BYTES = 240;
    private static final long NAME_COPIES = 5;
    /// With the key of its manifest.
    private static final long HEAD_BYTES = 900;
    private static final long TRASH_ENTRY_BYTES = 300;

    private MetadataSize() {}

    public static long ofTopics(long topics, long partitions, long replicas) {
        return topics * TOPIC_BYTES + partitions * PARTITION_BYTES + replicas * REPLICA_BYTES;
    }

    /// Returns what a topic's name and configs take in addition to [#ofTopics]. The cache of the quorum's
    /// log holds them too.
    public static long ofTexts(TopicImage topic) {
        long bytes = NAME_COPIES * topic.name().length();
        for (var config : topic.configs().entrySet()) {
            bytes += CONFIG_BYTES + config.getKey().length() + config.getValue().length();
        }
        return bytes;
    }

    /// The estimate of feature level 6, which ignores the rules' texts.
    public static long ofRules(long rules) {
        return rules * RULE_BYTES;
    }

    /// Returns what a topic takes beyond [#ofTopics] and [#ofTexts]. An archived topic counts with all its heads from
    /// the start, because an upload is never refused.
    public static long ofDetails(TopicImage topic) {
        long bytes = 0;
        long heads = topic.archive().heads().size();
        for (var config : topic.configs().entrySet()) {
            bytes += AccessSize.ofText(config.getValue());
            if (config.getKey().endsWith("remote.storage.enable")
                    && config.getValue().equals("true")) {
                heads = topic.partitions().size();
            }
        }
        return bytes
                + heads * HEAD_BYTES
                + topic.archive().origin().map(MetadataSize::of).orElse(0L);
    }

    private static long of(TopicOrigin origin) {
        return AccessSize.ofText(origin.backup())
                + AccessSize.ofText(origin.sourceName())
                + origin.heads().size() * HEAD_BYTES
                + origin.folders().size() * ID_BYTES;
    }

    /// Returns what a deleted topic takes, without visiting its partitions.
    public static long ofDeleted(TopicImage topic) {
        long partitions = topic.partitions().size();
        return ofTopics(1, partitions, partitions * topic.replicationFactor()) + ofTexts(topic);
    }

    public static long of(DeletedArchive deleted) {
        return ofDeleted(deleted.topic()) + ofDetails(deleted.topic());
    }

    /// Omits the markers. A deleted topic counts as if all its partitions had an erased offset, so it never grows.
    public static long of(TrashEntry entry) {
        long bytes = TRASH_ENTRY_BYTES;
        for (var former : entry.formers()) {
            bytes += ofValues(former.configs()) + former.configs().size() * CONFIG_BYTES;
        }
        if (entry.deletion().isEmpty()) {
            return bytes + entry.erasedBefore().size() * ID_BYTES;
        }
        var topic = entry.deletion().get().topic();
        return bytes
                + ofDeleted(topic)
                + ofValues(topic.configs())
                + topic.partitions().size() * ID_BYTES
                + AccessSize.of(entry.deletion().get().rules().orElse(List.of()));
    }

    private static long ofValues(Map<String, String> configs) {
        return configs.values().stream().mapToLong(AccessSize::ofText).sum();
    }

    /// Each directory also has a generation, and may be cordoned and evacuated.
    public static long of(BrokerImage broker) {
        long bytes = TOPIC_BYTES + broker.directories().size() * (4 * ID_BYTES);
        for (var endpoint : broker.endpoints().values()) {
            bytes += CONFIG_BYTES + AccessSize.ofText(endpoint.host());
        }
        return bytes;
    }

    public static long of(ClusterRestore restore) {
        return AccessSize.ofText(restore.backup())
                + (restore.entries().size() + restore.deletedTopics().size()) * ID_BYTES;
    }
}
