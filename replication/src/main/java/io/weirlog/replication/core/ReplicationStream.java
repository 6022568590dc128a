package io.weirlog.replication.core;

import io.weirlog.common.Invariant;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The sending side of a stream to one follower's broker: which partition sends next, and how much.
///
/// ```
/// event      effects
/// Start      Send, as below
/// Offer      Send, as below
/// Stop       none: what is being read for it is dropped by its session
/// Sent       Send, as below
/// Credit     Send, as below; Violation if it is more than is in flight
/// Throttled  Send, as below
/// Allowed    Send, as below
/// NewRate    Send, as below
///
/// "Send" goes round-robin to the partitions with unsent records, while the window has room
/// ```
///
/// Sent bytes are in flight until the follower has appended them and returned the credit. So a slow follower costs at
/// most one window plus one batch of memory. No partition can starve the others: each sends one share, then goes to the
/// end of the queue. Sending never waits for acknowledgements.
///
/// A partition is throttled while a reassignment adds this replica. Throttled partitions send within their allowance,
/// and alternate with unthrottled ones. Bytes sent beyond the allowance are deducted from the next one.
public final class ReplicationStream {
    /// @param windowBytes the maximum bytes in flight; a larger batch is sent alone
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
        record Start(TopicPartition partition, StreamSession session, Offset from, Offset end) implements Event {}

        /// The partition's log now ends at `end`.
        record Offer(TopicPartition partition, Offset end) implements Event {}

        record Stop(TopicPartition partition) implements Event {}

        /// An [Effect.Send] has completed; `next` is the first unsent offset.
        record Sent(TopicPartition partition, StreamSession session, Offset next, int bytes) implements Event {}

        /// The follower has processed this many bytes.
        record Credit(long bytes) implements Event {}

        /// Turns throttling of the partition on or off.
        record Throttled(TopicPartition partition, boolean throttled) implements Event {}

        /// The rate of moves has changed, so the allowance from the former rate is void.
        ///
        /// @param throttles replaces [Limits#throttles]
        record NewRate(boolean throttles) implements Event {}

        /// Adds to the allowance that all throttled partitions share.
        record Allowed(long bytes) implements Event {}
    }

    public sealed interface Effect {
        /// Read and send whole batches starting at `from`, up to `bytesMax` but at least one batch; answered by
        /// [Event.Sent], with 0 bytes if the session has ended meanwhile.
        record Send(TopicPartition partition, StreamSession session, Offset from, int bytesMax) implements Effect {}

        /// The follower returned invalid credit, such as more than is in flight: close the stream.
        record Violation(String message) implements Effect {}
    }

    private static final class Lane {
        final StreamSession session;
        Offset next;
        Offset end;
        /// Whether the partition is queued or being read, and so must not be queued again.
        boolean busy;

        Lane(StreamSession session, Offset next, Offset end) {
            this.session = session;
            this.next = next;
            this.end = end;
        }
    }

    private final Limits limits;
    private final Map<TopicPartition, Lane> lanes = new LinkedHashMap<>();
    private final ArrayDeque<TopicPartition> queue = new ArrayDeque<>();
    /// The partitions whose replica a reassignment is adding. They are throttled while the rate is limited.
    private final Set<TopicPartition> adding = new LinkedHashSet<>();
    private final Set<TopicPartition> throttled = new HashSet<>();
    private final ArrayDeque<TopicPartition> throttledQueue = new ArrayDeque<>();
    /// The remaining allowance; negative if it was exceeded.
    private long allowedBytes;
    private boolean throttles;
    private boolean throttledTurn;
    private long underWayBytes;
    /// The window space reserved for reads in progress, whose size is not known yet.
    private long reservedBytes;

    public ReplicationStream(Limits limits) {
        this.limits = limits;
        this.throttles = limits.throttles();
    }

    public long underWayBytes() {
        return underWayBytes;
    }

    /// Whether partitions with something to send wait for their turn.
    public boolean hasQueue() {
        return !queue.isEmpty() || !throttledQueue.isEmpty();
    }

    /// Returns whether a throttled partition has records to send but no allowance.
    public boolean awaitsAllowance() {
        return !throttledQueue.isEmpty() && allowedBytes <= 0;
    }

    public List<Effect> step(Event event) {
        var effects = new ArrayList<Effect>();
        switch (event) { // No default: a new event must not compile until it is handled.
            case Event.Start(var partition, var session, var from, var end) -> {
                lanes.put(partition, new Lane(session, from, end));
                dequeue(partition);
                enqueue(partition);
            }
            case Event.Offer(var partition, var end) -> onOffer(partition, end);
            case Event.Stop(var partition) -> {
                lanes.remove(partition);
                adding.remove(partition);
                throttled.remove(partition);
                dequeue(partition);
            }
            case Event.Sent sent -> onSent(sent);
            case Event.Credit(var bytes) -> {
                if (bytes < 0 || bytes > underWayBytes) {
                    return List.of(new Effect.Violation(
                            "credit for " + bytes + " bytes, but " + underWayBytes + " are in flight"));
                }
                underWayBytes -= bytes;
            }
            case Event.Throttled(var partition, var on) -> {
                var _ = on ? adding.add(partition) : adding.remove(partition);
                onThrottled(partition, on && throttles);
            }
            case Event.NewRate(var limited) -> {
                throttles = limited;
                allowedBytes = Math.min(allowedBytes, 0);
                adding.forEach(partition -> onThrottled(partition, limited));
            }
            case Event.Allowed(var bytes) -> allowedBytes += bytes;
        }
        send(effects);
        return effects;
    }

    private void onThrottled(TopicPartition partition, boolean on) {
        boolean changed = on ? throttled.add(partition) : throttled.remove(partition);
        if (changed && dequeue(partition)) {
            queue(partition).add(partition);
        }
    }

    private ArrayDeque<TopicPartition> queue(TopicPartition partition) {
        return throttled.contains(partition) ? throttledQueue : queue;
    }

    private boolean dequeue(TopicPartition partition) {
        return queue.remove(partition) || throttledQueue.remove(partition);
    }

    private void onOffer(TopicPartition partition, Offset end) {
        var lane = lanes.get(partition);
        if (lane != null && end.isAfter(lane.end)) {
            lane.end = end;
            enqueue(partition);
        }
    }

    private void onSent(Event.Sent sent) {
        reservedBytes -= limits.shareBytes();
        underWayBytes += sent.bytes();
        Invariant.check(reservedBytes >= 0, "more was sent than asked for: %s", reservedBytes);
        if (throttled.contains(sent.partition())) {
            allowedBytes += limits.shareBytes() - sent.bytes();
        }
        var lane = lanes.get(sent.partition());
        if (lane != null && lane.session.equals(sent.session())) {
            Invariant.check(!sent.next().isBefore(lane.next), "sent back to %s from %s", sent.next(), lane.next);
            lane.next = sent.next();
            lane.busy = false;
            enqueue(sent.partition());
        }
    }

    private void enqueue(TopicPartition partition) {
        var lane = lanes.get(partition);
        if (lane != null && !lane.busy && lane.next.isBefore(lane.end)) {
            lane.busy = true;
            queue(partition).add(partition);
        }
    }

    private void send(List<Effect> effects) {
        while (hasRoom()) {
            boolean mayThrottled = !throttledQueue.isEmpty() && allowedBytes > 0;
            if (queue.isEmpty() && !mayThrottled) {
                return;
            }
            boolean takeThrottled = mayThrottled && (throttledTurn || queue.isEmpty());
            throttledTurn = !takeThrottled;
            var partition = takeThrottled ? throttledQueue.remove() : queue.remove();
            var lane = lanes.get(partition);
            if (lane != null) {
                reservedBytes += limits.shareBytes();
                allowedBytes -= takeThrottled ? limits.shareBytes() : 0;
                effects.add(new Effect.Send(partition, lane.session, lane.next, limits.shareBytes()));
            }
        }
    }

    /// An empty window always has room. Otherwise a batch larger than the window would wait for ever.
    private boolean hasRoom() {
        var taken = underWayBytes + reservedBytes;
        return taken == 0 || taken + limits.shareBytes() <= limits.windowBytes();
    }
}
