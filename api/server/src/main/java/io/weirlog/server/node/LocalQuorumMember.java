package io.weirlog.server.node;

import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.quorum.MetadataQuorum;
import io.weirlog.replication.core.DiskHealth;
import io.weirlog.replication.directory.DiskWatch;
import io.weirlog.server.controller.RemoteFeed;
import java.util.Optional;
import java.util.function.Supplier;

/// This node's member of the metadata quorum, as the rest of the node sees it.
///
/// A member whose disk hangs stores no entries or terms, so it knows neither the newest metadata nor the active
/// controller. The node then follows the other controllers like a pure broker. So it can report the disk, and learns
/// that its partitions have new leaders.
final class LocalQuorumMember implements AutoCloseable {
    private final MetadataQuorum quorum;
    private final DiskWatch disk;
    private Optional<RemoteFeed> substitute = Optional.empty();
    private boolean closed;

    LocalQuorumMember(MetadataQuorum quorum, DiskWatch disk) {
        this.quorum = quorum;
        this.disk = disk;
    }

    /// Returns the member's role, or non-voter while its disk is late. An active member keeps its role until another
    /// controller takes over.
    QuorumRole role() {
        var role = quorum.role();
        return isLate() && !(role instanceof QuorumRole.Active) ? new QuorumRole.NotVoter() : role;
    }

    private boolean isLate() {
        return disk.verdict().state() == DiskHealth.State.LATE;
    }

    /// Starts or stops following the other controllers. Following continues while the disk recovers and the member
    /// catches up.
    synchronized void look(Supplier<RemoteFeed> others) {
        boolean needed = isLate() && !(quorum.role() instanceof QuorumRole.Active);
        if (needed && substitute.isEmpty() && !closed) {
            substitute = Optional.of(others.get());
        } else if (!needed && substitute.isPresent() && !disk.verdict().isFailed()) {
            stopFollowing();
        }
    }

    private void stopFollowing() {
        substitute.ifPresent(RemoteFeed::stop);
        substitute = Optional.empty();
    }

    @Override
    public synchronized void close() {
        closed = true;
        stopFollowing();
    }
}
