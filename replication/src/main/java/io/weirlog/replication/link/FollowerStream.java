package io.weirlog.replication.link;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.DelayedTasks;
import io.weirlog.log.LogClosedException;
import io.weirlog.log.LogSlice;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.LeaderMessage;
import io.weirlog.replication.core.ReplicationStream;
import io.weirlog.replication.core.StreamSession;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's end of the stream to one follower's broker.
///
/// Partitions submit their messages and log ends. The stream reads the logs and sends them within the follower's credit
/// ([ReplicationStream]). A slow follower delays only itself. Other threads load backlogs into the page cache first, so
/// that live records do not wait for the disk.
public final class FollowerStream {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerStream.class);

    /// With this many steps queued, offers drop their copies of fresh batches. That bounds queued copies to 8 MiB, and
    /// those being sent to another 8 MiB.
    static final int WAITING_WITH_COPIES_MAX = (8 << 20) / FreshBatches.BYTES_MAX;

    private static final int CLOSED_SESSIONS_MAX = 100_000;

    private final BrokerId follower;
    private final Leaders leaders;
    private final Outbound<ToFollower> outbound;
    private final Outbox<Step> outbox;
    private final ReplicationStream flow;
    private final Threads threads;
    private final Shared shared;
    private final List<ToFollower> batch = new ArrayList<>();
    /// Progress updates to send at the end of the batch. One is dropped if its partition sends records, which carry the
    /// same progress.
    private final Map<TopicPartition, LeaderMessage.Moved> moves = new LinkedHashMap<>();
    /// The fresh batches from the offers in the current run of the outbox.
    private final Map<TopicPartition, FreshBatches> fresh = new HashMap<>();

    private final ReadBackoff backoff = new ReadBackoff();
    /// The partitions whose session the follower has closed. Their next read is validated, because the follower may
    /// have rejected damaged batches, and `Close` names no reason.
    private final Set<TopicPartition> closedSessions = ConcurrentHashMap.newKeySet();

    private boolean spoke;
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
    public interface Leaders {
        /// Delivers a follower's message to its partition. Returns false if this broker does not have the partition.
        boolean said(FollowerStream stream, TopicPartition partition, FollowerMessage message);

        /// Reports that the stream has ended, so that the follower no longer follows any partition over it.
        void gone(FollowerStream stream);

        /// Reports that the stream is closed because the follower's broker has violated the protocol.
        void violated(FollowerStream stream);

        /// Reads whole batches for a follower, up to the log's end; empty if this broker does not lead the partition or
        /// its log no longer has the offset.
        ///
        /// @param fresh a copy of the latest batches, which may save the read from the log
        Optional<Read> read(TopicPartition partition, Offset from, int bytesMax, Optional<FreshBatches> fresh)
                throws IOException;

        /// Validates the batches that [#read] would return, and reports damage to the partition.
        default void validate(TopicPartition partition, Offset from, int bytesMax) throws IOException {}
    }

    /// Runs the work of streams.
    ///
    /// @param quick runs work that never blocks
    /// @param reading runs work that may block on a disk
    /// @param loading returns the threads that load backlogs from a partition's disk
    /// @param timer runs work that is delayed by a few milliseconds
    public record Threads(
            Executor quick, Executor reading, Function<TopicPartition, Executor> loading, DelayedTasks timer) {}

    /// The services that all streams of a broker share.
    ///
    /// @param soon arranges for [#hurry] to be called shortly
    /// @param windowBytesMax how far this broker's memory lets one window grow
    record Shared(Runnable soon, LongSupplier nanoTime, LongSupplier windowBytesMax) {}

    /// @param slice the receiver must close it
    public record Read(LogSlice slice, LeaderMessage.Progress progress) {}

    private sealed interface Step {
        record Say(TopicPartition partition, LeaderMessage message) implements Step {}

        record Flow(ReplicationStream.Event event) implements Step {}

        record Offer(TopicPartition partition, Offset end, Optional<FreshBatches> fresh) implements Step {
            /// Merges this offer with an earlier one that is still queued. Ticks may offer the same end again.
            Offer after(Offer former) {
                if (former.end.equals(end)) {
                    return former;
                }
                return former.fresh.isEmpty()
                        ? this
                        : new Offer(partition, end, fresh.map(batches -> batches.after(former.fresh.get())));
            }
        }

        record Task(Runnable run) implements Step {}
    }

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
        this.threads = threads;
        this.shared = shared;
        this.creditBytes = limits.windowBytes();
        this.flow = new ReplicationStream(limits);
        this.outbox = new Outbox<>(threads.quick(), threads.reading(), () -> congested, this::run);
    }

    public BrokerId follower() {
        return follower;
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
                    closed(partition, said.session());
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

    /// Ends a session without waiting for the partition's owner. If its disk hangs, its loads would otherwise keep the
    /// backlogs of other disks waiting.
    private void closed(TopicPartition partition, StreamSession session) {
        if (closedSessions.size() < CLOSED_SESSIONS_MAX) {
            closedSessions.add(partition);
        }
        inSession(partition, session, () -> flow(new ReplicationStream.Event.Stop(partition)));
    }

    /// Runs the task in the outbox, unless the session has ended by then.
    private void inSession(TopicPartition partition, StreamSession session, Runnable task) {
        outbox.put(new Step.Task(() -> {
            if (flow.hasSession(partition, session)) {
                task.run();
            }
        }));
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
    ///
    /// @param fresh a copy of the batches just written, if available; a stream that is behind drops it
    public void offer(TopicPartition partition, Offset end, Optional<FreshBatches> fresh) {
        var keepsCopy = fresh.isPresent() && !congested && outbox.size() < WAITING_WITH_COPIES_MAX;
        var offer = new Step.Offer(partition, end, keepsCopy ? fresh : Optional.empty());
        outbox.put(partition, offer, (former, _) -> former instanceof Step.Offer before ? offer.after(before) : offer);
    }

    void rateChanged(boolean throttles) {
        outbox.put(new Step.Flow(new ReplicationStream.Event.NewRate(throttles)));
    }

    /// Gives waiting throttled partitions the allowance that has accrued.
    void allow(ReassignmentThrottle throttle) {
        if (awaitsAllowance) {
            outbox.put(
                    ReassignmentThrottle.class,
                    new Step.Task(() -> {
                        if (flow.awaitsAllowance()) {
                            flow(new ReplicationStream.Event.Allowed(throttle.take()));
                        }
                    }),
                    (former, latter) -> latter);
        }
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
        outbox.put(
                FollowerStream.class,
                new Step.Task(() -> {
                    backoff.tick().forEach(due -> say(due.partition(), due.message()));
                    if (!spoke) {
                        batch.add(new ToFollower.Heartbeat());
                    }
                    flush();
                    spoke = false;
                }),
                (former, latter) -> latter);
    }

    /// Ends the stream from this side.
    public void close(String why) {
        closing = true;
        outbox.put(new Step.Task(() -> {
            flush();
            outbound.close(why);
            ended();
        }));
    }

    // The following methods run in the outbox.

    private void run(List<Step> steps) {
        if (ended) {
            return;
        }
        quiet = false;
        try {
            flow(new ReplicationStream.Event.Time(shared.nanoTime().getAsLong()));
            for (var step : steps) {
                switch (step) {
                    case Step.Say(var partition, LeaderMessage.Moved moved) -> moves.put(partition, moved);
                    case Step.Say(var partition, var message) -> say(partition, message);
                    case Step.Flow(var event) -> flow(event);
                    case Step.Offer(var partition, var end, var batches) -> {
                        batches.ifPresent(present -> fresh.put(partition, present));
                        flow(new ReplicationStream.Event.Offer(partition, end));
                    }
                    case Step.Task(var task) -> task.run();
                }
            }
            flush();
            congested = flow.isCongested();
            awaitsAllowance = flow.awaitsAllowance();
            creditBytes = flow.creditBytes();
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("the stream to follower broker {} failed", follower, e);
            dropUnsent();
            outbound.close("the leader's broker failed: see its log");
            ended();
        } finally {
            fresh.clear();
        }
    }

    /// Closes the unsent slices, which keep their segment files open. Closing a slice twice is harmless.
    private void dropUnsent() {
        for (var message : batch) {
            if (message instanceof ToFollower.Log log) {
                log.slice().close();
            }
        }
        batch.clear();
        moves.clear();
    }

    /// Adds a message after any pending progress update of its partition, to keep that partition's messages in order.
    private void say(TopicPartition partition, LeaderMessage message) {
        var moved = moves.remove(partition);
        if (moved != null) {
            batch.add(new ToFollower.Say(partition, moved));
        }
        batch.add(new ToFollower.Say(partition, message));
    }

    private void flow(ReplicationStream.Event first) {
        var events = new ArrayDeque<ReplicationStream.Event>();
        events.add(first);
        for (var event = events.poll(); event != null; event = events.poll()) {
            for (var effect : flow.step(event)) {
                switch (effect) {
                    case ReplicationStream.Effect.Send send when send.isCold() -> loadAside(send);
                    case ReplicationStream.Effect.Send send -> events.add(send(send));
                    case ReplicationStream.Effect.Violation(var message) -> {
                        LOG.warn("follower broker {}: {}", follower, message);
                        leaders.violated(this);
                        outbound.close(message);
                        ended();
                        return;
                    }
                }
            }
        }
    }

    private void loadAside(ReplicationStream.Effect.Send send) {
        var partition = send.partition();
        try {
            threads.loading().apply(partition).execute(() -> inSession(partition, send.session(), load(send)));
        } catch (RejectedExecutionException e) {
            LOG.debug("{} is not loaded during shutdown", partition, e);
        }
    }

    /// Reads a backlog's batches outside the outbox, and returns the step that sends them. That step looks them up
    /// again, so it holds no file while it waits, and sends the newest watermark.
    ///
    /// This read also finds errors before the transport does, where they would end the stream of all partitions.
    private Runnable load(ReplicationStream.Effect.Send send) {
        try {
            var found = ended ? Optional.<Read>empty() : read(send, Optional.empty());
            if (found.isPresent()) {
                try (var slice = found.get().slice()) {
                    slice.probe();
                }
            }
        } catch (LogClosedException e) {
            LOG.debug("{} was closed before its backlog was read", send.partition(), e);
        } catch (IOException | RuntimeException | VirtualMachineError e) {
            return () -> flow(unreadable(send, e));
        }
        return () -> flow(send(send));
    }

    private ReplicationStream.Event unreadable(ReplicationStream.Effect.Send send, Throwable cause) {
        if (backoff.failed(send.partition(), refusal(send))) {
            LOG.error("{} cannot be read for follower {}; retries are not logged", send.partition(), follower, cause);
        }
        return new ReplicationStream.Event.Stop(send.partition());
    }

    private ReplicationStream.Event send(ReplicationStream.Effect.Send send) {
        Optional<Read> found;
        try {
            found = read(send, Optional.ofNullable(fresh.get(send.partition())));
        } catch (LogClosedException e) {
            found = Optional.empty(); // The partition was released meanwhile. The stream's other partitions continue.
        } catch (IOException e) {
            return unreadable(send, e);
        }
        if (found.isEmpty() || found.get().slice().isEmpty()) {
            found.ifPresent(read -> read.slice().close());
            // After this refusal the follower opens a new session, and learns where to begin.
            say(send.partition(), refusal(send));
            return new ReplicationStream.Event.Stop(send.partition());
        }
        var slice = found.get().slice();
        var bytes = slice.length();
        var next = slice.nextOffset();
        batch.add(new ToFollower.Log(
                send.partition(), send.session(), slice, found.get().progress()));
        // These batches carry progress at least as new as a pending update. An update for another session is obsolete.
        moves.remove(send.partition());
        return new ReplicationStream.Event.Sent(send.partition(), send.session(), next, bytes);
    }

    private Optional<Read> read(ReplicationStream.Effect.Send send, Optional<FreshBatches> copy) throws IOException {
        if (closedSessions.remove(send.partition())) {
            leaders.validate(send.partition(), send.from(), send.bytesMax());
        }
        return leaders.read(send.partition(), send.from(), send.bytesMax(), copy);
    }

    private static LeaderMessage.Refused refusal(ReplicationStream.Effect.Send send) {
        return new LeaderMessage.Refused(
                send.session(), LeaderMessage.Reason.OUT_OF_RANGE, "cannot be read from " + send.from());
    }

    private void flush() {
        moves.forEach((partition, moved) -> batch.add(new ToFollower.Say(partition, moved)));
        moves.clear();
        if (!batch.isEmpty()) {
            spoke = true;
            outbound.send(List.copyOf(batch));
            batch.clear();
        }
    }
}
