package io.weirlog.server.controller;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.weirlog.internal.v1.FeedHeartbeat;
import io.weirlog.internal.v1.FollowMetadataResponse;
import io.weirlog.internal.v1.MetadataChanges;
import io.weirlog.internal.v1.SnapshotChunk;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.codec.EventCodec;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.controller.RecentChanges;
import io.weirlog.metadata.controller.RecentChanges.Next;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Timers;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Streams the metadata to nodes that follow them. A follower gets its next update whenever its transport is ready, so
/// a slow follower retains only its own snapshot.
public final class FeedServer implements MetadataListener, AutoCloseable {
    static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger(FeedServer.class);
    private static final int EVENTS_KEPT_MAX = 50_000;
    private static final int FOLLOWERS_MAX = 2_000;
    private static final int CHUNK_BYTES_MAX = 256 * 1024;
    private static final int EVENTS_A_MESSAGE_MAX = 500;

    private final ScheduledExecutorService thread = Timers.named("weirlog-feed");
    /// Guards `recent`. The feed's thread and the sending thread hold it only briefly.
    private final ReentrantLock lock = new ReentrantLock();

    private final RecentChanges recent = new RecentChanges(EVENTS_KEPT_MAX);
    private final AtomicBoolean due = new AtomicBoolean();
    private final Set<Follower> followers = ConcurrentHashMap.newKeySet();
    private final BooleanSupplier informed;
    private final MetadataFeed.Subscription subscription;

    /// The state of one following node, used by the sending thread.
    private static final class Follower {
        final ServerCallStreamObserver<FollowMetadataResponse> call;
        /// The unsent messages of the update last taken from [RecentChanges].
        final Deque<FollowMetadataResponse> parts = new ArrayDeque<>();
        long known;
        /// The position of the follower, until this history is known to contain it.
        Optional<HistoryPosition> unconfirmed = Optional.empty();
        boolean spoke;

        Follower(ServerCallStreamObserver<FollowMetadataResponse> call, long known) {
            this.call = call;
            this.known = known;
        }
    }

    /// @param informed whether this node is receiving metadata updates. While it is not, it sends no heartbeats, so its
    ///     followers switch to another controller.
    public FeedServer(MetadataFeed feed, BooleanSupplier informed) {
        this.informed = informed;
        var _ = Scheduler.every(HEARTBEAT_INTERVAL, thread, "metadata-heartbeats", this::heartbeat);
        subscription = feed.subscribe(this);
    }

    /// @param known the follower's metadata index, or 0 if it has none
    /// @param position the history position of those metadata. A follower of another history gets no change (M5)
    void follow(long known, Optional<HistoryPosition> position, ServerCallStreamObserver<FollowMetadataResponse> call) {
        if (followers.size() >= FOLLOWERS_MAX) {
            call.onError(Problems.toStatus(ServerProblems.overloaded("followers of the metadata")));
            return;
        }
        var follower = new Follower(call, known);
        follower.unconfirmed = position;
        call.setOnCancelHandler(() -> followers.remove(follower));
        call.setOnReadyHandler(() -> Timers.tryExecute(thread, () -> send(follower)));
        followers.add(follower);
        Timers.tryExecute(thread, () -> send(follower));
    }

    @Override
    public void onSnapshot(MetadataImage image) {
        update(() -> recent.reset(image));
    }

    @Override
    public void onEvents(MetadataImage image, List<MetadataEvent> events) {
        update(() -> recent.add(image, events));
    }

    private void update(Runnable change) {
        lock.lock();
        try {
            change.run();
        } finally {
            lock.unlock();
        }
        if (due.compareAndSet(false, true)) {
            Timers.tryExecute(thread, () -> {
                due.set(false);
                followers.forEach(this::send);
            });
        }
    }

    private void send(Follower follower) {
        try {
            while (follower.call.isReady() && !follower.call.isCancelled()) {
                if (follower.parts.isEmpty() && !take(follower)) {
                    return;
                }
                follower.spoke = true;
                follower.call.onNext(follower.parts.remove());
            }
        } catch (RuntimeException e) {
            LOG.debug("a metadata follower disconnected", e);
            followers.remove(follower);
        }
    }

    /// Queues the follower's next snapshot or change. Returns false if there is nothing to send.
    private boolean take(Follower follower) {
        Next next;
        lock.lock();
        try {
            follower.unconfirmed = follower.unconfirmed.filter(
                    position -> !recent.newest().relationTo(position).isPast());
            next = follower.unconfirmed.isEmpty() ? recent.next(follower.known) : new Next.Nothing();
        } finally {
            lock.unlock();
        }
        return switch (next) {
            case Next.Nothing() -> false;
            case Next.Snapshot(var image) -> {
                take(follower, image);
                yield true;
            }
            case Next.Change(var index, var events) -> {
                take(follower, index, events);
                yield true;
            }
        };
    }

    private static void take(Follower follower, MetadataImage image) {
        var bytes = UnsafeByteOperations.unsafeWrap(
                SnapshotCodec.encode(image.state().withoutRequests()));
        for (int from = 0; from < bytes.size(); from += CHUNK_BYTES_MAX) {
            ByteString data = bytes.substring(from, Math.min(bytes.size(), from + CHUNK_BYTES_MAX));
            follower.parts.add(FollowMetadataResponse.newBuilder()
                    .setSnapshot(SnapshotChunk.newBuilder()
                            .setIndex(image.index())
                            .setSizeBytes(bytes.size())
                            .setData(data))
                    .build());
        }
        follower.known = image.index();
    }

    private static void take(Follower follower, long index, List<MetadataEvent> events) {
        int from = 0;
        do {
            int to = Math.min(events.size(), from + EVENTS_A_MESSAGE_MAX);
            var changes = MetadataChanges.newBuilder().setIndex(index).setComplete(to == events.size());
            events.subList(from, to).forEach(event -> changes.addEvents(EventCodec.record(event)));
            follower.parts.add(
                    FollowMetadataResponse.newBuilder().setChanges(changes).build());
            from = to;
        } while (from < events.size());
        follower.known = index;
    }

    /// Ends all streams so that followers switch to another controller, because this node gets no more updates.
    public void end() {
        subscription.close();
        Timers.tryExecute(thread, () -> {
            followers.forEach(follower -> refuse(follower.call));
            followers.clear();
        });
    }

    static void refuse(StreamObserver<FollowMetadataResponse> call) {
        try {
            call.onError(Problems.toStatus(ServerProblems.unavailable(
                    ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                    "this node is not one of the controllers: follow another one")));
        } catch (IllegalStateException alreadyEnded) {
            LOG.debug("a metadata follower had disconnected");
        }
    }

    private void heartbeat() {
        if (!informed.getAsBoolean()) {
            return;
        }
        for (var follower : followers) {
            if (!follower.spoke && follower.unconfirmed.isEmpty() && follower.call.isReady()) {
                var heartbeat = FeedHeartbeat.newBuilder().setIndex(follower.known);
                follower.parts.add(FollowMetadataResponse.newBuilder()
                        .setHeartbeat(heartbeat)
                        .build());
                send(follower);
            }
            follower.spoke = false;
        }
    }

    @Override
    public void close() {
        subscription.close();
        thread.shutdownNow();
    }
}
