package io.weirlog.server.grpc.produce;

import io.grpc.Status;
import io.weirlog.common.Durability;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.server.QuotaProblems;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.grpc.RecordCodec;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.AppendFailure;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.Appended;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Leader;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;

/// Translates the outcome of an append into its protobuf result.
public final class AppendAnswers {
    private final TopicLookup topics;
    private volatile Leaders leaders;

    /// Caches each partition's leader message until the metadata image changes.
    private record Leaders(MetadataImage image, Map<TopicPartition, Optional<Leader>> named) {}

    public AppendAnswers(TopicLookup topics) {
        this.topics = topics;
        this.leaders = new Leaders(topics.image(), new ConcurrentHashMap<>());
    }

    /// @return a builder, because the sender adds more fields
    io.weirlog.v1.AppendResult.Builder answer(String topic, TopicPartition id, LeaderAnswer answer) {
        return switch (answer) {
            case LeaderAnswer.Relayed(var result, var _) -> result.toBuilder().clearCorrelationId();
            case LeaderAnswer.Own(AppendResult.NotAppended(AppendRefusal.ByBroker refusal)) ->
                notAppended(id.partition(), problem(topic, id, refusal)).toBuilder();
            case LeaderAnswer.Own(var result) -> decided(topic, id, result);
        };
    }

    /// Returns the error that a client gets for this result, if it is one.
    public Optional<Problem> failure(String topic, TopicPartition id, AppendResult outcome) {
        var answer = answer(topic, id, new LeaderAnswer.Own(outcome));
        return answer.hasFailure() ? Optional.of(answer.getFailure().getProblem()) : Optional.empty();
    }

    private io.weirlog.v1.AppendResult.Builder decided(String topic, TopicPartition id, AppendResult result) {
        var answer = io.weirlog.v1.AppendResult.newBuilder().setPartition(id.partition());
        leader(id).ifPresent(answer::setLeader);
        return switch (result) {
            case AppendResult.Appended appended -> answer.setAppended(appended(appended));
            case AppendResult.Repeated repeated ->
                repeated.reused()
                        .map(reused -> answer.setFailure(
                                notAppended(ServerProblems.reusedSequence(reused.nextSequence(), reused.sequence()))))
                        .orElseGet(() -> answer.setAppended(repeated(repeated)));
            case AppendResult.NotAppended(var refusal) -> answer.setFailure(notAppended(problem(topic, id, refusal)));
            case AppendResult.Unknown unknown -> answer.setFailure(unknown(unknown));
        };
    }

    private Optional<Leader> leader(TopicPartition id) {
        var known = leaders;
        var image = topics.image();
        if (!known.image.equals(image)) {
            known = new Leaders(image, new ConcurrentHashMap<>());
            leaders = known;
        }
        return Objects.requireNonNull(known.named.computeIfAbsent(id, topics::leader));
    }

    private static Appended appended(AppendResult.Appended result) {
        var appended = Appended.newBuilder()
                .setRecordCount(result.recordCount())
                .setLeaderEpoch(result.epoch().value())
                .setAppendTime(RecordCodec.timestamp(result.appendTimeMillis()))
                .setAcknowledgedBy(result.acknowledgedBy())
                .setDurability(durability(result.durability()));
        if (result.acknowledgedBy() > 0) {
            appended.setBaseOffset(result.baseOffset().value());
        }
        return appended.build();
    }

    private static Appended repeated(AppendResult.Repeated result) {
        var appended = Appended.newBuilder()
                .setRepeated(true)
                .setRecordCount(result.recordCount())
                .setAcknowledgedBy(result.acknowledgedBy())
                .setDurability(durability(result.durability()));
        result.first().ifPresent(first -> {
            appended.setLeaderEpoch(first.epoch().value())
                    .setAppendTime(RecordCodec.timestamp(first.appendTimeMillis()));
            if (result.acknowledgedBy() > 0) {
                appended.setBaseOffset(first.baseOffset().value());
            }
        });
        return appended.build();
    }

    private static io.weirlog.v1.Durability durability(Durability durability) {
        return switch (durability) {
            case FSYNC -> io.weirlog.v1.Durability.DURABILITY_FSYNC;
            case PAGE_CACHE -> io.weirlog.v1.Durability.DURABILITY_PAGE_CACHE;
        };
    }

    static AppendFailure notAppended(Problem problem) {
        return AppendFailure.newBuilder()
                .setProblem(problem)
                .setOutcome(AppendOutcome.APPEND_OUTCOME_NOT_APPENDED)
                .build();
    }

    /// Returns a result that says nothing was appended to the partition.
    static io.weirlog.v1.AppendResult notAppended(int partition, Problem problem) {
        return io.weirlog.v1.AppendResult.newBuilder()
                .setPartition(partition)
                .setFailure(notAppended(problem))
                .build();
    }

    /// Returns a result that says nothing was appended.
    ///
    /// @param partition empty if the client left the choice to the broker
    static io.weirlog.v1.AppendResult notAppended(OptionalInt partition, Problem problem) {
        return partition.isPresent()
                ? notAppended(partition.getAsInt(), problem)
                : io.weirlog.v1.AppendResult.newBuilder()
                        .setFailure(notAppended(problem))
                        .build();
    }

    /// Returns a result that says the append's outcome is unknown.
    static io.weirlog.v1.AppendResult unknown(int partition, Problem problem) {
        return io.weirlog.v1.AppendResult.newBuilder()
                .setPartition(partition)
                .setFailure(
                        AppendFailure.newBuilder().setProblem(problem).setOutcome(AppendOutcome.APPEND_OUTCOME_UNKNOWN))
                .build();
    }

    private static AppendFailure unknown(AppendResult.Unknown unknown) {
        var problem = switch (unknown.cause()) {
            case TIMED_OUT ->
                Problems.problem(Status.Code.DEADLINE_EXCEEDED, ErrorReason.ERROR_REASON_TIMED_OUT, unknown.message());
            case STORAGE_FAILED -> ServerProblems.storageFailed(unknown.message());
            case LEADERSHIP_LOST ->
                Problems.problem(
                        Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_NOT_LEADER, unknown.message());
            case SHUTTING_DOWN -> ServerProblems.shuttingDown();
        };
        return AppendFailure.newBuilder()
                .setProblem(problem)
                .setOutcome(AppendOutcome.APPEND_OUTCOME_UNKNOWN)
                .build();
    }

    Problem problem(String topic, TopicPartition id, AppendRefusal refusal) {
        return switch (refusal) {
            case AppendRefusal.InvalidBatch(var verdict) -> ServerProblems.invalidBatch(verdict);
            case AppendRefusal.Transactional() -> ServerProblems.transactionalBatch();
            case AppendRefusal.InternalTopic() -> ServerProblems.internalTopic(topic);
            case AppendRefusal.UnknownPartition() -> topics.notLeader(topic, id);
            case AppendRefusal.DiskFull(var reserveBytes) ->
                ServerProblems.diskFull(topic, id.partition(), reserveBytes);
            case AppendRefusal.QuotaFull(var pattern, var usedBytes, var maxBytes) ->
                QuotaProblems.storedBytes(topic, pattern, usedBytes, maxBytes);
            case AppendRefusal.Failed() -> ServerProblems.internal("the append failed: see the broker's log");
            case AppendRefusal.NotLeader _ -> topics.notLeader(topic, id);
            case AppendRefusal.NotEnoughReplicas(var inSync, var inSyncMin) ->
                ServerProblems.retryable(Problems.problem(
                        Status.Code.UNAVAILABLE,
                        ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS,
                        "partition " + id.partition() + " of topic '" + topic + "' has " + inSync
                                + " replicas in sync, min.insync.replicas is " + inSyncMin
                                + ": try again, or look for the brokers that are missing",
                        Map.of(
                                "topic", topic,
                                "partition", Integer.toString(id.partition()),
                                "in_sync_replicas", Integer.toString(inSync),
                                "min_insync_replicas", Integer.toString(inSyncMin))));
            case AppendRefusal.UnexpectedOffset(var expected, var logEnd) ->
                Problems.problem(
                        Status.Code.ABORTED,
                        ErrorReason.ERROR_REASON_UNEXPECTED_OFFSET,
                        "the log ends at offset " + logEnd + ", not at the expected " + expected
                                + ": another writer has appended",
                        Map.of("expected", expected.toString(), "log_end_offset", logEnd.toString()));
            case AppendRefusal.Importing() -> ServerProblems.importing(topic);
            case AppendRefusal.NotImporting() -> ServerProblems.notImporting(topic);
            case AppendRefusal.OutOfOrderSequence(var expected, var found) ->
                ServerProblems.outOfOrderSequence(expected, found);
            case AppendRefusal.UnknownProducer(var found) -> ServerProblems.unknownProducer(found);
            case AppendRefusal.ProducerFenced(var current, var found) -> ServerProblems.producerFenced(current, found);
            case AppendRefusal.OutsideTransaction(var start) -> ServerProblems.outsideTransaction(start);
            case AppendRefusal.TransactionNotOpen() -> ServerProblems.transactionNotOpen();
            case AppendRefusal.TransactionUnconfirmed(var why) -> ServerProblems.transactionUnconfirmed(why);
            case AppendRefusal.Paused() ->
                ServerProblems.overloaded("archive resume").toBuilder()
                        .setMessage(
                                "topic '" + topic + "' takes no records until `weirlog archive resume` has finished:"
                                        + " repeat that command if it was interrupted")
                        .build();
            case AppendRefusal.Overloaded(var limit) -> ServerProblems.overloaded(limit);
            case AppendRefusal.TimedOut() ->
                Problems.problem(
                        Status.Code.DEADLINE_EXCEEDED,
                        ErrorReason.ERROR_REASON_TIMED_OUT,
                        "the deadline passed while the append was queued: it was not appended");
            case AppendRefusal.StorageFailed(var message) -> ServerProblems.storageFailed(message);
            case AppendRefusal.ShuttingDown() -> ServerProblems.shuttingDown();
        };
    }
}
