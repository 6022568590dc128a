package io.weirlog.metadata.quorum;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.FormerLeader;
import io.weirlog.metadata.LocalFeed;
import io.weirlog.metadata.MembershipResult;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.PreviousVoterState;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.QuorumDescription;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.QuorumRoleListener;
import io.weirlog.metadata.QuorumStartException;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.VoterAddresses;
import io.weirlog.metadata.VoterHistory;
import io.weirlog.metadata.VoterRules;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.core.Applied;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.ratis.NodeListener;
import io.weirlog.metadata.ratis.RatisNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's member of the metadata quorum. It owns the metadata directory, the Raft server, the feed and the client.
public final class MetadataQuorum implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataQuorum.class);

    private final QuorumDirectory folder;
    private final LocalFeed feed = new LocalFeed();
    private final RoleStatus status = new RoleStatus();
    private final CompletableFuture<Void> removed = new CompletableFuture<>();
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final Predicate<BrokerId> isApart;
    private final LongSupplier reportedCommitEnd;
    private final RatisNode node;
    private final ProposingClient client;
    private final VoterChanges changes;

    private final QuorumMeters meters;

    private MetadataQuorum(
            QuorumConfig config, MeterRegistry registry, Predicate<BrokerId> isApart, LongSupplier reportedCommitEnd)
            throws QuorumStartException {
        this.isApart = isApart;
        this.reportedCommitEnd = reportedCommitEnd;
        this.folder = QuorumDirectory.open(config);
        try {
            this.node = RatisNode.start(config, folder.raftDirectory(), folder.joined(), registry, new Listener());
            this.changes = new VoterChanges(node, new VoterAddresses(config.voters(), !folder.joined()), executor);
        } catch (QuorumStartException | RuntimeException e) {
            closeAround();
            throw e;
        }
        this.meters = new QuorumMeters(registry, status, feed, node);
        this.client = new ProposingClient(node::submit, config.tuning().proposalTimeout(), executor);
    }

    /// Starts this member from the state in its directory. Call [#awaitReady] before using it.
    ///
    /// @param registry receives the quorum's metrics
    public static MetadataQuorum start(QuorumConfig config, MeterRegistry registry) throws QuorumStartException {
        return start(config, registry, _ -> false, () -> 0);
    }

    /// Joins the quorum, and refuses the messages of each voter while it has another history.
    ///
    /// @param reportedCommitEnd see [NodeListener#reportedCommitEnd]
    public static MetadataQuorum start(
            QuorumConfig config, MeterRegistry registry, Predicate<BrokerId> isApart, LongSupplier reportedCommitEnd)
            throws QuorumStartException {
        return new MetadataQuorum(config, registry, isApart, reportedCommitEnd);
    }

    /// Starts this member without reporting metrics.
    public static MetadataQuorum start(QuorumConfig config) throws QuorumStartException {
        return start(config, new CompositeMeterRegistry());
    }

    /// Returns the state that an earlier run left in the directory, without opening it.
    public static PreviousVoterState formerState(Path directory) throws IOException {
        return QuorumDirectory.formerState(directory);
    }

    /// Returns whether the directory proves that its member has neither voted nor stored an entry.
    public static boolean isUnused(Path directory) throws IOException {
        return QuorumDirectory.isUnused(directory);
    }

    /// Returns whether the directory was made for another node or cluster.
    public static boolean belongsToAnother(Path directory, UUID clusterId, BrokerId nodeId) throws IOException {
        return QuorumDirectory.belongsToAnother(directory, clusterId, nodeId);
    }

    /// Returns the id of the node that owns the directory, without opening it. Empty if no owner is recorded.
    public static Optional<BrokerId> formerVoter(Path directory) throws IOException {
        return QuorumDirectory.formerVoter(directory);
    }

    /// Waits until this node leads the quorum and has applied its log, or knows the leader.
    ///
    /// @throws MetadataUnavailableException if that takes too long, this member has failed, or the wait is
    ///     interrupted
    public void awaitReady(Duration timeout) {
        status.awaitReady(timeout);
    }

    /// Returns a client that proposes to this member. Proposals succeed only while it is the active controller.
    public MetadataClient client() {
        return client;
    }

    /// Makes one attempt to apply an encoded command, which only the active controller accepts. The future never
    /// fails, and completes on a thread that must not be blocked.
    public CompletableFuture<Submission> submit(byte[] command) {
        return node.submit(command);
    }

    /// Returns a metadata index for linearizable reads: every change acknowledged before the call is applied here.
    /// Fails if this member is not the active one, even if it has not noticed that yet. Completes on a thread that
    /// must not be blocked.
    public CompletableFuture<Long> newestIndex() {
        return node.newestIndex();
    }

    /// Returns the feed of the changes that this member applies. A removed member stops publishing, and another source
    /// may then continue the feed.
    public LocalFeed feed() {
        return feed;
    }

    public QuorumRole role() {
        if (removed.isDone()) {
            return new QuorumRole.NotVoter();
        }
        return status.failure().isDone() ? new QuorumRole.Searching() : node.role();
    }

    /// Returns the leader that this member followed last. Call it once on becoming active: it forgets that leader.
    public Optional<FormerLeader> takeFormerLeader() {
        return node.takeFormerLeader();
    }

    /// Completes when the quorum has removed this member, on a thread that must not be blocked.
    public CompletableFuture<Void> removed() {
        return removed.copy();
    }

    /// Calls `listener` with the role at once, on a thread of the quorum, and then whenever it has changed.
    public MetadataFeed.Subscription onRoleChange(QuorumRoleListener listener) {
        return status.subscribe(listener);
    }

    /// Returns this node's view of the voters. Only the active controller knows their replication progress.
    public QuorumDescription describe() {
        return node.describe();
    }

    /// The history that this member has applied.
    ///
    /// @param confirmed whether [#newestIndex] has just succeeded
    public VoterHistory history(boolean confirmed) {
        var quorum = describe();
        var state = node.state();
        var voters = quorum.voters().stream().map(QuorumDescription.Member::id).toList();
        return new VoterHistory(quorum.self(), quorum.term(), voters, state.history(), state.index(), confirmed);
    }

    /// Marks the metadata with [VoterMark#SUPERSEDED], and fails this member.
    public void supersede(String reason) {
        var cause = new IllegalStateException(reason);
        try {
            folder.superseded();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        status.fail(cause);
        node.halt();
    }

    /// Whether this member has applied all that it knows of the log, and an active controller is known: after a
    /// start it takes a while to learn what is committed.
    public boolean isCaughtUp() {
        return switch (role()) {
            case QuorumRole.Active _ -> true;
            case QuorumRole.Following _ -> node.hasAppliedAll();
            case QuorumRole.Searching(), QuorumRole.NotVoter() -> false;
        };
    }

    /// Adds a node that is waiting to join as a voter. Completes once it has caught up and votes, or at once if it is
    /// already a voter. Call this on the active controller.
    ///
    /// @param endpoint where the others reach it, unless their configuration says otherwise ([VoterAddresses])
    public CompletableFuture<MembershipResult> addVoter(BrokerId id, Endpoint endpoint) {
        return changes.add(id, endpoint);
    }

    /// Removes a voter, which need not be running. A running one leaves the quorum by itself. If the active controller
    /// is asked to remove itself, it hands over leadership and replies with the new active controller.
    public CompletableFuture<MembershipResult> removeVoter(BrokerId id) {
        return changes.remove(id);
    }

    /// Like [#removeVoter], but safe to repeat: it is done without a change if the node has left or joined meanwhile.
    ///
    /// @param seenCommitEnd the active controller's [QuorumDescription#commitEnd] before the first attempt
    public CompletableFuture<MembershipResult> removeVoterOnce(BrokerId id, long seenCommitEnd) {
        return changes.removeOnce(id, seenCommitEnd);
    }

    /// Transfers leadership before a stop, so that the others need no election. It does nothing unless this member is
    /// active and the others can go on without it. A node whose broker drains is about to stop too, and is no heir.
    ///
    /// @return whether another member leads now because of this call; never completes exceptionally
    public CompletableFuture<Boolean> handOver(Duration timeout) {
        return handOverIf(VoterRules::isLeaderDispensable, timeout);
    }

    /// As [#handOver], for a member with bad links, which goes on voting. The others need not be a majority without it.
    /// If they are, and the heir cannot get the whole log, this member steps down instead.
    public CompletableFuture<Boolean> handOverAndStay(Duration timeout) {
        node.doubtOwnLinks();
        return handOverIf(_ -> true, timeout);
    }

    private CompletableFuture<Boolean> handOverIf(Predicate<QuorumDescription> isUseful, Duration timeout) {
        var image = feed.image();
        return Optional.of(role())
                .filter(QuorumRole.Active.class::isInstance)
                .map(_ -> describe())
                .filter(isUseful)
                .flatMap(quorum -> VoterRules.heir(
                        quorum,
                        id -> image.broker(id).filter(BrokerImage::draining).isEmpty()))
                .map(heir -> node.handOver(heir, timeout))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    /// Completes with the cause if this member fails. The node should then stop, because it gets no more metadata.
    public CompletableFuture<Throwable> failure() {
        return status.failure().copy();
    }

    /// How long this member has been waiting for an entry to reach its disk; 0 if it waits for none.
    public long flushWaitMillis() {
        return node.flushWaitMillis();
    }

    /// The port that this member listens on for other voters.
    public int raftPort() {
        return node.port();
    }

    /// The newest state that this member has applied. The feed may be ahead of it, and then lacks the ids of requests.
    public MetadataState state() {
        return node.state();
    }

    /// The hash of the newest state, which all voters share at the same log index (M2).
    public String stateHash() {
        return SnapshotCodec.hash(node.state());
    }

    @Override
    public void close() {
        meters.close();
        changes.close();
        node.close();
        client.close();
        closeAround();
    }

    private void closeAround() {
        status.close();
        feed.close();
        executor.shutdown();
        try {
            folder.close();
        } catch (UncheckedIOException e) {
            LOG.warn("the metadata directory's lock did not close", e);
        }
    }

    private final class Listener implements NodeListener {
        @Override
        public void storageReady() throws IOException {
            folder.formatted();
        }

        @Override
        public void restored(MetadataState state) {
            feed.resetUnlessOlder(state);
        }

        @Override
        public void applied(Applied applied) {
            feed.publishIfNewer(applied.state(), applied.events());
        }

        @Override
        public boolean isApart(BrokerId voter) {
            return isApart.test(voter);
        }

        @Override
        public long reportedCommitEnd() {
            return reportedCommitEnd.getAsLong();
        }

        @Override
        public void roleChanged(QuorumRole role) {
            status.become(role);
        }

        @Override
        public void removed(boolean forGood) {
            if (forGood) {
                try {
                    folder.removed();
                } catch (IOException e) {
                    status.fail(e);
                    return;
                }
            }
            LOG.warn("this node was removed from the metadata quorum");
            removed.complete(null);
            status.become(new QuorumRole.NotVoter());
        }

        @Override
        public void failed(Throwable cause) {
            status.fail(cause);
        }
    }
}
