package io.weirlog.metadata.room;

/// Estimates the heap that a node's image takes. Voters decide by these numbers, so a change needs a feature level.
public final class MetadataSize {
    private static final long TOPIC_BYTES = 700;
    private static final long PARTITION_BYTES = 120;
    private static final long REPLICA_BYTES = 80;
    private static final long RULE_BYTES = 300;

    private MetadataSize() {}

    public static long ofTopics(long topics, long partitions, long replicas) {
        return topics * TOPIC_BYTES + partitions * PARTITION_BYTES + replicas * REPLICA_BYTES;
    }

    public static long ofRules(long rules) {
        return rules * RULE_BYTES;
    }
}
