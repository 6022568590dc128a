package io.weirlog.server.partition;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.QuotaProblems;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.AppendFailure;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Describes failed appends, for gRPC clients and for the reports of replicas.
public final class AppendProblems {
    private AppendProblems() {}

    /// Returns the failure of a whole request, if any of its partitions has failed. It has the first one's problem.
    /// Clients resend a request after `NOT_APPENDED`, so that outcome must hold for all partitions.
    public static Optional<AppendFailure> ofRequest(List<io.weirlog.v1.AppendResult> results) {
        var failed = new ArrayList<AppendFailure>();
        for (var result : results) {
            if (result.hasFailure()) {
                failed.add(result.getFailure());
            }
        }
        if (failed.isEmpty()) {
            return Optional.empty();
        }
        var failure = failed.getFirst().toBuilder();
        if (results.stream()
                .anyMatch(result -> result.getFailure().getOutcome() != AppendOutcome.APPEND_OUTCOME_NOT_APPENDED)) {
            failure.setOutcome(AppendOutcome.APPEND_OUTCOME_UNKNOWN);
        }
        if (failed.size() < results.size()) {
            var problem = failure.getProblemBuilder();
            problem.setMessage("%s (%d of %d partitions failed; the others have appended their records)"
                    .formatted(problem.getMessage(), failed.size(), results.size()));
        }
        return Optional.of(failure.build());
    }

    /// Returns the results in the error of a request that went to several partitions.
    public static Optional<List<io.weirlog.v1.AppendResult>> resultsOf(StatusRuntimeException error) {
        try {
            for (var detail : StatusProto.fromStatusAndTrailers(error.getStatus(), error.getTrailers())
                    .getDetailsList()) {
                if (detail.is(AppendResponse.class)) {
                    return Optional.of(detail.unpack(AppendResponse.class).getResultsList());
                }
            }
            return Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("an error has unreadable results", e);
        }
    }

    public static Problem of(AppendResult.Unknown unknown) {
        return switch (unknown.cause()) {
            case TIMED_OUT ->
                Problems.problem(Status.Code.DEADLINE_EXCEEDED, ErrorReason.ERROR_REASON_TIMED_OUT, unknown.message());
            case STORAGE_FAILED -> ServerProblems.storageFailed(unknown.message());
            case LEADERSHIP_LOST ->
                Problems.problem(
                        Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_NOT_LEADER, unknown.message());
            case SHUTTING_DOWN -> ServerProblems.shuttingDown();
        };
    }

    public static Problem of(TopicLookup topics, String topic, TopicPartition id, AppendRefusal refusal) {
        return switch (refusal) {
            case AppendRefusal.InvalidBatch(var verdict) -> ServerProblems.invalidBatch(verdict);
            case AppendRefusal.Transactional() -> ServerProblems.transactionalBatch();
            case AppendRefusal.InternalTopic() -> ServerProblems.internalTopic(topic);
            case AppendRefusal.UnknownPartition() -> topics.notLeader(topic, id);
            case AppendRefusal.MorePartitions(var count) ->
                Problems.problem(
                        Status.Code.INVALID_ARGUMENT,
                        ErrorReason.ERROR_REASON_INVALID_PARTITION_COUNT,
                        "topic '" + topic + "' has " + count + " partitions, which is more than `max_partitions`;"
                                + " read its metadata again, and choose the partition anew");
            case AppendRefusal.DiskFull(var reserveBytes) ->
                ServerProblems.diskFull(topic, id.partition(), reserveBytes);
            case AppendRefusal.QuotaFull(var pattern, var usedBytes, var maxBytes) ->
                QuotaProblems.storedBytes(topic, pattern, usedBytes, maxBytes);
            case AppendRefusal.SchemasUnconfirmed unconfirmed ->
                ServerProblems.unavailable(ErrorReason.ERROR_REASON_COORDINATOR_LOADING, unconfirmed.message());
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
            case AppendRefusal.Closed(var state) ->
                MirrorProblems.closed(topics.image().site(), topic, state);
            case AppendRefusal.Sealed(var logEnd) -> MirrorProblems.sealed(topic, logEnd);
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
