package io.weirlog.replication.core;

import io.weirlog.common.Invariant;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// The sending side of a stream to one follower's broker: which partition sends next, and how much.
///
/// A partition with unsent records waits in one of four queues. It sends one share, and then queues again.
///
/// ```
/// queue      the partition's next records
/// live       are new, and the replica is in sync or was sent all earlier ones
/// resuming   are older than the session, and the replica is in sync
/// lagging    are any others
/// throttled  go to a replica that a reassignment is adding, while the rate is limited
/// ```
///
/// The last three hold backlogs, and take turns. Live records go first and have credit that backlogs cannot take, but
/// backlogs keep a share ([StreamWindow]). Throttled partitions also need an allowance. Bytes sent beyond it are
/// deducted from the next one.
///
/// Sent bytes are in flight until the follower has appended them and returned the credit. So a slow follower costs at
/// most one window of memory, plus one batch for each concurrent read. Sending never waits for acknowledgements.
public final class ReplicationStream {
    /// The most concurrent reads of live records, and of backlogs.
    private static final int READS_MAX = 4;

    /// The state of the follower's replica in the metadata.
    public enum Replica {
        IN_SYNC,
        OUT_OF_SYNC,
        /// A reassignment is adding it, and it is not in sync yet.
        ADDING
    }

    /// @param windowBytes the initial limit of the bytes in flight; a larger batch is sent alone
    /// @param shareBytes how much a partition sends at a turn; a batch that is larger goes as a whole
    /// @param throttles whether partitions whose replica a reassignment is adding wait for [Event.Allowed]
    public record Limits(long windowBytes, int shareBytes, boolean throttles) {

        public Limits {
            Invariant.check(
                    shareBytes > 0 && windowBytes >= shareBytes, "window %s, share %s", windowBytes, shareBytes);
        }
    }

    public sealed interface Event {
        /// Starts sending a partition at `from`, replacing any earlier session.
        record Start(TopicPartition partition, StreamSession session, Offset from, Offset end, Replica replica)
                implements Event {}

        /// The partition's log now ends at `end`.
        record Offer(TopicPartition partition, Offset end) implements Event {}

        /// Ends the session, and cancels its pending [Effect.Send].
        record Stop(TopicPartition partition) implements Event {}

        /// An [Effect.Send] has completed; `next` is the first unsent offset.
        record Sent(TopicPartition partition, StreamSession session, Offset next, int bytes) implements Event {}

        /// The disk of a pending send does not answer. The send stays pending, but reserves no credit or allowance.
        record Stalled(Effect.Send send) implements Event {}

        /// A pending send was not begun, so its partition queues again.
        record Retry(Effect.Send send) implements Event {}

        /// The follower has processed this many bytes.
        ///
        /// @param windowBytesMax how far the memory of both brokers lets the window grow
        record Credit(long bytes, long windowBytesMax) implements Event {}

        record Changed(TopicPartition partition, Replica replica) implements Event {}

        /// Sets the monotonic time of the following events.
        record Time(long nowNanos) implements Event {}

        /// The rate of moves has changed, so the allowance from the former rate is void.
        ///
        /// @param throttles replaces [Limits#throttles]
        record NewRate(boolean throttles) implements Event {}

        /// Adds to the allowance that all throttled partitions share.
        record Allowed(long bytes) implements Event {}
    }

    public sealed interface Effect {
        /// Read and send whole batches starting at `from`, up to `bytesMax` but at least one batch; answered by
        /// [Event.Sent], or by [Event.Stop] if they cannot be read.
        ///
        /// @param isCold whether the batches may have left the page cache
        record Send(TopicPartition partition, StreamSession session, Offset from, int bytesMax, boolean isCold)
                implements Effect {}

        /// The follower returned invalid credit, such as more than is in flight: close the stream.
        record Violation(String message) implements Effect {}
    }

    private static final class Lane {
        final TopicPartition partition;
        final StreamSession session;
        Replica replica;
        Offset next;
        Offset end;
        /// The records before this offset are a backlog.
        Offset backlogEnd;
        /// The queue from which its pending read was taken.
        @Nullable
        Queue readFrom;

        boolean reserves;

        Lane(Event.Start start) {
            this.partition = start.partition();
            this.session = start.session();
            this.replica = start.replica();
            this.next = start.from();
            this.end = start.end();
            this.backlogEnd = start.end();
        }

        boolean hasBacklog() {
            return next.isBefore(backlogEnd);
        }
    }

    private static final class Queue {
        final SequencedSet<Lane> waiting = new LinkedHashSet<>();
        /// Each pending read reserves a share of the window, because its size is not known yet.
        int reads;
    }

    private final int shareBytes;
    private final StreamWindow window;
    private final Map<TopicPartition, Lane> lanes = new LinkedHashMap<>();
    private final Queue live = new Queue();
    private final Queue resuming = new Queue();
    private final Queue lagging = new Queue();
    private final Queue throttled = new Queue();
    /// The queues of backlogs, in the order of their next turns.
    private final List<Queue> backlogs = new ArrayList<>(List.of(resuming, lagging, throttled));
    /// The remaining allowance; negative if it was exceeded.
    private long allowedBytes;
    private boolean throttles;
    private long nowNanos;

    public ReplicationStream(Limits limits) {
        this.shareBytes = limits.shareBytes();
        this.window = new StreamWindow(limits.windowBytes());
        this.throttles = limits.throttles();
    }

    /// Returns the unused part of the window.
    public long creditBytes() {
        return Math.max(0, window.bytes() - window.inFlightBytes());
    }

    /// Whether live records wait for credit.
    public boolean isCongested() {
        return !live.waiting.isEmpty();
    }

    /// Returns whether a throttled partition has records to send but no allowance.
    public boolean awaitsAllowance() {
        return !throttled.waiting.isEmpty() && allowedBytes <= 0;
    }

    public boolean hasSession(TopicPartition partition, StreamSession session) {
        var lane = lanes.get(partition);
        return lane != null && lane.session.equals(session);
    }

    /// Returns whether the send is pending: neither answered nor cancelled.
    public boolean awaits(Effect.Send send) {
        return laneOf(send).isPresent();
    }

    private Optional<Lane> laneOf(Effect.Send send) {
        return Optional.ofNullable(lanes.get(send.partition()))
                .filter(lane ->
                        lane.readFrom != null && lane.session.equals(send.session()) && lane.next.equals(send.from()));
    }

    public List<Effect> step(Event event) {
        switch (event) { // No default: a new event must not compile until it is handled.
            case Event.Start start -> {
                stop(start.partition());
                var lane = new Lane(start);
                lanes.put(start.partition(), lane);
                enqueue(lane);
            }
            case Event.Offer(var partition, var end) -> {
                var lane = lanes.get(partition);
                if (lane != null && end.isAfter(lane.end)) {
                    lane.end = end;
                    enqueue(lane);
                }
            }
            case Event.Stop(var partition) -> stop(partition);
            case Event.Sent sent -> onSent(sent);
            case Event.Stalled(var send) -> laneOf(send).ifPresent(this::endReservation);
            case Event.Retry(var send) -> laneOf(send).ifPresent(this::retry);
            case Event.Credit(var bytes, var windowBytesMax) -> {
                if (bytes < 0 || bytes > window.inFlightBytes()) {
                    return List.of(new Effect.Violation(
                            "credit for " + bytes + " bytes, but " + window.inFlightBytes() + " are in flight"));
                }
                window.limit(windowBytesMax);
                window.credited(bytes, nowNanos);
            }
            case Event.Changed(var partition, var replica) -> {
                var lane = lanes.get(partition);
                if (lane != null) {
                    queueOf(lane).waiting.remove(lane);
                    lane.replica = replica;
                    requeue(lane);
                }
            }
            case Event.NewRate(var limited) -> {
                backlogs.forEach(queue -> queue.waiting.clear());
                live.waiting.clear();
                throttles = limited;
                allowedBytes = Math.min(allowedBytes, 0);
                lanes.values().forEach(this::enqueue);
            }
            case Event.Allowed(var bytes) -> allowedBytes += bytes;
            case Event.Time(var now) -> nowNanos = now;
        }
        return send();
    }

    private void stop(TopicPartition partition) {
        var lane = lanes.remove(partition);
        if (lane != null) {
            queueOf(lane).waiting.remove(lane);
            endRead(lane, 0);
        }
    }

    private void onSent(Event.Sent sent) {
        var lane = lanes.get(sent.partition());
        if (lane != null && lane.session.equals(sent.session())) {
            Invariant.check(lane.readFrom != null, "%s was sent without a request", sent.partition());
            Invariant.check(!sent.next().isBefore(lane.next), "sent back to %s from %s", sent.next(), lane.next);
            window.sent(sent.bytes(), !live.equals(lane.readFrom), nowNanos);
            endRead(lane, sent.bytes());
            lane.next = sent.next();
            requeue(lane);
        }
    }

    private void retry(Lane lane) {
        endRead(lane, 0);
        enqueue(lane);
    }

    private void endRead(Lane lane, int bytes) {
        endReservation(lane);
        allowedBytes -= throttled.equals(lane.readFrom) ? bytes : 0;
        lane.readFrom = null;
    }

    private void endReservation(Lane lane) {
        if (lane.readFrom != null && lane.reserves) {
            lane.readFrom.reads--;
            allowedBytes += throttled.equals(lane.readFrom) ? shareBytes : 0;
            lane.reserves = false;
        }
    }

    /// No producer waits for a replica that is out of sync, so all that it still lacks becomes a backlog.
    private void requeue(Lane lane) {
        if (lane.replica != Replica.IN_SYNC) {
            lane.backlogEnd = lane.end;
        }
        enqueue(lane);
    }

    private void enqueue(Lane lane) {
        if (lane.readFrom == null && lane.next.isBefore(lane.end)) {
            queueOf(lane).waiting.add(lane);
        }
    }

    private Queue queueOf(Lane lane) {
        if (throttles && lane.replica == Replica.ADDING) {
            return throttled;
        }
        if (!lane.hasBacklog()) {
            return live;
        }
        return lane.replica == Replica.IN_SYNC ? resuming : lagging;
    }

    private List<Effect> send() {
        var effects = new ArrayList<Effect>();
        for (var queue = nextQueue(); queue != null; queue = nextQueue()) {
            var lane = queue.waiting.removeFirst();
            lane.readFrom = queue;
            lane.reserves = true;
            queue.reads++;
            allowedBytes -= queue.equals(throttled) ? shareBytes : 0;
            if (backlogs.remove(queue)) {
                backlogs.add(queue);
            }
            effects.add(new Effect.Send(lane.partition, lane.session, lane.next, shareBytes, lane.hasBacklog()));
        }
        return effects;
    }

    private @Nullable Queue nextQueue() {
        long backlogReads = (long) resuming.reads + lagging.reads + throttled.reads;
        long backlogBytes = window.backlogInFlightBytes() + backlogReads * shareBytes;
        long liveBytes = window.inFlightBytes() - window.backlogInFlightBytes() + (long) live.reads * shareBytes;
        long backlogBytesMax = isCongested() || live.reads > 0 ? window.backlogShareBytes() : window.backlogBytes();
        if (backlogReads < READS_MAX
                && hasRoom(backlogBytes, backlogBytesMax)
                && hasRoom(liveBytes + backlogBytes, window.bytes())) {
            for (var queue : backlogs) {
                if (!queue.waiting.isEmpty() && (allowedBytes > 0 || !queue.equals(throttled))) {
                    return queue;
                }
            }
        }
        // Large batches may carry a backlog beyond its part of the window. That takes no credit from live records.
        long takenBytes = liveBytes + Math.min(backlogBytes, window.backlogBytes());
        return isCongested() && live.reads < READS_MAX && hasRoom(takenBytes, window.bytes()) ? live : null;
    }

    private boolean hasRoom(long takenBytes, long bytesMax) {
        return takenBytes == 0 || takenBytes + shareBytes <= bytesMax;
    }
}
