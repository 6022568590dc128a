package io.weirlog.metadata;

/// Receives this node's role in the quorum: once on subscription, then after each change, always on one thread.
///
/// A role that begins and ends while the previous callback is running may be skipped. So two consecutive active roles
/// with different terms mean that the node was not active in between. When the active role is delivered, this node's
/// images include everything that was committed before that term.
@FunctionalInterface
public interface QuorumRoleListener {
    void roleChanged(QuorumRole role);
}
