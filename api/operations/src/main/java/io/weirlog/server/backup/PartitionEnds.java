package io.weirlog.server.backup;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.Positions;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.storage.v1.CheckpointEnd;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListOffsetsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// Asks the leaders where the archived partitions end, for one checkpoint.
public final class PartitionEnds {
    /// The end offset used if a leader does not answer. No archive reaches it, so [SettledPositions] do not advance.
    public static final long UNKNOWN = Long.MAX_VALUE;

    private static final int PARTITIONS_PER_REQUEST = 1_000;
    private static final long WAIT_SECONDS = 2;

    private PartitionEnds() {}

    /// Returns the end offsets of the partitions that are ahead of their archive. Blocks.
    static List<CheckpointEnd> lagging(Channel services, MetadataImage image) {
        var ends = new ArrayList<CheckpointEnd>();
        var byLeader = new TreeMap<BrokerId, List<ListOffsetsPartition>>();
        for (var topic : image.topics()) {
            if (!TopicConfigs.effective(topic.configs()).isArchived() || RestoredTopics.defersUploads(topic)) {
                continue;
            }
            for (var partition : topic.partitions()) {
                var query =
                        Positions.query(topic.name(), Uuids.bytes(topic.id()), partition.partition(), Positions.LATEST);
                partition
                        .leader()
                        .ifPresentOrElse(
                                leader -> byLeader.computeIfAbsent(leader, _ -> new ArrayList<>())
                                        .add(query),
                                () -> ends.add(end(query, UNKNOWN)));
            }
        }
        var requests = byLeader.values().stream()
                .flatMap(queries -> queries.stream().gather(Gatherers.windowFixed(PARTITIONS_PER_REQUEST)))
                .toList();
        ClusterCalls.concurrently(requests, queries -> ask(services, queries)).forEach(ends::addAll);
        return ends.stream()
                .filter(end -> !SettledPositions.isArchived(end, image))
                .toList();
    }

    private static List<CheckpointEnd> ask(Channel services, List<ListOffsetsPartition> queries) {
        var request = ListOffsetsRequest.newBuilder()
                .addAllPartitions(queries)
                .setIsolation(Isolation.ISOLATION_READ_UNCOMMITTED);
        try {
            var answers = ConsumerServiceGrpc.newBlockingStub(services)
                    .withDeadlineAfter(WAIT_SECONDS, TimeUnit.SECONDS)
                    .listOffsets(request.build())
                    .getOffsetsList();
            return IntStream.range(0, queries.size())
                    .mapToObj(i -> end(
                            queries.get(i),
                            answers.get(i).hasOffset() ? answers.get(i).getOffset() : UNKNOWN))
                    .toList();
        } catch (StatusRuntimeException _) {
            return queries.stream().map(query -> end(query, UNKNOWN)).toList();
        }
    }

    private static CheckpointEnd end(ListOffsetsPartition query, long offset) {
        return CheckpointEnd.newBuilder()
                .setTopicId(query.getTopicId())
                .setPartition(query.getPartition())
                .setOffset(offset)
                .build();
    }

    public static Map<TopicPartition, Long> byPartition(List<CheckpointEnd> ends) {
        return ends.stream().collect(Collectors.toMap(PartitionEnds::partition, CheckpointEnd::getOffset));
    }

    public static TopicPartition partition(CheckpointEnd end) {
        return partition(end.getTopicId(), end.getPartition());
    }

    public static TopicPartition partition(ByteString topicId, int partition) {
        return Uuids.partition(topicId, partition).orElseThrow();
    }

    /// Returns 0 for a partition without a head.
    public static long archived(MetadataImage image, TopicPartition partition) {
        return image.topic(partition.topicId())
                .flatMap(topic -> topic.archiveHead(partition.partition()))
                .map(head -> head.end().value())
                .orElse(0L);
    }
}
