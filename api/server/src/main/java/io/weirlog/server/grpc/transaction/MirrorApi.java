package io.weirlog.server.grpc.transaction;

import io.grpc.ServerServiceDefinition;
import io.weirlog.common.Offset;
import io.weirlog.log.ProducerTable;
import io.weirlog.metadata.core.Feature;
import io.weirlog.record.BatchFormat;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.CommitSnapshots;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.transaction.LostMarkerCalls;
import io.weirlog.v1.DescribeCopyRequest;
import io.weirlog.v1.DescribeCopyResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.MirrorServiceGrpc;
import io.weirlog.v1.SettleCopiesRequest;
import io.weirlog.v1.SettleCopiesResponse;
import io.weirlog.v1.SnapshotCommitsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// The calls with which a mirror keeps transactions whole (ADR 181).
///
/// @param executor runs blocking tasks
public record MirrorApi(
        TopicLookup topics,
        CommitSnapshots snapshots,
        ReplicaManager partitions,
        LostMarkerCalls leaders,
        Executor executor) {
    public ServerServiceDefinition definition() {
        return new ServiceBuilder(MirrorServiceGrpc.getServiceDescriptor())
                .async(MirrorServiceGrpc.getSnapshotCommitsMethod(), _ -> snapshot())
                .unary(MirrorServiceGrpc.getSettleCopiesMethod(), this::settle)
                .async(MirrorServiceGrpc.getDescribeCopyMethod(), this::describe)
                .build();
    }

    private CompletableFuture<SnapshotCommitsResponse> snapshot() {
        if (!Feature.COPIED_TRANSACTIONS.isIn(topics.image().featureLevel())) {
            throw ProblemException.invalid("a snapshot of the commits needs feature level "
                    + Feature.COPIED_TRANSACTIONS.since() + ": run weirlog cluster upgrade");
        }
        return CompletableFuture.supplyAsync(snapshots::take, executor);
    }

    private SettleCopiesResponse settle(SettleCopiesRequest request) {
        for (var topic : request.getSettledList()) {
            for (int number = 0; number < topic.getOffsetsCount(); number++) {
                if (topic.getOffsets(number) < 0) {
                    throw ProblemException.invalid("`offsets` must not be negative: " + topic.getOffsets(number));
                }
                if (Uuids.partition(topic.getTopicId(), number)
                                .flatMap(partitions::view)
                                .orElse(null)
                        instanceof PartitionView.Open replica) {
                    replica.log().settleBefore(new Offset(topic.getOffsets(number)));
                }
            }
        }
        return SettleCopiesResponse.getDefaultInstance();
    }

    private CompletableFuture<DescribeCopyResponse> describe(DescribeCopyRequest request) {
        var id = Uuids.partition(request.getTopicId(), request.getPartition())
                .orElseThrow(() ->
                        ProblemException.invalid("`topic_id` needs 16 bytes, and `partition` must not be negative"));
        return leaders.producers(id)
                .thenCompose(producers -> producers.isPresent()
                        ? CompletableFuture.completedFuture(described(producers.get()))
                        : ProblemException.failed(ServerProblems.unavailable(
                                ErrorReason.ERROR_REASON_NO_LEADER,
                                "this broker does not lead partition " + request.getPartition() + " of the topic")));
    }

    private static DescribeCopyResponse described(List<ProducerTable.Entry> producers) {
        var response = DescribeCopyResponse.newBuilder();
        for (var producer : producers) {
            producer.transactionStart().ifPresent(start -> response.putOpenTransactions(producer.producerId(), start));
            producer.last()
                    .filter(_ -> producer.epoch() == BatchFormat.NO_PRODUCER_EPOCH)
                    .ifPresent(last -> response.setCopiedEnd(Math.max(response.getCopiedEnd(), last.lastOffset() + 1)));
        }
        return response.build();
    }
}
