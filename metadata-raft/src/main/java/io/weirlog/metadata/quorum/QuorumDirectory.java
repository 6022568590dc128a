package io.weirlog.metadata.quorum;

import io.weirlog.common.AtomicFile;
import io.weirlog.common.BrokerId;
import io.weirlog.common.DirectoryLock;
import io.weirlog.metadata.PreviousVoterState;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.QuorumStartException;
import io.weirlog.metadata.QuorumStartException.Reason;
import io.weirlog.metadata.quorum.VoterIdentity.Membership;
import io.weirlog.metadata.ratis.VotesFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/// The quorum's directory. Opening it takes its lock and checks that it belongs to this node.
///
/// ```
/// <directory>/lock        held while the quorum runs
/// <directory>/identity    whose folder it is: VoterIdentity
/// <directory>/raft/       Ratis' own: votes, log, snapshots
/// ```
final class QuorumDirectory implements AutoCloseable {
    private final QuorumConfig config;
    private final DirectoryLock lock;
    private Membership membership;

    private QuorumDirectory(QuorumConfig config, DirectoryLock lock) {
        this.config = config;
        this.lock = lock;
        this.membership = config.joins() ? Membership.JOINED : Membership.FORMED;
    }

    static QuorumDirectory open(QuorumConfig config) throws QuorumStartException {
        try {
            Files.createDirectories(config.directory());
            var folder = new QuorumDirectory(
                    config, new DirectoryLock(config.directory().resolve("lock")));
            try {
                if (!folder.lock.tryAcquire()) {
                    throw folder.refused(Reason.FOLDER_IN_USE, "is in use by another process", "");
                }
                folder.checkIdentity();
            } catch (IOException | QuorumStartException e) {
                folder.close();
                throw e;
            }
            return folder;
        } catch (IOException e) {
            var message = "cannot use the metadata directory " + config.directory() + ": " + e;
            throw new QuorumStartException(Reason.FOLDER_UNUSABLE, message, e);
        }
    }

    /// Returns the state that an earlier run left in `directory`, without taking its lock.
    static PreviousVoterState formerState(Path directory) throws IOException {
        var file = directory.resolve("identity");
        if (!Files.exists(file)) {
            return Files.exists(directory.resolve("raft")) ? PreviousVoterState.VOTER : PreviousVoterState.NONE;
        }
        var identity = VoterIdentity.decode(Files.readAllBytes(file)).orElse(null);
        if (identity == null) {
            return PreviousVoterState.VOTER;
        }
        if (!identity.formatted()) {
            return PreviousVoterState.NONE;
        }
        return switch (identity.membership()) {
            case REMOVED -> PreviousVoterState.REMOVED;
            case FORMED -> PreviousVoterState.VOTER;
            case JOINED ->
                hasSeenNoTerm(votesFile(directory, identity.clusterId()))
                        ? PreviousVoterState.NEVER_ADDED
                        : PreviousVoterState.VOTER;
        };
    }

    static boolean isUnused(Path directory) throws IOException {
        var identity = identityIn(directory);
        return formerState(directory) == PreviousVoterState.NONE
                || (identity.isPresent()
                        && hasSeenNoTerm(votesFile(directory, identity.get().clusterId())));
    }

    static boolean belongsToAnother(Path directory, UUID clusterId, BrokerId nodeId) throws IOException {
        return identityIn(directory)
                .filter(owner ->
                        !owner.clusterId().equals(clusterId) || !owner.nodeId().equals(nodeId))
                .isPresent();
    }

    /// Term 0 proves that the node was never added: it must store its leader's term and entries before it is.
    private static boolean hasSeenNoTerm(Path votes) throws IOException {
        return new VotesFile(votes.resolveSibling("")).term().equals(OptionalLong.of(0));
    }

    private static Path votesFile(Path directory, UUID clusterId) {
        return directory.resolve("raft").resolve(clusterId.toString()).resolve("current/raft-meta");
    }

    static Optional<BrokerId> formerVoter(Path directory) throws IOException {
        return identityIn(directory).map(VoterIdentity::nodeId);
    }

    private static Optional<VoterIdentity> identityIn(Path directory) throws IOException {
        var file = directory.resolve("identity");
        return Files.exists(file) ? VoterIdentity.decode(Files.readAllBytes(file)) : Optional.empty();
    }

    Path raftDirectory() {
        return config.directory().resolve("raft");
    }

    /// Whether this node started empty to join an existing quorum, rather than as an initial voter.
    boolean joined() {
        return membership == Membership.JOINED;
    }

    /// Records that the Raft directory exists. Call this after creating it, and before this voter votes.
    void formatted() throws IOException {
        write(true);
    }

    /// Records that the quorum removed this voter, so that it cannot restart with its stale state.
    void removed() throws IOException {
        membership = Membership.REMOVED;
        write(true);
    }

    void superseded() throws IOException {
        VoterMark.SUPERSEDED.set(config.directory());
    }

    private void write(boolean formatted) throws IOException {
        var identity = new VoterIdentity(config.clusterId(), config.nodeId(), formatted, membership);
        AtomicFile.write(identityFile(), identity.encode());
    }

    @Override
    public void close() {
        lock.close();
    }

    private Path identityFile() {
        return config.directory().resolve("identity");
    }

    private void checkIdentity() throws IOException, QuorumStartException {
        if (!Files.exists(identityFile())) {
            if (Files.exists(raftDirectory())) {
                throw refused(Reason.IDENTITY_DAMAGED, "holds a Raft log, but its file \"identity\" is missing", "");
            }
            write(false);
            return;
        }
        var identity = VoterIdentity.decode(Files.readAllBytes(identityFile()))
                .orElseThrow(() -> refused(Reason.IDENTITY_DAMAGED, "has a damaged file \"identity\"", ""));
        if (!identity.clusterId().equals(config.clusterId())) {
            var whose = "belongs to cluster %s, not %s".formatted(identity.clusterId(), config.clusterId());
            throw refused(Reason.FOLDER_OF_OTHER_CLUSTER, whose, "");
        }
        if (!identity.nodeId().equals(config.nodeId())) {
            var whose = "belongs to node %s, not %s".formatted(identity.nodeId(), config.nodeId());
            throw refused(Reason.FOLDER_OF_OTHER_NODE, whose, "");
        }
        if (!identity.formatted()) {
            // The first start ended before the Raft directory was ready, so use the current configuration.
            write(false);
            return;
        }
        membership = identity.membership();
        if (membership == Membership.REMOVED) {
            throw refused(
                    Reason.REMOVED_FROM_QUORUM,
                    "belongs to a voter that was removed from the quorum",
                    "; take \"controller\" out of the node's roles, or run `weirlog metadata set-aside` and add the node again");
        }
        if (VoterMark.FORCING.isIn(config.directory())) {
            throw refused(
                    Reason.STATE_DAMAGED, "was changed only in part", "; run weirlog metadata force-single again");
        }
        var votes = votesFile(config.directory(), config.clusterId());
        if (!Files.exists(votes)) {
            throw refused(
                    Reason.VOTER_STATE_GONE,
                    "belongs to a voter whose Raft log is gone",
                    "; this voter must not vote: remove it from the quorum, and let the node"
                            + " join again with an empty directory (or restore the lost directory)");
        }
    }

    private QuorumStartException refused(Reason reason, String what, String remedy) {
        var message = "the metadata directory " + config.directory() + " " + what + remedy;
        return new QuorumStartException(reason, message, null);
    }
}
