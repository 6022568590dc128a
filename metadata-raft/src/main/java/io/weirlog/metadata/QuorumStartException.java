package io.weirlog.metadata;

import org.jspecify.annotations.Nullable;

/// The node cannot take part in its quorum. The message says why and what to do.
public final class QuorumStartException extends Exception {
    private static final long serialVersionUID = 1;

    public enum Reason {
        /// The folder cannot be made, read or written.
        FOLDER_UNUSABLE,
        /// The directory is locked by another process, or by another quorum in this process.
        FOLDER_IN_USE,
        FOLDER_OF_OTHER_CLUSTER,
        FOLDER_OF_OTHER_NODE,
        /// The directory's identity file is unreadable, or is missing although there is a Raft log.
        IDENTITY_DAMAGED,
        /// This voter's Raft state is missing. It must not vote again, because it may have forgotten a vote
        /// that it cast or entries that it acknowledged.
        VOTER_STATE_GONE,
        /// This voter was removed from the quorum, so its state is stale.
        REMOVED_FROM_QUORUM,
        /// The log or the snapshot does not pass its checks.
        STATE_DAMAGED,
        /// The port to listen on is taken, or the address is not this machine's.
        ADDRESS_UNUSABLE,
        FAILED
    }

    private final Reason reason;

    public QuorumStartException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
