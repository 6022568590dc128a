package io.weirlog.replication.link;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.DelayedTasks;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.LeaderMessage;
import io.weirlog.replication.core.ReplicationStream;
import io.weirlog.replication.core.StreamSession;
import io.weirlog.replication.link.StreamSender.Step;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's end of the stream to one follower's broker.
///
/// Partitions submit their messages and log ends. The stream queues them for its [StreamSender], so a slow follower
/// delays only itself.
public final class FollowerStream {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerStream.class);

    private final BrokerId follower;
    private final Leaders leaders;
    private final Outbound<ToFollower> outbound;
    private final Outbox<Step> outbox;
    private final ReplicationStream flow;
    private final StreamSender sender;
    private final Shared shared;
    /// Set as soon as a close is requested. The follower may have a new stream by then, and late messages on this one
    /// must not displace it.
    private volatile boolean closing;

    private volatile boolean ended;
    /// Whether live records wait for credit. They may leave the page cache meanwhile.
    private volatile boolean congested;

    /// Whether the outbox has not run since [#watch]. Each run sends everything that is queued.
    private volatile boolean quiet;

    private volatile boolean awaitsAllowance;
    private volatile long creditBytes;

    /// The partitions that this broker leads. Only reads may block.
    public interface Leaders extends LeaderLogs {
        /// Delivers a follower's message to its partition. Returns false if this broker does not have the partition.
        boolean said(FollowerStream stream, TopicPartition partition, FollowerMessage message);

        /// Reports that the stream has ended, so that the follower no longer follows any partition over it.
        void gone(FollowerStream stream);

        /// Reports that the stream is closed because the follower's broker has violated the protocol.
        void violated(FollowerStream stream);
    }

    /// Runs the work of streams.
    ///
    /// @param quick runs work that never blocks
    /// @param reading runs work that may block on a disk
    /// @param loading returns the executor that loads a partition's backlog; the same one for all of a disk
    /// @param timer runs work that is delayed by a few milliseconds
    public record Threads(
            Executor quick, Executor reading, Function<TopicPartition, Executor> loading, DelayedTasks timer) {}

    /// The services that all streams of a broker share.
    ///
    /// @param soon arranges for [#hurry] to be called shortly
    /// @param windowBytesMax how far this broker's memory lets one window grow
    record Shared(Runnable soon, LongSupplier nanoTime, LongSupplier windowBytesMax) {}

    FollowerStream(
            BrokerId follower,
            Leaders leaders,
            Outbound<ToFollower> outbound,
            ReplicationStream.Limits limits,
            Threads threads,
            Shared shared) {
        this.follower = follower;
        this.leaders = leaders;
        this.outbound = outbound;
        this.shared = shared;
        this.creditBytes = limits.windowBytes();
        this.flow = new ReplicationStream(limits);
        this.outbox = new Outbox<>(threads.quick(), threads.reading(), () -> congested, this::run);
        this.sender = new StreamSender(
                new StreamSender.Owner(follower, this::hasEnded, this::violated),
                leaders,
                outbound,
                flow,
                threads.loading(),
                task -> outbox.put(new Step.Task(task)));
    }

    public BrokerId follower() {
        return follower;
    }

    boolean hasEnded() {
        return ended;
    }

    long creditBytes() {
        return creditBytes;
    }

    // Called by the transport, with messages from the follower.

    public void received(ToLeader message) {
        if (closing || ended) {
            return;
        }
        switch (message) {
            case ToLeader.Credit(var bytes, var windowBytesMax) -> {
                var agreed = Math.min(windowBytesMax, shared.windowBytesMax().getAsLong());
                outbox.put(new Step.Flow(new ReplicationStream.Event.Credit(bytes, agreed)));
            }
            case ToLeader.Say(var partition, var said) -> {
                if (said instanceof FollowerMessage.Close) {
                    sender.closed(partition, said.session());
                }
                boolean waitsForAnswer = said instanceof FollowerMessage.Open || said instanceof FollowerMessage.Ack;
                if (!leaders.said(this, partition, said) && waitsForAnswer) {
                    answer(
                            partition,
                            new LeaderMessage.Refused(
                                    said.session(),
                                    LeaderMessage.Reason.NOT_LEADER,
                                    "this broker has no such partition"));
                }
            }
        }
    }

    /// The stream has ended; nothing is sent any more.
    public void ended() {
        if (!ended) {
            ended = true;
            leaders.gone(this);
        }
    }

    // Called by the partitions, on any thread.

    public void answer(TopicPartition partition, LeaderMessage message) {
        var step = new Step.Say(partition, message);
        switch (message) {
            case LeaderMessage.Moved moved -> {
                outbox.putWithTime(List.of(partition, moved.session()), step, (former, latter) -> latter);
                shared.soon().run();
            }
            case LeaderMessage.Probe probe ->
                outbox.put(List.of(partition, LeaderMessage.Probe.class), step, (former, latter) -> latter);
            case LeaderMessage.Accepted _,
                    LeaderMessage.Diverged _,
                    LeaderMessage.StartOver _,
                    LeaderMessage.Batches _,
                    LeaderMessage.Refused _ -> outbox.put(step);
        }
    }

    public void startSending(
            TopicPartition partition,
            StreamSession session,
            Offset from,
            Offset end,
            ReplicationStream.Replica replica) {
        outbox.put(new Step.Flow(new ReplicationStream.Event.Start(partition, session, from, end, replica)));
    }

    public void changed(TopicPartition partition, ReplicationStream.Replica replica) {
        outbox.put(new Step.Flow(new ReplicationStream.Event.Changed(partition, replica)));
    }

    public void stopSending(TopicPartition partition) {
        outbox.put(new Step.Flow(new ReplicationStream.Event.Stop(partition)));
    }

    /// Reports that a partition's log now ends at `end`.
    public void offer(TopicPartition partition, Offset end) {
        outbox.put(
                partition,
                new Step.Flow(new ReplicationStream.Event.Offer(partition, end)),
                (former, latter) -> latter);
    }

    void rateChanged(boolean throttles) {
        outbox.put(new Step.Flow(new ReplicationStream.Event.NewRate(throttles)));
    }

    /// Gives waiting throttled partitions the allowance that has accrued. Returns false if none waits.
    boolean allow(ReassignmentThrottle throttle) {
        boolean waits = awaitsAllowance;
        if (waits) {
            outbox.put(
                    ReassignmentThrottle.class,
                    new Step.Task(() -> {
                        if (flow.awaitsAllowance()) {
                            sender.flow(new ReplicationStream.Event.Allowed(throttle.take()));
                        }
                    }),
                    (former, latter) -> latter);
        }
        return waits;
    }

    /// Returns whether any step is queued, such as a deferred progress update.
    boolean waits() {
        return outbox.size() > 0;
    }

    /// Starts the period that [#isQuiet] reports on.
    void watch() {
        quiet = true;
    }

    /// Returns whether the outbox has not run since [#watch], so that deferred updates should not wait for records.
    boolean isQuiet() {
        return quiet;
    }

    /// Sends the deferred progress updates now.
    void hurry() {
        outbox.hurry();
    }

    /// Sends the refusals that are due, and a heartbeat if nothing else was sent since the last call.
    void tick() {
        outbox.put(FollowerStream.class, new Step.Task(sender::tick), (former, latter) -> latter);
    }

    /// Ends the stream from this side.
    public void close(String why) {
        closing = true;
        outbox.put(new Step.Task(() -> {
            sender.flush();
            outbound.close(why);
            ended();
        }));
    }

    private void violated(String message) {
        LOG.warn("follower broker {}: {}", follower, message);
        leaders.violated(this);
        outbound.close(message);
        ended();
    }

    private void run(List<Step> steps) {
        if (ended) {
            return;
        }
        quiet = false;
        try {
            sender.flow(new ReplicationStream.Event.Time(shared.nanoTime().getAsLong()));
            steps.forEach(sender::take);
            sender.flush();
            congested = flow.isCongested();
            awaitsAllowance = flow.awaitsAllowance();
            creditBytes = flow.creditBytes();
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("the stream to follower broker {} failed", follower, e);
            sender.dropUnsent();
            outbound.close("the leader's broker failed: see its log");
            ended();
        }
    }
}
