package io.weirlog.server.grpc;

import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the open long-lived streams. Triggers their periodic heartbeats and notifies them of a shutdown.
public final class OpenStreams implements AutoCloseable {
    /// A stream sends a heartbeat after an interval without messages.
    public static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

    /// A request that has waited this long at an isolated broker is unlikely to succeed there.
    private static final Duration STALL_MIN = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(OpenStreams.class);

    private final Set<OpenStream> streams = ConcurrentHashMap.newKeySet();
    private final Map<Object, CompletableFuture<?>> unfinished = new ConcurrentHashMap<>();
    private volatile Optional<Duration> draining = Optional.empty();
    private volatile Consumer<Interruption> otherProtocols = _ -> {};
    private final ScheduledExecutorService timer;

    /// One open stream. Its methods must not block.
    public interface OpenStream {
        /// Sends a heartbeat if nothing has been sent since the call before.
        void heartbeat();

        /// Notifies the client that the node stops within `grace`. May be called more than once.
        public void drain(Duration grace);

        /// Ends the call if it waits in vain, because this broker cannot reach other nodes. It is called twice a second
        /// while that lasts. Unlike a drain, it leaves the outcome of appends unknown.
        default void interrupt(Interruption interruption) {}

        /// Lets a group's member commit and leave, and ends its stream with the problem if it stays.
        default void releaseMember(Problem problem) {}

        /// Ends a wait for records or jobs, which the cluster's new role does not serve.
        default void dismiss(Problem problem) {}
    }

    /// @param problem a retriable error for the client
    public record Interruption(Problem problem, long nowNanos) {
        /// Returns whether a call whose last progress was at that time waits in vain.
        public boolean ends(long progressNanos) {
            return nowNanos - progressNanos >= STALL_MIN.toNanos();
        }
    }

    public OpenStreams() {
        this(Timers.named("weirlog-heartbeat"));
    }

    /// @param timer is shut down when this is closed
    public OpenStreams(ScheduledExecutorService timer) {
        this.timer = timer;
        var _ = Scheduler.every(HEARTBEAT_INTERVAL, timer, "stream-heartbeats", () -> tellAll(OpenStream::heartbeat));
    }

    public void opened(OpenStream stream) {
        streams.add(stream);
        // Streams can still open during a drain: a client that knows no other address reuses its connection.
        draining.ifPresent(stream::drain);
    }

    public void closed(OpenStream stream) {
        streams.remove(stream);
    }

    /// Runs the task after the delay, unless this object is closed or the future is cancelled first.
    public Future<?> later(Runnable task, long delayMillis) {
        return timer.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }

    public void drain(Duration grace) {
        draining = Optional.of(grace);
        tellAll(stream -> stream.drain(grace));
    }

    /// Makes a stopping node wait for work that can outlast its client's call, such as giving back leases.
    public void delayStop(CompletableFuture<?> work) {
        var key = new Object();
        unfinished.put(key, work);
        var _ = work.whenComplete((_, _) -> unfinished.remove(key));
    }

    /// Waits for the work that was passed to [#delayStop], whether it succeeds or fails.
    public void awaitUnfinished(long nanosMax) throws InterruptedException {
        try {
            CompletableFuture.allOf(unfinished.values().toArray(CompletableFuture<?>[]::new))
                    .get(nanosMax, TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            LOG.debug("the last work of a call has failed", e);
        } catch (TimeoutException e) {
            LOG.info("stopping before {} calls have finished: their leases may run out", unfinished.size());
        }
    }

    /// See [OpenStream#interrupt].
    public void interrupt(Problem problem) {
        var interruption = new Interruption(problem, System.nanoTime());
        tellAll(stream -> stream.interrupt(interruption));
        otherProtocols.accept(interruption);
    }

    public void releaseMembers(Problem problem) {
        tellAll(stream -> stream.releaseMember(problem));
    }

    public void dismiss(Problem problem) {
        tellAll(stream -> stream.dismiss(problem));
    }

    /// Passes each interruption on to the listeners of other protocols, whose clients have no streams here.
    public void onInterrupt(Consumer<Interruption> listeners) {
        otherProtocols = listeners;
    }

    /// Notifies every stream. An exception or a lack of memory in one affects neither the others nor later rounds.
    private void tellAll(Consumer<OpenStream> news) {
        for (var stream : streams) {
            try {
                news.accept(stream);
            } catch (RuntimeException | OutOfMemoryError e) {
                LOG.warn("could not send a keep-alive or shutdown notice on a stream", e);
            }
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
