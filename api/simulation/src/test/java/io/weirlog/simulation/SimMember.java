package io.weirlog.simulation;

import io.weirlog.metadata.FormerLeader;
import io.weirlog.metadata.LocalFeed;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.Submission;
import io.weirlog.simulation.runtime.SimExecutor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// One life's end of [SimRaft]. It stands in for the node's `MetadataQuorum`, and for the thread of its [LocalFeed].
public final class SimMember {
    private final SimLife life;
    private Runnable roleListener = () -> {};
    private final SimRaft raft;
    private final LocalFeed feed = new LocalFeed();
    private final Executor feedThread;
    private int appliedPosition;

    SimMember(SimLife life, SimRaft raft) {
        this.life = life;
        this.raft = raft;
        this.feedThread = new SimExecutor(life, 1);
    }

    static SimMember running() {
        return ((SimLife) SimHost.running()).member().orElseThrow();
    }

    void feedChanged() {
        feedThread.execute(this::dispatch);
    }

    public boolean isVoter() {
        return life.number() <= raft.voters().size();
    }

    public LocalFeed feed() {
        return feed;
    }

    public void onRoleChange(Runnable listener) {
        roleListener = listener;
    }

    void roleChanged() {
        life.after(0, () -> roleListener.run());
    }

    public QuorumRole role() {
        return raft.role(life);
    }

    public Optional<FormerLeader> formerLeader() {
        return raft.formerLeader(life);
    }

    public void handOver() {
        raft.handOver(life);
    }

    public CompletableFuture<Submission> submit(byte[] command) {
        return raft.submit(life, command);
    }

    public CompletableFuture<Long> newestIndex() {
        return raft.confirmed(life, () -> life.cluster.metadata.latest().index());
    }

    /// Publishes the voter's log up to a position.
    void apply(int position) {
        var metadata = life.cluster.metadata;
        while (appliedPosition < position) {
            var next = ++appliedPosition;
            life.enter(() -> feed.publishIfNewer(metadata.at(next), metadata.eventsOf(next)));
        }
    }

    /// Calls the feed's listeners. The oracles read the life's [SimFeed], so that follows first.
    @SuppressWarnings("unchecked")
    private void dispatch() {
        life.feed().reached(Math.toIntExact(feed.image().index()));
        try {
            var takeDue = LocalFeed.class.getDeclaredMethod("takeDue");
            takeDue.setAccessible(true);
            ((List<Runnable>) takeDue.invoke(feed)).forEach(Runnable::run);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the feed's listeners cannot be called", e);
        }
    }
}
