package io.weirlog.server.grpc.admin;

import com.google.common.base.Suppliers;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.partition.DeletionResult;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.partition.LeadershipCheck;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.LeaderQuery;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeleteRecordsResponse;
import io.weirlog.v1.DeletedRecords;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Serves `DeleteRecords` for the partitions that this broker leads, and forwards the others to their leaders.
public final class DeleteRecordsCalls {
    private static final int PARTITIONS_PER_REQUEST_MAX = 1_000;
    private static final long WAIT_MILLIS_MAX = 30_000;
    private static final long LEADER_MILLIS_MAX = 2_000;

    private final TopicLookup topics;
    private final ReplicaManager partitions;
    private final LeadershipCheck leading;
    private final Executor executor;
    private final Optional<Relay> relay;

    /// @param executor sends the responses, which keeps that work off the shards
    /// @param relay forwards to other leaders; empty in the service that other brokers call, which never forwards
    public DeleteRecordsCalls(TopicLookup topics, ReplicaManager partitions, Executor executor, Optional<Relay> relay) {
        this.topics = topics;
        this.partitions = partitions;
        this.leading = new LeadershipCheck(partitions);
        this.executor = executor;
        this.relay = relay;
    }

    /// Returns the service that other brokers call.
    public ServerServiceDefinition relayedDefinition() {
        return new ServiceBuilder(AdminServiceGrpc.getServiceDescriptor())
                .async(AdminServiceGrpc.getDeleteRecordsMethod(), this::deleteRecords)
                .build();
    }

    CompletableFuture<DeleteRecordsResponse> deleteRecords(DeleteRecordsRequest request) {
        if (request.getPartitionsCount() == 0 || request.getPartitionsCount() > PARTITIONS_PER_REQUEST_MAX) {
            throw ProblemException.invalid("a request names 1 to " + PARTITIONS_PER_REQUEST_MAX + " partitions, not "
                    + request.getPartitionsCount());
        }
        var names = request.getPartitionsList().stream()
                .map(each ->
                        new TopicLookup.Named(each.getTopic(), each.getTopicId(), OptionalInt.of(each.getPartition())))
                .toList();
        return topics.onceKnown(names, () -> delete(request));
    }

    private CompletableFuture<DeleteRecordsResponse> delete(DeleteRecordsRequest request) {
        var wanted = request.getPartitionsList();
        // A retried deletion up to the high watermark could remove more records than intended.
        var repeatable = wanted.stream().allMatch(DeleteRecordsPartition::hasOffset);
        var results = relay.isEmpty()
                ? delete(wanted)
                : new LeaderQuery<>(new Asked(relay.get()), relay.get(), executor)
                        .ask(wanted, repeatable ? LEADER_MILLIS_MAX : 0);
        return results.thenApplyAsync(
                deleted -> DeleteRecordsResponse.newBuilder()
                        .addAllResults(deleted)
                        .setMetadataIndex(topics.image().index())
                        .build(),
                executor);
    }

    private CompletableFuture<List<DeletedRecords>> delete(List<DeleteRecordsPartition> wanted) {
        var newest = Suppliers.memoize(() -> topics.surelyNewest().handle((_, failure) -> failure == null));
        return Futures.all(
                wanted.stream().map(one -> deleteGuarded(one, newest)).toList());
    }

    private final class Asked implements LeaderQuery.Asked<DeleteRecordsPartition, DeletedRecords> {
        private final Relay way;

        Asked(Relay way) {
            this.way = way;
        }

        @Override
        public Optional<BrokerId> elsewhere(DeleteRecordsPartition wanted) {
            return topics.ledElsewhere(wanted.getTopic(), wanted.getPartition());
        }

        @Override
        public CompletableFuture<List<DeletedRecords>> here(List<DeleteRecordsPartition> wanted) {
            return delete(wanted);
        }

        @Override
        public CompletableFuture<List<DeletedRecords>> at(BrokerId broker, List<DeleteRecordsPartition> wanted) {
            var request =
                    DeleteRecordsRequest.newBuilder().addAllPartitions(wanted).build();
            var method = AdminServiceGrpc.getDeleteRecordsMethod();
            return way.ask(RelayedRpc.DELETE_RECORDS, broker, method, request, WAIT_MILLIS_MAX)
                    .thenApply(DeleteRecordsResponse::getResultsList);
        }

        @Override
        public Optional<Problem> problem(DeletedRecords answer) {
            return answer.hasProblem() ? Optional.of(answer.getProblem()) : Optional.empty();
        }

        @Override
        public DeletedRecords failed(DeleteRecordsPartition wanted, Problem problem) {
            return refused(wanted, problem);
        }
    }

    /// A guard fails only in the newest metadata, because this broker's may be older than the caller's.
    private CompletableFuture<DeletedRecords> deleteGuarded(
            DeleteRecordsPartition wanted, Supplier<CompletableFuture<Boolean>> newest) {
        if (mismatch(wanted).isEmpty()) {
            return delete(wanted);
        }
        return newest.get()
                .thenCompose(confirmed -> confirmed
                        ? delete(wanted)
                        : CompletableFuture.completedFuture(refused(wanted, TopicLookup.unconfirmed())));
    }

    private Optional<Problem> mismatch(DeleteRecordsPartition wanted) {
        return wanted.hasIfMirror()
                ? MirrorProblems.mismatch(topics.image(), Map.of(wanted.getTopic(), wanted.getIfMirror()))
                : Optional.empty();
    }

    private CompletableFuture<DeletedRecords> delete(DeleteRecordsPartition wanted) {
        var mistake = mistake(wanted);
        if (mistake.isPresent()) {
            return CompletableFuture.completedFuture(refused(wanted, mistake.get()));
        }
        if (DelayedTopic.is(wanted.getTopic(), topics.image())) {
            return CompletableFuture.completedFuture(refused(wanted, ServerProblems.internalTopic(wanted.getTopic())));
        }
        return switch (topics.find(wanted.getTopic(), wanted.getTopicId(), OptionalInt.of(wanted.getPartition()))) {
            case TopicLookup.Found.Nothing(var problem) -> CompletableFuture.completedFuture(refused(wanted, problem));
            case TopicLookup.Found.Topic(var topic) -> {
                var id = new TopicPartition(topic.id(), wanted.getPartition());
                yield delete(wanted, id, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LEADER_MILLIS_MAX))
                        .orTimeout(WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)
                        .handle((result, failure) ->
                                failure == null ? told(wanted, id, result) : refused(wanted, problem(failure)));
            }
        };
    }

    /// Deletes records locally. A new leader first waits for its high watermark to catch up. The new start or range
    /// error is reported only after a leadership check, because replicas do not follow a deposed leader.
    private CompletableFuture<DeletionResult> delete(
            DeleteRecordsPartition wanted, TopicPartition id, long deadlineNanos) {
        var mismatch = mismatch(wanted);
        if (mismatch.isPresent()) {
            return ProblemException.failed(mismatch.get());
        }
        var before = wanted.hasOffset() ? Optional.of(new Offset(wanted.getOffset())) : Optional.<Offset>empty();
        var judge = partitions.view(id);
        if (judge.orElse(null) instanceof PartitionView.Leading leader && mayBeUndone(id, leader)) {
            return ProblemException.failed(underMinInSync(wanted));
        }
        if (wanted.hasIfMirror()
                && judge.orElse(null) instanceof PartitionView.Leading leader
                && leader.log().config().isCopy()) {
            // The source has deleted these records, so they are the first to leave the trash.
            var end = leader.highWatermark();
            leader.log().markFinished(before.filter(end::isAfter).orElse(end));
        }
        return partitions.deleteRecords(id, before).thenCompose(result -> {
            if (!(judge.orElse(null) instanceof PartitionView.Leading view)) {
                return CompletableFuture.completedFuture(result);
            }
            return switch (result) {
                case DeletionResult.EndUnknown unknown ->
                    moved(id, view.highWatermark(), deadlineNanos)
                            .thenCompose(moved -> moved
                                    ? delete(wanted, id, deadlineNanos)
                                    : CompletableFuture.completedFuture(unknown));
                case DeletionResult.Begins _ ->
                    isFinal(id, view).thenApply(is -> is ? result : new DeletionResult.NotLeader());
                case DeletionResult.OutOfRange _ ->
                    leading.in(id, view.epoch()).thenApply(leads -> leads ? result : new DeletionResult.NotLeader());
                case DeletionResult.OnlyCompacted _,
                        DeletionResult.Held _,
                        DeletionResult.NotLeader _,
                        DeletionResult.Overloaded _,
                        DeletionResult.Unconfirmed _,
                        DeletionResult.StorageFailed _,
                        DeletionResult.ShuttingDown _ -> CompletableFuture.completedFuture(result);
            };
        });
    }

    /// Below `min.insync.replicas`, a replica outside the in-sync set may lead next, and would serve the records again.
    /// A tiered partition's start is in the metadata.
    private boolean mayBeUndone(TopicPartition id, PartitionView.Leading view) {
        return !view.log().tier().isEnabled() && partitions.isUnderMinInSync(id);
    }

    /// Fails as a timeout does if replicas have left the in-sync set instead of confirming: the outcome is open.
    ///
    /// @return false if this broker no longer leads
    private CompletableFuture<Boolean> isFinal(TopicPartition id, PartitionView.Leading view) {
        return isReplicated(id, view.epoch())
                .thenCompose(is -> is && mayBeUndone(id, view)
                        ? ProblemException.failed(Problems.problem(
                                Status.Code.DEADLINE_EXCEEDED,
                                ErrorReason.ERROR_REASON_TIMED_OUT,
                                "replicas have failed before they confirmed the deletion, so the next leader may still"
                                        + " have the records: try again"))
                        : CompletableFuture.completedFuture(is));
    }

    /// An in-sync follower without the new start would serve the records again as the next leader, and would hide the
    /// deletion from a restore. The quick check comes first, so that a deposed leader answers soon.
    private CompletableFuture<Boolean> isReplicated(TopicPartition id, LeaderEpoch epoch) {
        return leading.in(id, epoch)
                .thenCompose(leads -> leads
                        ? partitions.confirmLogStart(id, epoch, Duration.ofMillis(WAIT_MILLIS_MAX))
                        : CompletableFuture.completedFuture(false));
    }

    /// Whether the watermark has passed `at`, or the role has ended, before the deadline.
    private CompletableFuture<Boolean> moved(TopicPartition id, Offset at, long deadlineNanos) {
        var leftNanos = deadlineNanos - System.nanoTime();
        if (leftNanos <= 0) {
            return CompletableFuture.completedFuture(false);
        }
        var moved = new CompletableFuture<Boolean>();
        var watch = partitions.watch(id, at, () -> moved.complete(true));
        return moved.completeOnTimeout(false, leftNanos, TimeUnit.NANOSECONDS).whenComplete((_, _) -> watch.close());
    }

    public static Optional<Problem> mistake(DeleteRecordsPartition wanted) {
        return switch (wanted.getBeforeCase()) {
            case HIGH_WATERMARK -> Optional.empty();
            case OFFSET ->
                wanted.getOffset() >= 0
                        ? Optional.empty()
                        : Optional.of(ServerProblems.invalidRequest("`offset` is negative (" + wanted.getOffset()
                                + "): to delete all that readers" + " can see, set `high_watermark`"));
            case BEFORE_NOT_SET ->
                Optional.of(ServerProblems.invalidRequest("neither `offset` nor `high_watermark` is set"));
        };
    }

    public static Problem underMinInSync(DeleteRecordsPartition wanted) {
        return ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS,
                "partition " + wanted.getPartition() + " of topic '" + wanted.getTopic() + "' has fewer replicas in"
                        + " sync than min.insync.replicas, so no record was deleted. If full disks are the cause, lower"
                        + " the topic's retention instead");
    }

    public static Problem held(String topic, MetadataImage image) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_POLICY_VIOLATION,
                "topic '" + topic + "' keeps all records until the cluster's "
                        + (image.isRehearsing() ? "rehearsal" : "recovery") + " has ended");
    }

    private static Problem problem(Throwable failure) {
        if (Futures.cause(failure) instanceof ProblemException refused) {
            return refused.problem();
        }
        return failure instanceof TimeoutException
                ? Problems.problem(
                        Status.Code.DEADLINE_EXCEEDED,
                        ErrorReason.ERROR_REASON_TIMED_OUT,
                        "not all in-sync replicas have deleted the records within " + WAIT_MILLIS_MAX
                                + " ms, and they may do so later: try again")
                : ServerProblems.internal("the request failed: see the broker's log");
    }

    private DeletedRecords told(DeleteRecordsPartition wanted, TopicPartition id, DeletionResult result) {
        var topic = wanted.getTopic();
        return switch (result) {
            case DeletionResult.Begins(var logStart) -> {
                var deleted = about(wanted).setLogStartOffset(logStart.value());
                topics.leader(id).ifPresent(deleted::setLeader);
                yield deleted.build();
            }
            case DeletionResult.OutOfRange(var logStart, var highWatermark) ->
                refused(wanted, ServerProblems.beyondHighWatermark(wanted.getOffset(), logStart, highWatermark));
            case DeletionResult.OnlyCompacted() -> refused(wanted, ServerProblems.onlyCompacted(topic));
            case DeletionResult.Held() -> refused(wanted, held(topic, topics.image()));
            case DeletionResult.EndUnknown() -> refused(wanted, ServerProblems.opening(topic, id.partition()));
            case DeletionResult.NotLeader() -> {
                var refused = refused(wanted, topics.notLeader(topic, id)).toBuilder();
                topics.leader(id).ifPresent(refused::setLeader);
                yield refused.build();
            }
            case DeletionResult.Overloaded(var limit) -> refused(wanted, ServerProblems.overloaded(limit));
            case DeletionResult.StorageFailed(var message) -> refused(wanted, ServerProblems.storageFailed(message));
            case DeletionResult.Unconfirmed() ->
                refused(
                        wanted,
                        Problems.problem(
                                Status.Code.DEADLINE_EXCEEDED,
                                ErrorReason.ERROR_REASON_TIMED_OUT,
                                "topic '" + topic + "' is archived, and the controllers have not confirmed its"
                                        + " new start. The records may be deleted later: try again"));
            case DeletionResult.ShuttingDown() -> refused(wanted, ServerProblems.shuttingDown());
        };
    }

    private static DeletedRecords refused(DeleteRecordsPartition wanted, Problem problem) {
        return about(wanted).setProblem(problem).build();
    }

    private static DeletedRecords.Builder about(DeleteRecordsPartition wanted) {
        return DeletedRecords.newBuilder().setTopic(wanted.getTopic()).setPartition(wanted.getPartition());
    }
}
