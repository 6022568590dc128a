package io.weirlog.server.backup;

import com.google.common.collect.Lists;
import io.grpc.Channel;
import io.weirlog.coordinator.transaction.TransactionRequest.PauseCommits.Step;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.Positions;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.transaction.CommitPauses;
import io.weirlog.server.transaction.TransactionsTopic;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.SnapshotCommitsResponse;
import io.weirlog.v1.StartPosition;
import io.weirlog.v1.TopicBounds;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads positions and ends while no commit marker is under way (ADR 181). So a transaction is in all of them, or in
/// none. A broker does this for the mirror, because commits must not wait for a distant process.
public final class CommitSnapshots {
    private static final int PARTITIONS_PER_REQUEST = 1_000;
    private static final Duration CALL_MAX = Duration.ofSeconds(3);

    private final TopicLookup topics;
    private final CommitPauses pauses;
    private final ServiceCalls calls;

    public CommitSnapshots(TopicLookup topics, CommitPauses pauses, Channel local) {
        this.topics = topics;
        this.pauses = pauses;
        this.calls = new ServiceCalls(local, CALL_MAX, Duration.ZERO, () -> false);
    }

    /// Blocks, and fails with a [ProblemException].
    public SnapshotCommitsResponse take() {
        return calls.retry(() -> {
            var starts = bounds(Positions.EARLIEST, Isolation.ISOLATION_READ_UNCOMMITTED, List.of());
            var snapshot = SnapshotCommitsResponse.newBuilder()
                    .addAllStarts(starts)
                    .addAllStable(bounds(Positions.LATEST, Isolation.ISOLATION_READ_COMMITTED, starts));
            TransactionsTopic.in(topics.image())
                    .ifPresentOrElse(coordinators -> readPaused(coordinators, snapshot), () -> readUnpaused(snapshot));
            return snapshot.setHasDelays(
                            topics.image().topic(InternalTopics.DELAYED).isPresent())
                    .build();
        });
    }

    private void readUnpaused(SnapshotCommitsResponse.Builder snapshot) {
        snapshot.addAllEnds(bounds(Positions.LATEST, Isolation.ISOLATION_READ_UNCOMMITTED, snapshot.getStableList()));
        if (TransactionsTopic.in(newest()).isPresent()) {
            throw new ProblemException(ServerProblems.unavailable(
                    ErrorReason.ERROR_REASON_NOT_COORDINATOR, "the first transaction has just begun: try again"));
        }
    }

    private void readPaused(TopicImage coordinators, SnapshotCommitsResponse.Builder snapshot) {
        var token = UUID.randomUUID();
        // A marker that is stuck, or a coordinator that is down, ends the attempt before it has delayed anybody.
        pauses.everywhere(coordinators, token, Step.AWAIT).join();
        CompletableFuture<Void> released;
        try {
            pauses.everywhere(coordinators, token, Step.HOLD).join();
            // The positions come first, because they also rest on records outside of transactions (Y3).
            new ReaderSurvey(calls, ReaderSurvey.Purpose.TRANSACTIONS)
                    .all()
                    .forEach(reader -> snapshot.addReaders(reader.unpack().toByteString()));
            snapshot.addAllEnds(
                    bounds(Positions.LATEST, Isolation.ISOLATION_READ_UNCOMMITTED, snapshot.getStableList()));
        } finally {
            released = pauses.everywhere(coordinators, token, Step.RELEASE);
        }
        released.join();
    }

    private MetadataImage newest() {
        return topics.onceNewest(() -> CompletableFuture.completedFuture(topics.image()))
                .join();
    }

    /// @param earlier a topic that lacks its offsets there is not asked again. The lookup would wait for a missing
    ///     leader, and all commits with it
    private List<TopicBounds> bounds(StartPosition position, Isolation isolation, List<TopicBounds> earlier) {
        var silent = earlier.stream().filter(one -> one.getOffsetsCount() == 0).toList();
        var silentIds = silent.stream().map(TopicBounds::getTopicId).collect(Collectors.toSet());
        var all = newest().topics().stream()
                .filter(topic -> !InternalTopics.isInternal(topic.name()))
                .filter(topic -> !silentIds.contains(Uuids.bytes(topic.id())))
                .toList();
        var queries = all.stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(one -> Positions.query(topic.name(), Uuids.bytes(topic.id()), one.partition(), position)))
                .toList();
        var answers =
                ServiceCalls.concurrently(
                                Lists.partition(queries, PARTITIONS_PER_REQUEST), some -> list(some, isolation))
                        .stream()
                        .flatMap(List::stream)
                        .iterator();
        var asked = all.stream().map(topic -> {
            var ends = TopicBounds.newBuilder().setTopicId(Uuids.bytes(topic.id()));
            for (var partition : topic.partitions()) {
                var answer = answers.next();
                // A replaced leader may lack the latest markers.
                if (answer.hasOffset()
                        && answer.getLeader().getLeaderEpoch()
                                >= partition.leaderEpoch().value()) {
                    ends.addOffsets(answer.getOffset());
                }
            }
            return (ends.getOffsetsCount() == topic.partitions().size() ? ends : ends.clearOffsets()).build();
        });
        return Stream.concat(asked, silent.stream()).toList();
    }

    private List<ListedOffset> list(List<ListOffsetsPartition> queries, Isolation isolation) {
        var request = ListOffsetsRequest.newBuilder().addAllPartitions(queries).setIsolation(isolation);
        return calls.callOnce(ConsumerServiceGrpc.getListOffsetsMethod(), request.build())
                .getOffsetsList();
    }
}
