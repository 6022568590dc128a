package io.weirlog.metadata.ratis;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.core.Applied;
import io.weirlog.metadata.core.MetadataState;
import java.io.IOException;

/// Receives the events of a quorum member. Callbacks run on Ratis' own threads and must not block.
public interface NodeListener {
    /// The Raft folder exists. Called at every start, before this node votes.
    void storageReady() throws IOException;

    /// A snapshot has replaced the state. Calls of this method and [#applied] arrive in log order.
    void restored(MetadataState state);

    /// Called for each committed command after it is applied, in log order.
    void applied(Applied applied);

    /// Whether that voter is known to have another history, so that its messages must be refused.
    boolean isApart(BrokerId voter);

    /// One past the last entry that another voter with this history has lately reported as committed, or 0.
    long reportedCommitEnd();

    void roleChanged(QuorumRole role);

    /// This member has stopped because it was removed from the quorum on request. This is not a failure.
    ///
    /// @param forGood true if this member's own log records the removal; false if it was offline and learned of the
    ///     removal from another voter
    void removed(boolean forGood);

    /// This member stopped by itself and will not come back.
    void failed(Throwable cause);
}
