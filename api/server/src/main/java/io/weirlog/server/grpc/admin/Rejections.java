package io.weirlog.server.grpc.admin;

import io.grpc.Status;
import io.weirlog.common.Futures;
import io.weirlog.metadata.MetadataUnavailableException;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.QuotaProblems;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Map;

/// Translates the metadata state machine's rejections into protobuf problems.
final class Rejections {
    /// The retry delay for a cause that an operator must mend. The Java client's timeout is equally long, so it fails
    /// at once instead of retrying.
    private static final long LONG_RETRY_MILLIS = 30_000;

    private Rejections() {}

    /// @param topic the topic that the request concerns; empty for none
    static Problem problem(MetadataReply.Rejected rejected, String topic) {
        return switch (rejected.reason()) {
            case TOPIC_NOT_FOUND -> ServerProblems.unknownTopic(topic);
            case TOPIC_ALREADY_EXISTS ->
                of(Status.Code.ALREADY_EXISTS, ErrorReason.ERROR_REASON_TOPIC_EXISTS, rejected, topic);
            case INVALID_TOPIC_NAME, TOPIC_NAME_COLLISION ->
                of(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_TOPIC, rejected, topic);
            case INVALID_PARTITIONS ->
                of(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_PARTITION_COUNT, rejected, topic);
            case INVALID_REPLICATION_FACTOR ->
                of(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_REPLICATION_FACTOR, rejected, topic);
            case INVALID_CONFIG ->
                of(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_CONFIG, rejected, topic);
            case LIMIT_EXCEEDED ->
                of(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, rejected, topic);
            case NO_ROOM ->
                Problems.retryAfterMillis(
                        of(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, rejected, topic),
                        LONG_RETRY_MILLIS);
            case BROKER_NOT_FOUND ->
                of(Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_UNKNOWN_BROKER, rejected, topic);
            case PARTITION_NOT_FOUND ->
                of(Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_UNKNOWN_PARTITION, rejected, topic);
            case INVALID_REPLICAS ->
                of(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_REPLICAS, rejected, topic);
            case REASSIGNMENT_IN_PROGRESS ->
                of(Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_REASSIGNMENT_IN_PROGRESS, rejected, topic);
            case NO_REASSIGNMENT ->
                of(Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_NO_REASSIGNMENT, rejected, topic);
            case WOULD_LOSE_RECORDS ->
                of(Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_WOULD_LOSE_RECORDS, rejected, topic);
            case USER_NOT_FOUND -> of(Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_UNKNOWN_USER, rejected, topic);
            case USER_ALREADY_EXISTS ->
                of(Status.Code.ALREADY_EXISTS, ErrorReason.ERROR_REASON_USER_EXISTS, rejected, topic);
            case TOKEN_NOT_FOUND -> of(Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_UNKNOWN_TOKEN, rejected, topic);
            case INVALID_PRINCIPAL, INVALID_CREDENTIALS ->
                of(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_CREDENTIALS, rejected, topic);
            case ROLE_NOT_FOUND -> of(Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_UNKNOWN_ROLE, rejected, topic);
            case ROLE_ALREADY_EXISTS ->
                of(Status.Code.ALREADY_EXISTS, ErrorReason.ERROR_REASON_ROLE_EXISTS, rejected, topic);
            case STALE_PASSWORD ->
                of(Status.Code.UNAUTHENTICATED, ErrorReason.ERROR_REASON_LOGIN_REFUSED, rejected, topic);
            case INVALID_RULE ->
                of(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_RULE, rejected, topic);
            case INVALID_QUOTA ->
                of(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_QUOTA, rejected, topic);
            case MIRROR_MISMATCH -> MirrorProblems.mismatch(topic, rejected.message());
            case NOT_PRIMARY -> MirrorProblems.notPrimary(rejected.message());
            case QUOTA_FULL -> QuotaProblems.partitions(rejected.message(), topic);
            case STALE_ARCHIVE_HEAD,
                    INVALID_ARCHIVE,
                    INVALID_RECOVERY,
                    ACCESS_LIMIT_REACHED,
                    BROKER_IN_SERVICE,
                    BROKER_HAS_REPLICAS,
                    UNSUPPORTED_FEATURE_LEVEL ->
                of(Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_INVALID_REQUEST, rejected, topic);
            case COMMAND_TOO_LARGE,
                    INVALID_BROKER,
                    INVALID_ROLE,
                    TOPIC_ID_IN_USE,
                    STALE_BROKER_EPOCH,
                    INVALID_FEATURE_LEVEL,
                    INVALID_CONTROLLER,
                    CONTROLLER_NOT_FOUND,
                    STALE_CONTROLLER_INCARNATION,
                    REQUEST_ID_REUSED ->
                of(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_REQUEST, rejected, topic);
        };
    }

    private static Problem of(Status.Code code, ErrorReason reason, MetadataReply.Rejected rejected, String topic) {
        return topic.isEmpty()
                ? Problems.problem(code, reason, rejected.message())
                : Problems.problem(code, reason, rejected.message(), Map.of("topic", ServerProblems.shortened(topic)));
    }

    /// Returns the client's error for a failed proposal.
    static Problem failed(Throwable failure) {
        var cause = Futures.cause(failure);
        if (cause instanceof MetadataUnavailableException unavailable) {
            return unavailable(unavailable);
        }
        return ServerProblems.unexpected("a metadata request", cause);
    }

    static Problem unavailable(MetadataUnavailableException e) {
        if (e.isOutage()) {
            return Problems.retryAfterMillis(
                    Problems.problem(
                            Status.Code.UNAVAILABLE,
                            ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                            e.getMessage()
                                    + ". Records and groups are served meanwhile. Start the controllers, then try again"
                                    + (e.outcomeKnownNotApplied() ? "" : " with the same request_id")),
                    LONG_RETRY_MILLIS);
        }
        return ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                "the metadata quorum did not answer (" + e.getMessage() + "): try again with the same request_id");
    }
}
