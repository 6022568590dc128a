package io.weirlog.server.transaction;

import io.grpc.Status;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Translates a transaction coordinator's refusals into errors for clients.
public final class TransactionProblems {
    private static final long RETRY_MILLIS = 50;
    private static final Set<ErrorReason> ATTEMPT_ENDED = Set.of(
            ErrorReason.ERROR_REASON_PRODUCER_FENCED,
            ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN,
            ErrorReason.ERROR_REASON_TRANSACTION_ABORTED,
            ErrorReason.ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID);

    private TransactionProblems() {}

    /// @param id the transactional id that the client named; put into the problem's metadata
    public static Problem problem(TransactionReply.Refused refused, String id) {
        return switch (refused.reason()) { // No default: a new reason must not compile until it has a code.
            case UNKNOWN_ID ->
                problem(Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID, refused, id);
            case FENCED -> inEpoch(Status.Code.ABORTED, ErrorReason.ERROR_REASON_PRODUCER_FENCED, refused, id);
            case NOT_OPEN ->
                problem(Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN, refused, id);
            case ABORTED -> inEpoch(Status.Code.ABORTED, ErrorReason.ERROR_REASON_TRANSACTION_ABORTED, refused, id);
            case ENDED_OTHERWISE ->
                problem(Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_TRANSACTION_ENDED, refused, id);
            case OTHER_REQUEST ->
                problem(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_REQUEST_ID_REUSED, refused, id);
            case INVALID_ID ->
                problem(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_TRANSACTIONAL_ID, refused, id);
            case INVALID_TIMEOUT, INVALID_REQUEST ->
                problem(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_REQUEST, refused, id);
            case LIMIT_REACHED ->
                problem(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, refused, id);
            case IN_PROGRESS ->
                problem(Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_TRANSACTION_IN_PROGRESS, refused, id);
            case BUSY, SHARE_FULL ->
                retryable(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, refused, id);
            // Retriable because the coordinator's metadata may lag behind those of the partition's leader.
            case UNKNOWN_PARTITION, ENDING ->
                retryable(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_NO_LEADER, refused, id);
            case NO_PRODUCER_ID ->
                retryable(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE, refused, id);
            case COORDINATOR_LOADING ->
                retryable(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_COORDINATOR_LOADING, refused, id);
        };
    }

    private static Problem retryable(
            Status.Code code, ErrorReason reason, TransactionReply.Refused refused, String id) {
        return Problems.retryAfterMillis(problem(code, reason, refused, id), RETRY_MILLIS);
    }

    private static Problem problem(Status.Code code, ErrorReason reason, TransactionReply.Refused refused, String id) {
        return Problems.problem(
                code, reason, refused.message(), Map.of("transactional_id", ServerProblems.shortened(id)));
    }

    /// Builds an error that includes the producer's current epoch.
    private static Problem inEpoch(Status.Code code, ErrorReason reason, TransactionReply.Refused refused, String id) {
        return Problems.problem(
                code,
                reason,
                refused.message(),
                Map.of(
                        "transactional_id",
                        ServerProblems.shortened(id),
                        "current_epoch",
                        refused.currentEpoch().map(String::valueOf).orElse("")));
    }

    public static Problem notOpenIn(String topic, int partition, long producerId) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN,
                "producer " + producerId + " has no transaction left open in partition " + partition + " of topic '"
                        + topic + "': see 'weirlog explain partition'");
    }

    public static Problem endedMeanwhile(String topic, int partition, long producerId) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN,
                "the transaction of producer " + producerId + " in partition " + partition + " of topic '" + topic
                        + "' has ended, but another marker of the producer may have committed it before the abort");
    }

    /// @param id empty if the caller may not know it
    public static Problem inProgress(long producerId, Optional<String> id, boolean isDecided) {
        var name = id.map(ServerProblems::shortened);
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_TRANSACTION_IN_PROGRESS,
                "nothing was aborted: the transaction of "
                        + name.map(one -> "'" + one + "' (producer " + producerId + ")")
                                .orElse("producer " + producerId)
                        + (isDecided
                                ? " is decided, and its coordinator is writing its markers: wait, or see 'weirlog"
                                        + " explain transaction'"
                                : " is still open at its coordinator: wait for its end, or stop the producer and abort"
                                        + " all of it by its transactional id"),
                name.map(one -> Map.of("transactional_id", one)).orElseGet(Map::of));
    }

    public static Problem unasked(String why) {
        return ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_TRANSACTION_UNCONFIRMED,
                "nothing was aborted: a coordinator that may still have the transaction cannot be asked (" + why
                        + "): see 'weirlog explain topic __transactions'");
    }

    public static Problem markerUnconfirmed(String topic, int partition) {
        return ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS,
                "partition %d of topic '%s' has not confirmed the abort: see 'weirlog explain partition', and try again"
                        .formatted(partition, topic));
    }

    public static Problem tooFewInSync(String topic, int partition, int inSync, int needed) {
        return ServerProblems.retryable(Problems.problem(
                Status.Code.UNAVAILABLE,
                ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS,
                "partition %d of topic '%s' has %d of the %d replicas in sync that it needs: try again later"
                        .formatted(partition, topic, inSync, needed),
                Map.of(
                        "topic", topic,
                        "partition", Integer.toString(partition),
                        "in_sync_replicas", Integer.toString(inSync),
                        "min_insync_replicas", Integer.toString(needed))));
    }

    /// Whether the problem says that the coordinator has ended this attempt at a Write.
    public static boolean endsAttempt(Problem problem) {
        return ATTEMPT_ENDED.contains(problem.getReason());
    }

    /// Another attempt may have committed, so this must not say that nothing was written.
    public static Problem attemptAborted() {
        return ServerProblems.retryable(Problems.problem(
                Status.Code.ABORTED,
                ErrorReason.ERROR_REASON_TRANSACTION_ABORTED,
                "this attempt was aborted, because another attempt at the same request has taken over or it took too"
                        + " long: send it again under the same request_id"));
    }

    public static Problem commitUnknown(Problem cause) {
        return ServerProblems.retryable(Problems.problem(
                Status.Code.DEADLINE_EXCEEDED,
                ErrorReason.ERROR_REASON_TIMED_OUT,
                "it is not known yet whether the request was written (" + cause.getMessage()
                        + "): send it again under the same request_id"));
    }

    /// Adds the outcome of a write that has no other attempts. Only [#commitUnknown] and [#attemptAborted] can follow a
    /// commit.
    public static Problem ofOnlyAttempt(Problem problem) {
        boolean mayBeWritten = problem.getReason() == ErrorReason.ERROR_REASON_TIMED_OUT || endsAttempt(problem);
        return problem.toBuilder()
                .putMetadata(Problems.OUTCOME_KEY, mayBeWritten ? "UNKNOWN" : "NOT_APPENDED")
                .build();
    }

    public static Problem clientGone() {
        return Problems.problem(
                Status.Code.CANCELLED,
                ErrorReason.ERROR_REASON_UNSPECIFIED,
                "this attempt was abandoned: the client disconnected");
    }

    /// Names a partition in messages: by its topic's name, unless the topic is gone.
    public static String name(TopicPartition partition, MetadataImage image) {
        return image.topic(partition.topicId())
                .map(topic -> "partition " + partition.partition() + " of topic '" + topic.name() + "'")
                .orElseGet(() -> "partition " + partition.partition() + " of the topic with id " + partition.topicId());
    }
}
