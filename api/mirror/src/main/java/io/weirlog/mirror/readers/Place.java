package io.weirlog.mirror.readers;

import com.google.protobuf.ByteString;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.v1.CommittedOffset;

/// A partition, as positions name it.
record Place(ByteString topicId, int partition) {
    static Place of(CheckpointPosition position) {
        return new Place(position.getTopicId(), position.getPartition());
    }

    static Place of(CommittedOffset offset) {
        return new Place(offset.getTopicId(), offset.getPartition());
    }

    CheckpointPosition.Builder at(long offset) {
        return CheckpointPosition.newBuilder()
                .setTopicId(topicId)
                .setPartition(partition)
                .setOffset(offset);
    }
}
