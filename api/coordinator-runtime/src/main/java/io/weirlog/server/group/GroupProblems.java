package io.weirlog.server.group;

import io.grpc.Status;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Map;

/// Translates a group's refusals into errors for clients.
public final class GroupProblems {
    private GroupProblems() {}

    /// @param group the id that the client named; put into the problem's metadata
    public static Problem problem(GroupReply.Refused refused, String group) {
        return switch (refused.reason()) { // No default: a new reason must not compile until it has a code.
            case UNKNOWN_MEMBER ->
                problem(Status.Code.ABORTED, ErrorReason.ERROR_REASON_UNKNOWN_MEMBER, refused, group);
            // The Kafka port has its own error codes for REBALANCING and the other errors of classic groups.
            case STALE_MEMBER_EPOCH, REBALANCING ->
                problem(Status.Code.ABORTED, ErrorReason.ERROR_REASON_STALE_MEMBER_EPOCH, refused, group);
            case FENCED_MEMBER, UNRELEASED_INSTANCE ->
                problem(Status.Code.ABORTED, ErrorReason.ERROR_REASON_FENCED_MEMBER, refused, group);
            case COORDINATOR_LOADING ->
                ServerProblems.retryable(
                        problem(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_COORDINATOR_LOADING, refused, group));
            case GROUP_NOT_EMPTY, INCONSISTENT_PROTOCOL ->
                problem(Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_GROUP_NOT_EMPTY, refused, group);
            case UNKNOWN_GROUP ->
                problem(Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_UNKNOWN_GROUP, refused, group);
            case INVALID_GROUP ->
                problem(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_GROUP, refused, group);
            case INVALID_SUBSCRIPTION ->
                problem(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_SUBSCRIPTION, refused, group);
            case INVALID_REQUEST, INVALID_SESSION_TIMEOUT, NOTE_TOO_LONG ->
                problem(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_REQUEST, refused, group);
            case LIMIT_REACHED ->
                problem(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, refused, group);
            case BUSY ->
                ServerProblems.retryable(
                        problem(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, refused, group));
            case PARTITION_NOT_OWNED ->
                problem(Status.Code.ABORTED, ErrorReason.ERROR_REASON_PARTITION_NOT_OWNED, refused, group);
            case TRANSACTION_ENDED ->
                problem(Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN, refused, group);
            case OFFSETS_PENDING ->
                ServerProblems.retryable(
                        problem(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_OFFSETS_PENDING, refused, group));
            case NOT_PRIMARY -> MirrorProblems.notPrimary(refused.message());
            case UNKNOWN_PARTITION ->
                problem(Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_UNKNOWN_PARTITION, refused, group);
        };
    }

    private static Problem problem(Status.Code code, ErrorReason reason, GroupReply.Refused refused, String group) {
        return Problems.problem(code, reason, refused.message(), Map.of("group_id", ServerProblems.shortened(group)));
    }
}
