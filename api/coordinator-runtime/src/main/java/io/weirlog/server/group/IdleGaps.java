package io.weirlog.server.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.CommittedOffset;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.Positions;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.PartitionGaps;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.StartPosition;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Moves committed offsets over a failover's gap that no record follows yet.
///
/// Kafka's tools subtract a committed offset from the partition's end, and many clients commit only after a record. So
/// an idle partition would show the gap as a lag for ever.
record IdleGaps(LogEnds ends, MetadataImage image) {
    /// The ends are listed before the records are counted, so no record lies between an offset and its replacement.
    /// An offset stays as it is if its leader does not answer.
    CompletableFuture<Map<TopicPartition, CommittedOffset>> passed(Map<TopicPartition, CommittedOffset> offsets) {
        var asked = new ArrayList<TopicPartition>();
        var latest = new ArrayList<ListOffsetsPartition>();
        var counts = new ArrayList<ListOffsetsPartition>();
        offsets.forEach((id, offset) -> {
            if (PartitionGaps.of(image, id).skipped(offset.nextOffset(), Long.MAX_VALUE) > 0) {
                var query = Positions.query(
                        image.topicName(id.topicId()), Uuids.bytes(id.topicId()), id.partition(), Positions.LATEST);
                asked.add(id);
                latest.add(query);
                counts.add(query.toBuilder()
                        .setPosition(StartPosition.newBuilder().setOffset(offset.nextOffset()))
                        .setCountRecords(true)
                        .build());
            }
        });
        return ends.list(latest)
                .thenCompose(last -> ends.list(counts).thenApply(unread -> {
                    var moved = new TreeMap<>(offsets);
                    for (int i = 0; i < asked.size(); i++) {
                        long end = last.get(i).getOffset();
                        if (unread.get(i).hasUnreadRecords() && unread.get(i).getUnreadRecords() == 0) {
                            moved.computeIfPresent(
                                    asked.get(i),
                                    (_, offset) -> end > offset.nextOffset() ? offset.movedTo(end) : offset);
                        }
                    }
                    return moved;
                }));
    }
}
