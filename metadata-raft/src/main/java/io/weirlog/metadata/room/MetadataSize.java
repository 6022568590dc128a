package io.weirlog.metadata.room;

import io.weirlog.metadata.image.TopicImage;

/// Estimates the heap that a node's image takes. Voters decide by these numbers, so a change needs a feature level.
public final class MetadataSize {
    private static final long TOPIC_BYTES = 700;
    private static final long PARTITION_BYTES = 120;
    private static final long REPLICA_BYTES = 80;
    private static final long RULE_BYTES = 300;
    private static final long CONFIG_BYTES = 240;
    private static final long NAME_COPIES = 5;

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

    public static long ofRules(long rules) {
        return rules * RULE_BYTES;
    }
}
