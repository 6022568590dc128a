package io.weirlog.server.status;

import io.weirlog.internal.v1.UnreadablePartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.replication.ReadFailures;
import java.util.Comparator;
import java.util.List;

/// Reports the partitions whose reads fail on this broker.
public final class UnreadablePartitions {
    private static final int REPORTED_MAX = 100;

    private UnreadablePartitions() {}

    public static List<UnreadablePartition> of(ReadFailures failures, MetadataImage image) {
        return failures.current().entrySet().stream()
                .flatMap(failure -> image.topic(failure.getKey().topicId()).stream()
                        .map(topic -> UnreadablePartition.newBuilder()
                                .setTopic(topic.name())
                                .setPartition(failure.getKey().partition())
                                .setReason(failure.getValue())
                                .build()))
                .sorted(Comparator.comparing(UnreadablePartition::getTopic)
                        .thenComparingInt(UnreadablePartition::getPartition))
                .limit(REPORTED_MAX)
                .toList();
    }
}
