package io.weirlog.metadata;

import io.weirlog.common.BrokerId;

/// A node's current role in the metadata quorum.
public sealed interface QuorumRole {
    /// The active controller: leads, and has applied everything committed before its term.
    ///
    /// @param term rises with each election; two active controllers never share one
    record Active(long term) implements QuorumRole {}

    /// Another node leads.
    record Following(BrokerId leader) implements QuorumRole {}

    /// No leader is known, or this node is about to lead.
    record Searching() implements QuorumRole {}

    /// This node is not a voter: it has not been added yet, or was removed. It waits without disturbing the quorum.
    record NotVoter() implements QuorumRole {}
}
