package io.weirlog.coordinator.transaction;

import io.weirlog.common.TopicPartition;

/// The existing partitions at one metadata index. Immutable.
public interface KnownPartitions {
    KnownPartitions NONE = new KnownPartitions() {
        @Override
        public long metadataIndex() {
            return 0;
        }

        @Override
        public boolean contains(TopicPartition partition) {
            return false;
        }
    };

    long metadataIndex();

    boolean contains(TopicPartition partition);

    /// Names the partition in a message.
    default String name(TopicPartition partition) {
        return "partition " + partition;
    }
}
