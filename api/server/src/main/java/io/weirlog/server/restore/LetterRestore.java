package io.weirlog.server.restore;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.Positions;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.QueueSeek;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.SeekQueueRequest;
import io.weirlog.v1.StartPosition;
import java.util.List;
import java.util.Set;

/// Restores a queue's positions in a dead topic that an earlier restore finished before the queue existed. A new queue
/// begins at the end of its dead topic, where no kick would find the restored letters.
final class LetterRestore {
    private LetterRestore() {}

    /// Returns nothing for a queue that has been in service. The queue's state decides that, because a restore may
    /// fail between the creation and the seek.
    ///
    /// @param pending the queue's topics that are being restored
    static List<QueueSeek> seeks(
            CheckpointReader reader, DescribeQueueResponse queue, Set<String> pending, MetadataImage image) {
        var summary = queue.getSummary();
        if (summary.getFigures().getKicked() > 0
                || summary.getTopicsList().stream()
                        .filter(topic -> !pending.contains(topic.getTopic()))
                        .flatMap(topic -> image.topic(topic.getTopic()).stream())
                        .anyMatch(topic -> !RestoredTopics.isRestoring(topic))) {
            return List.of();
        }
        var dead = queue.getSettings().getDeadTopic();
        return image.topic(dead).filter(RestoredTopics::isFinished).flatMap(RestoredTopics::origin).stream()
                .flatMap(origin -> reader.getPositionsList().stream()
                        .filter(one -> one.getTopicId().equals(Uuids.bytes(origin.source()))
                                && origin.heads().containsKey(one.getPartition()))
                        .map(one -> seek(
                                dead,
                                one.getPartition(),
                                Math.min(
                                        one.getOffset(),
                                        origin.end(one.getPartition()).value()))))
                .toList();
    }

    /// Raises each offset to the start of its log, because retention already applies to the topic.
    static void apply(ClusterCalls calls, String queue, List<QueueSeek> seeks) {
        var query = ListOffsetsRequest.newBuilder();
        seeks.forEach(one -> query.addPartitions(
                Positions.query(one.getTopic(), ByteString.EMPTY, one.getPartition(), Positions.EARLIEST)));
        var starts = calls.call(
                ConsumerServiceGrpc.getListOffsetsMethod(),
                query.build(),
                response -> response.getOffsetsList().stream().map(ListedOffset::getProblem));
        var request = SeekQueueRequest.newBuilder().setQueue(queue).addAllSeeks(seeks);
        for (int i = 0; i < seeks.size(); i++) {
            var position = request.getSeeksBuilder(i).getPositionBuilder();
            position.setOffset(
                    Math.max(position.getOffset(), starts.getOffsets(i).getOffset()));
        }
        calls.call(QueueServiceGrpc.getSeekQueueMethod(), request.build());
    }

    private static QueueSeek seek(String topic, int partition, long offset) {
        return QueueSeek.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .setPosition(StartPosition.newBuilder().setOffset(offset))
                .build();
    }
}
