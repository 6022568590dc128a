package io.weirlog.kafka.group;

import io.weirlog.common.Futures;
import io.weirlog.coordinator.group.GroupError;
import io.weirlog.coordinator.group.GroupReply;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.IllegalGenerationException;
import org.apache.kafka.common.protocol.Errors;

/// Maps the refusals of coordinators to Kafka's errors. Clients act on the error code alone.
public final class GroupErrors {
    private GroupErrors() {}

    static ApiException of(GroupReply.Refused refused) {
        return of(refused.reason()).exception(refused.message());
    }

    public static Errors of(GroupError reason) {
        return switch (reason) { // No default: a new reason must not compile until it has an error code.
            case UNKNOWN_MEMBER -> Errors.UNKNOWN_MEMBER_ID;
            case STALE_MEMBER_EPOCH -> Errors.ILLEGAL_GENERATION;
            case FENCED_MEMBER -> Errors.FENCED_INSTANCE_ID;
            case UNRELEASED_INSTANCE -> Errors.UNRELEASED_INSTANCE_ID;
            case REBALANCING -> Errors.REBALANCE_IN_PROGRESS;
            case INCONSISTENT_PROTOCOL -> Errors.INCONSISTENT_GROUP_PROTOCOL;
            case COORDINATOR_LOADING -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
            case GROUP_NOT_EMPTY -> Errors.NON_EMPTY_GROUP;
            case UNKNOWN_GROUP -> Errors.GROUP_ID_NOT_FOUND;
            case INVALID_GROUP -> Errors.INVALID_GROUP_ID;
            case INVALID_SUBSCRIPTION -> Errors.INVALID_REGULAR_EXPRESSION;
            case INVALID_REQUEST -> Errors.INVALID_REQUEST;
            case INVALID_SESSION_TIMEOUT -> Errors.INVALID_SESSION_TIMEOUT;
            case NOTE_TOO_LONG -> Errors.OFFSET_METADATA_TOO_LARGE;
            case LIMIT_REACHED -> Errors.GROUP_MAX_SIZE_REACHED;
            // Clients retry after this error, so they go on once their address leads to the primary.
            case NOT_PRIMARY -> Errors.COORDINATOR_NOT_AVAILABLE;
            case BUSY -> Errors.NOT_COORDINATOR; // All clients retry after this error.
            // This error fails the commit. After a stale-epoch error, clients would retry the commit for ever.
            case PARTITION_NOT_OWNED -> Errors.UNKNOWN_MEMBER_ID;
            case UNKNOWN_PARTITION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            case TRANSACTION_ENDED -> Errors.INVALID_TXN_STATE;
            case OFFSETS_PENDING -> Errors.UNSTABLE_OFFSET_COMMIT;
        };
    }

    /// Returns the Kafka error for one group of a request. Other exceptions are bugs: they are rethrown and fail the
    /// whole request.
    public static ApiException of(Throwable failure) {
        var cause = Futures.cause(failure);
        if (cause instanceof ApiException expected) {
            return expected;
        }
        throw new CompletionException(cause);
    }

    /// Maps a failure for the members of KIP-848 consumer groups.
    ///
    /// @param oldEpoch replaces the error about the generation, which they do not know
    public static ApiException of(Throwable failure, Errors oldEpoch) {
        var error = of(failure);
        return error instanceof IllegalGenerationException ? oldEpoch.exception(error.getMessage()) : error;
    }
}
