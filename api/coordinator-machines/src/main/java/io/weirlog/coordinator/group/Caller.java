package io.weirlog.coordinator.group;

import io.weirlog.coordinator.MemoryShares;

/// The sender of a request, and the validation rules that apply to it.
///
/// @param user is charged for the memory that the request takes
/// @param host the address of a gRPC client, for descriptions of its group; otherwise empty
/// @param isKafka whether Kafka's rules for group ids apply, which accept more than those of gRPC
/// @param mayCommitNegative whether negative offsets are stored, as Kafka does
/// @param mayCreate if false, a request about a group that does not exist gets [GroupError#UNKNOWN_GROUP]
/// @param isMirror whether a mirror sets the offsets of the source's group in a standby
public record Caller(
        String user, String host, boolean isKafka, boolean mayCommitNegative, boolean mayCreate, boolean isMirror) {
    /// The broker itself: the caller of events, and of requests that name none.
    static final Caller BROKER = grpc(MemoryShares.UNKNOWN_USER);

    public Caller(String user, String host, boolean isKafka, boolean mayCommitNegative, boolean mayCreate) {
        this(user, host, isKafka, mayCommitNegative, mayCreate, false);
    }

    public static Caller grpc(String user) {
        return new Caller(user, "", false, false, true);
    }
}
