package io.weirlog.client;

import com.google.protobuf.Duration;
import io.grpc.CallOptions;
import io.grpc.Status;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.Draining;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Problems;
import io.weirlog.wire.ReceiveBuffers;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A consumer's stream. It is opened again when it breaks or falls silent. Only [#interrupt] and [#send] may be called
/// by another thread than the consumer's.
final class ReconnectingStream {
    private static final DeferredLog LOG = new DeferredLog(ReconnectingStream.class);
    /// How often an idle stream checks whether the broker's heartbeats have stopped.
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /// The minimum silence timeout, unless the request timeout is shorter.
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int SILENT_HEARTBEATS_MAX = 3;
    /// How often an active stream reports its broker as reached, which keeps the client's broker list fresh.
    private static final long REACHED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Connections connections;
    private final Supplier<Address> broker;
    private final Owner owner;
    private final DataPlane dataPlane = new DataPlane(new ReceiveBuffers());
    private volatile @Nullable ConsumeStream stream;
    private volatile boolean interrupted;
    /// The site of the last stream.
    private int site;
    private int losses;
    private long lostSinceNanos;
    private long openAgainNanos = System.nanoTime();
    private long silenceNanosMax;
    private long tookNanos;
    private long reachedNanos;

    /// The session that owns the stream. Its methods run on the thread that calls [#next].
    interface Owner {
        /// Returns the inbox for a new stream.
        ConsumeStream.Inbox inbox();

        /// Returns the first request of a new stream.
        ConsumeInitial initial();

        /// Returns whether the stream reads what only its broker has.
        default boolean needsItsBroker() {
            return false;
        }

        /// Called when the broker is going to stop.
        ///
        /// @return true to disconnect at once; otherwise the owner calls [#leave] within the grace period
        default boolean leavesAtOnce(Draining draining) {
            return true;
        }

        /// Returns true if the caller of [#next] should receive the message, and otherwise handles it.
        boolean isForCaller(ConsumeResponse message);

        /// Called periodically while the consumer waits for a message.
        void tick();

        /// Reports that the stream has ended. The next stream starts with fresh state.
        void ended();

        /// Called before the first stream to another site, where only names and offsets keep their meaning.
        default void moved() {}

        /// Returns whether to reconnect after an error that is normally not retriable.
        default boolean outlives(Problem problem) {
            return false;
        }

        /// Called before a stream's error is thrown, so that the next stream can omit the topic concerned.
        default void refused(Problem problem) {}

        /// Returns whether [#next] should return now, even without a message.
        default boolean hasNews() {
            return false;
        }
    }

    /// @param broker supplies the broker for each new stream
    ReconnectingStream(Connections connections, Supplier<Address> broker, Owner owner) {
        this.connections = connections;
        this.broker = broker;
        this.owner = owner;
        this.site = connections.sites().site();
    }

    boolean hasMoved() {
        return site != connections.sites().site();
    }

    /// The next message for the caller, who closes it. Empty if there was none in time.
    ///
    /// @throws WeirlogException on a non-retriable error, or if no broker was reachable for the request timeout
    Optional<Framed<ConsumeResponse>> next(long timeoutNanos) throws InterruptedException {
        var deadlineNanos = System.nanoTime() + timeoutNanos;
        while (!interrupted && !owner.hasNews()) {
            var remainingNanos = deadlineNanos - System.nanoTime();
            var current = stream;
            if (current == null) {
                if (!open(remainingNanos)) {
                    return Optional.empty();
                }
                continue;
            }
            if (hasMoved()) {
                over(current, "the client has moved to another site");
                continue;
            }
            owner.tick();
            tellReached(current);
            var event = current.take(Math.min(remainingNanos, CHECK_NANOS));
            if (event.isEmpty()) {
                breakIfSilent(current);
                if (remainingNanos <= 0) {
                    return Optional.empty();
                }
            } else if (event.get() instanceof ConsumeStream.Ended ended) {
                if (!interrupted) {
                    lost(current, connections.sites().advised(ended.problem()));
                }
            } else if (event.get() instanceof ConsumeStream.Arrived arrived) {
                tookNanos = System.nanoTime();
                if (isForCaller(current, arrived.message().message())) {
                    return Optional.of(arrived.message());
                }
                arrived.message().close();
            }
        }
        return Optional.empty();
    }

    private boolean isForCaller(ConsumeStream current, ConsumeResponse message) {
        if (message.hasInitial()) {
            losses = 0;
            reachedNanos = System.nanoTime();
            connections.reached(current.address());
            var heartbeatNanos = nanos(message.getInitial().getHeartbeatInterval());
            silenceNanosMax = heartbeatNanos == 0
                    ? Long.MAX_VALUE
                    : Math.max(shortestSilenceNanos(), SILENT_HEARTBEATS_MAX * heartbeatNanos);
        } else if (message.hasDraining()) {
            LOG.info("{} is stopping, or the login ends soon: opening a new stream", current.address());
            // Drop the connection: a new one to the same address may reach another broker.
            connections.unreachable(current.address(), current.channel());
            if (owner.leavesAtOnce(message.getDraining())) {
                over(current, "the broker is draining");
                delayNext(System.nanoTime());
            }
            return false;
        }
        return owner.isForCaller(message);
    }

    /// Keeps the broker list fresh, because all other brokers may be replaced during a long-lived stream.
    private void tellReached(ConsumeStream current) {
        if (current.heardNanos() - reachedNanos >= REACHED_NANOS) {
            reachedNanos = current.heardNanos();
            connections.reached(current.address());
        }
    }

    /// See [ConsumeStream#hasControl].
    boolean hasControl() {
        var current = stream;
        return current != null && current.hasControl();
    }

    /// Ends the stream; the next [#next] opens another one.
    void leave() {
        var current = stream;
        if (current != null) {
            current.finish();
            stream = null;
            owner.ended();
        }
    }

    private void over(ConsumeStream current, String why) {
        current.close(why);
        stream = null;
        owner.ended();
    }

    /// Opens a stream after the backoff. Returns false if the backoff exceeds `remainingNanos`.
    private boolean open(long remainingNanos) throws InterruptedException {
        var delayNanos = openAgainNanos - System.nanoTime();
        if (delayNanos > 0) {
            // Rounding down would make the caller spin through its last millisecond.
            connections.pause(
                    TimeUnit.NANOSECONDS.toMillis(Math.max(0, Math.min(delayNanos, remainingNanos)) + 999_999));
            if (delayNanos > remainingNanos) {
                return false;
            }
        }
        if (losses > 0) {
            connections.counters().retries.increment();
        }
        var address = broker.get();
        var connection = connections.connection(address);
        if (connections.isOfFormerSite(connection)) {
            connections.discard(address, connection);
            return true;
        }
        if (site != connection.site()) {
            site = connection.site();
            losses = 0;
            owner.moved();
        }
        var opened = new ConsumeStream(address, connection, owner.inbox());
        silenceNanosMax = shortestSilenceNanos();
        tookNanos = System.nanoTime();
        reachedNanos = tookNanos;
        opened.open(
                dataPlane, owner.initial(), owner.needsItsBroker() ? CallOptions.DEFAULT : Connection.AT_ANY_BROKER);
        stream = opened;
        if (interrupted) {
            // A concurrent interrupt may have missed this stream, which would then hold a group's partitions forever.
            interrupt();
        }
        return true;
    }

    private void breakIfSilent(ConsumeStream current) {
        var quietNanos = System.nanoTime() - Math.max(tookNanos, current.heardNanos());
        if (quietNanos > silenceNanosMax) {
            lost(
                    current,
                    Problems.problem(
                            Status.Code.UNAVAILABLE,
                            ErrorReason.ERROR_REASON_UNSPECIFIED,
                            current.address() + " was silent for " + TimeUnit.NANOSECONDS.toMillis(quietNanos)
                                    + " ms"));
        }
    }

    private long shortestSilenceNanos() {
        return Math.min(SILENCE_NANOS, connections.config().requestTimeout().toNanos());
    }

    private void lost(ConsumeStream current, Problem problem) {
        LOG.debug("lost {}: {}", current.address(), problem.getMessage());
        over(current, "it broke");
        connections.failed(current.address(), current.channel(), problem);
        var nowNanos = System.nanoTime();
        delayNext(nowNanos);
        var givesUp = nowNanos - lostSinceNanos
                >= connections.config().requestTimeout().toNanos();
        if (givesUp || !(isRetriable(problem, losses) || owner.outlives(problem))) {
            losses = 0;
            owner.refused(problem);
            throw WeirlogException.of(problem);
        }
    }

    /// Sets the reconnect backoff, which grows until a broker responds.
    private void delayNext(long nowNanos) {
        if (losses++ == 0) {
            lostSinceNanos = nowNanos;
        }
        var jitter = ThreadLocalRandom.current().nextDouble();
        openAgainNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(RetryPolicy.DEFAULT.delayMillis(losses, jitter));
    }

    /// Returns whether the read error is transient.
    static boolean isRetriable(Problem problem, int attempts) {
        return !UnaryCalls.isAnswer(problem)
                && RetryPolicy.DEFAULT.repeatable(problem, attempts, Long.MAX_VALUE, 0) instanceof RetryPolicy.Retry;
    }

    /// Sends the request if a stream is open. Otherwise drops it, because a new stream starts from the current state.
    void send(ConsumeRequest.Builder request) {
        var current = stream;
        if (current != null) {
            current.send(request);
        }
    }

    /// Returns consumed credit to the broker once enough has accumulated.
    void replenish(CreditWindow credit) {
        var current = stream;
        if (current != null) {
            credit.replenish()
                    .ifPresent(more -> current.send(ConsumeRequest.newBuilder().setCredit(more)));
        }
    }

    /// Closes the stream, and makes the current and all later calls of [#next] return.
    void interrupt() {
        interrupted = true;
        var current = stream;
        if (current != null) {
            current.close("the consumer is closed");
        }
    }

    static long nanos(Duration duration) {
        return TimeUnit.SECONDS.toNanos(duration.getSeconds()) + duration.getNanos();
    }
}
