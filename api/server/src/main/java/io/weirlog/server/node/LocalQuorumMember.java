package io.weirlog.server.node;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.quorum.MetadataQuorum;
import io.weirlog.replication.core.DiskHealth;
import io.weirlog.replication.directory.DiskWatch;
import io.weirlog.server.controller.RemoteFeed;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// This node's member of the metadata quorum, as the rest of the node sees it.
///
/// A member whose disk hangs, or whose link to the active controller is broken, knows neither the newest metadata nor
/// the active controller. The node then follows the other controllers like a pure broker. So it can report the disk,
/// and learns that it is fenced and that its partitions have new leaders.
final class LocalQuorumMember implements AutoCloseable {
    /// Most elections end within this many checks, of 100 ms each. A pause of this process counts as one.
    private static final int SEARCHING_LOOKS_MAX = 5;

    private final MetadataQuorum quorum;
    private final BrokerId self;
    private final DiskWatch disk;
    private final CompletableFuture<Throwable> failure;
    private volatile Optional<RemoteFeed> substitute = Optional.empty();
    /// The member's last leader, which may be itself. It is empty until the member has shown that it belongs to the
    /// quorum: a starting member may have another history, and must not take metadata from the others.
    private Optional<BrokerId> lastLeader = Optional.empty();

    private int searchingLooks;
    private boolean closed;

    LocalQuorumMember(BrokerId self, MetadataQuorum quorum, DiskWatch disk) {
        this.self = self;
        this.quorum = quorum;
        this.disk = disk;
        this.failure = quorum.failure();
    }

    /// Returns the member's role, or non-voter while its disk is late or only the others know an active controller. An
    /// active member keeps its role until another controller takes over.
    QuorumRole role() {
        var role = quorum.role();
        boolean leftOut = role instanceof QuorumRole.Searching
                && substitute.filter(RemoteFeed::isInformed).isPresent();
        return leftOut || (isLate() && !(role instanceof QuorumRole.Active)) ? new QuorumRole.NotVoter() : role;
    }

    private boolean isLate() {
        return disk.verdict().state() == DiskHealth.State.LATE;
    }

    /// Starts or stops following the other controllers. Following continues while the disk recovers and the member
    /// catches up.
    ///
    /// @param others follows the other controllers, and tries the one that is given last
    synchronized void look(Function<Optional<BrokerId>, RemoteFeed> others) {
        var role = quorum.role();
        boolean lost = hasLostLeader(role);
        boolean needed = lost || (isLate() && !(role instanceof QuorumRole.Active));
        if (needed && substitute.isEmpty() && !closed) {
            substitute = Optional.of(others.apply(lastLeader.filter(_ -> lost)));
        } else if (!needed && substitute.isPresent() && !disk.verdict().isFailed() && !isBehind(role)) {
            stopFollowing();
        }
    }

    private boolean hasLostLeader(QuorumRole role) {
        if (role instanceof QuorumRole.Following(var leader)) {
            lastLeader = Optional.of(leader);
        } else if (role instanceof QuorumRole.Active) {
            lastLeader = Optional.of(self);
        }
        boolean searches = role instanceof QuorumRole.Searching && lastLeader.isPresent() && !failure.isDone();
        searchingLooks = searches ? Math.min(searchingLooks + 1, SEARCHING_LOOKS_MAX) : 0;
        return searchingLooks == SEARCHING_LOOKS_MAX;
    }

    private boolean isBehind(QuorumRole role) {
        return role instanceof QuorumRole.Following && !quorum.isCaughtUp();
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
