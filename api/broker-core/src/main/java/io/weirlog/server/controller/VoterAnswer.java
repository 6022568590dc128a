package io.weirlog.server.controller;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.VoterHistory;
import io.weirlog.v1.DescribeQuorumResponse;

/// Another voter's history, and its view of the quorum just after that. The view's indexes mean something only to a
/// voter with the same history.
public record VoterAnswer(VoterHistory history, DescribeQuorumResponse quorum) {
    /// Whether the view has arrived, and is of the history's term. Otherwise its progress may be an earlier leader's.
    public boolean hasQuorum() {
        return quorum.getNodeId() == history.id().value() && quorum.getTerm() == history.term();
    }

    /// Whether the active controller has an acknowledgement from this voter for an entry that the voter lacks. Only the
    /// leader of a later term may have removed such an entry, so the voter's directory is an older copy.
    ///
    /// @param term the voter's term, read together with `logEnd`
    /// @param logEnd one past its last entry; of a running voter, read after this answer
    public boolean showsLossOf(BrokerId voter, long term, long logEnd) {
        return history.confirmed()
                && hasQuorum()
                && term <= quorum.getTerm()
                && quorum.getControllersList().stream()
                        .anyMatch(one -> one.getNodeId() == voter.value()
                                && !one.getJoining()
                                && one.getProgress().getMatchEnd() > logEnd);
    }
}
