package io.weirlog.server.restore;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.Positions;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.ServiceCalls;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListedOffset;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/// Restores a queue's positions in a dead topic that an earlier restore finished before the queue existed. A new queue
/// begins at the end of its dead topic, where no kick would find the restored letters.
///
/// The positions are part of the creation, so a repeated restore never has to move an existing queue.
final class LetterRestore {
    private LetterRestore() {}

    /// Returns the checkpoint's positions by partition, lowered to the end of the restored letters.
    static Map<Integer, Long> positions(CheckpointReader reader, MetadataImage image) {
        var positions = new TreeMap<Integer, Long>();
        var dead = image.topic(reader.getQueueSettings().getDeadTopic());
        dead.filter(RestoredTopics::isFinished).flatMap(RestoredTopics::origin).ifPresent(origin -> {
            for (var one : reader.getPositionsList()) {
                int partition = one.getPartition();
                if (one.getTopicId().equals(Uuids.bytes(origin.source()))
                        && origin.heads().containsKey(partition)) {
                    positions.put(
                            partition,
                            Math.min(one.getOffset(), origin.end(partition).value()));
                }
            }
        });
        return positions;
    }

    /// Raises each position to the start of its log, because retention already applies to the topic.
    static Map<Integer, Long> offsets(ServiceCalls calls, CheckpointReader reader, MetadataImage image) {
        var offsets = new TreeMap<>(positions(reader, image));
        var dead = reader.getQueueSettings().getDeadTopic();
        for (var some : offsets.keySet().stream()
                .gather(Gatherers.windowFixed(ReaderRestore.POSITIONS_PER_REQUEST))
                .toList()) {
            var query = ListOffsetsRequest.newBuilder();
            some.forEach(one -> query.addPartitions(Positions.query(dead, ByteString.EMPTY, one, Positions.EARLIEST)));
            var starts = calls.call(
                    ConsumerServiceGrpc.getListOffsetsMethod(),
                    query.build(),
                    response -> response.getOffsetsList().stream().map(ListedOffset::getProblem));
            for (int i = 0; i < some.size(); i++) {
                offsets.merge(some.get(i), starts.getOffsets(i).getOffset(), Math::max);
            }
        }
        return offsets;
    }
}
