package io.weirlog.server.controller;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.weirlog.common.Backoff;
import io.weirlog.common.BrokerId;
import io.weirlog.common.InvariantViolation;
import io.weirlog.internal.v1.ControllerServiceGrpc;
import io.weirlog.internal.v1.FollowMetadataRequest;
import io.weirlog.internal.v1.FollowMetadataResponse;
import io.weirlog.metadata.LocalFeed;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.codec.FeedReader;
import io.weirlog.metadata.codec.FeedReader.Received;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metadata feed of a node that gets no metadata from Raft. It follows one controller, and switches to another when
/// that one falls silent. It resumes from its current index where possible.
public final class RemoteFeed implements MetadataFeed, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteFeed.class);
    /// A controller skips the heartbeat after a change, so a sound stream is silent for up to two intervals.
    private static final Duration SILENCE_MAX = FeedServer.HEARTBEAT_INTERVAL.multipliedBy(3);
    /// A stream's first message may take longer, because it may need a connection and a large snapshot.
    private static final Duration FIRST_SILENCE_MAX = FeedServer.HEARTBEAT_INTERVAL.multipliedBy(5);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final Backoff BACKOFF = new Backoff(50, 2_000);
    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

    private final NodeIdentity identity;
    private final Controllers controllers;
    private final NodeConnections connections;
    private final LocalFeed feed;
    private final ScheduledExecutorService watch = Timers.named("weirlog-follow");

    /// The stream in use. Messages from earlier streams are ignored. It changes only in this object's monitor.
    private volatile @Nullable Following current;

    private Optional<BrokerId> last;
    private MetadataState state;
    private int failures;
    private long lostNanos = System.nanoTime();
    private long toldNanos = lostNanos;
    private long notBeforeNanos = System.nanoTime();
    private boolean closed;

    /// @param feed receives the updates, starting from its current image; it is closed with this object
    public RemoteFeed(NodeIdentity identity, Controllers controllers, NodeConnections connections, LocalFeed feed) {
        this(identity, controllers, connections, feed, Optional.empty());
    }

    /// @param silent a controller to try after all others
    public RemoteFeed(
            NodeIdentity identity,
            Controllers controllers,
            NodeConnections connections,
            LocalFeed feed,
            Optional<BrokerId> silent) {
        this.last = silent;
        this.identity = identity;
        this.controllers = controllers;
        this.connections = connections;
        this.feed = feed;
        this.state = feed.image().state();
        var _ = Scheduler.nowAndEvery(CHECK_INTERVAL, watch, "metadata-feed", this::check);
    }

    @Override
    public Subscription subscribe(MetadataListener listener) {
        return feed.subscribe(listener);
    }

    @Override
    public MetadataImage image() {
        return feed.image();
    }

    /// Returns whether a controller keeps this feed up to date, which it does only while it knows an active one.
    public boolean isInformed() {
        var following = current;
        return following != null && following.heard && !following.isSilent(System.nanoTime());
    }

    /// Connects if nothing is connected, and gives up a stream that has been silent for too long.
    private synchronized void check() {
        long now = System.nanoTime();
        var following = current;
        if (closed || (following == null && now - notBeforeNanos < 0)) {
            return;
        }
        if (following == null) {
            connect();
        } else if (following.isSilent(now)) {
            following.cancel("the controller is silent");
            failed(following, "it fell silent");
        }
    }

    private void connect() {
        var node = last.map(controllers::after).orElseGet(controllers::next);
        last = Optional.of(node);
        var address = controllers.address(node);
        var following = new Following(node);
        current = following;
        var request = FollowMetadataRequest.newBuilder().setCaller(identity.callerTo(node));
        if (state.index() > 0) {
            request.setKnownIndex(state.index());
        }
        connections.retryNow(address);
        ControllerServiceGrpc.newStub(connections.channel(address)).followMetadata(request.build(), following);
    }

    private synchronized void failed(Following following, String reason) {
        if (current == following && !closed) {
            current = null;
            failures++;
            long backoffMillis = BACKOFF.jitteredMillis(failures, ThreadLocalRandom.current());
            notBeforeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(backoffMillis);
            tellEnd(following.node, reason);
        }
    }

    /// Logs the first failure and then one a minute, because retries never stop during an outage.
    private void tellEnd(BrokerId node, String reason) {
        long now = System.nanoTime();
        if (failures == 1) {
            lostNanos = now;
            toldNanos = now;
            LOG.info("following the metadata from node {} ended ({}); trying another one", node, reason);
        } else if (now - toldNanos >= REPORT_INTERVAL.toNanos()) {
            toldNanos = now;
            LOG.warn(
                    "no controller has sent metadata for {} s; the last one tried was node {}: {}",
                    TimeUnit.NANOSECONDS.toSeconds(now - lostNanos),
                    node,
                    reason);
        }
    }

    /// Stops following, and leaves the feed open for its other source.
    public void stop() {
        synchronized (this) {
            closed = true;
            if (current != null) {
                current.cancel("the node stops");
            }
        }
        watch.shutdownNow();
    }

    @Override
    public void close() {
        stop();
        feed.close();
    }

    /// One stream from one controller.
    private final class Following implements ClientResponseObserver<FollowMetadataRequest, FollowMetadataResponse> {
        private final BrokerId node;
        private final FeedReader reader = new FeedReader();
        private volatile long heardNanos = System.nanoTime();
        private volatile boolean heard;
        private volatile @Nullable ClientCallStreamObserver<FollowMetadataRequest> call;

        Following(BrokerId node) {
            this.node = node;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<FollowMetadataRequest> started) {
            call = started;
        }

        boolean isSilent(long nowNanos) {
            return nowNanos - heardNanos > (heard ? SILENCE_MAX : FIRST_SILENCE_MAX).toNanos();
        }

        void cancel(String reason) {
            var open = call;
            if (open != null) {
                open.cancel(reason, null);
            }
        }

        @Override
        public void onNext(FollowMetadataResponse response) {
            heardNanos = System.nanoTime();
            heard = true;
            synchronized (RemoteFeed.this) {
                if (current != this) {
                    return;
                }
                try {
                    reader.read(state, response).ifPresent(this::publish);
                    // The time that a large update took here is no silence of the controller.
                    heardNanos = System.nanoTime();
                    failures = 0;
                } catch (MalformedRecordException | InvariantViolation e) {
                    LOG.error("node {} sent metadata that cannot be applied; requesting a snapshot", node, e);
                    state = MetadataState.EMPTY;
                    cancel("the metadata cannot be followed");
                    failed(this, String.valueOf(e.getMessage()));
                }
            }
        }

        private void publish(Received received) {
            state = received.state();
            switch (received) {
                case Received.Snapshot _ -> feed.resetUnlessOlder(state);
                case Received.Change change -> feed.publishIfNewer(state, change.events());
            }
        }

        @Override
        public void onError(Throwable failure) {
            failed(this, Problems.fromThrowable(failure).getMessage());
        }

        @Override
        public void onCompleted() {
            failed(this, "it ended the stream");
        }
    }
}
