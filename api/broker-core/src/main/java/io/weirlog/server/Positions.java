package io.weirlog.server;

import com.google.protobuf.ByteString;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.StartPosition;

/// Builds the positions that requests name, and the queries for their offsets.
public final class Positions {
    public static final StartPosition EARLIEST = StartPosition.newBuilder()
            .setEarliest(StartPosition.Earliest.getDefaultInstance())
            .build();
    public static final StartPosition LATEST = StartPosition.newBuilder()
            .setLatest(StartPosition.Latest.getDefaultInstance())
            .build();

    private Positions() {}

    public static ListOffsetsPartition query(String topic, int partition, StartPosition position) {
        return ListOffsetsPartition.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .setPosition(position)
                .build();
    }

    public static ListOffsetsPartition query(String topic, ByteString topicId, int partition, StartPosition position) {
        return ListOffsetsPartition.newBuilder()
                .setTopic(topic)
                .setTopicId(topicId)
                .setPartition(partition)
                .setPosition(position)
                .build();
    }
}
