package io.weirlog.server.grpc;

import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The long-lived streams that are open: each is told to send a heartbeat from time to time, and all are told when the
/// node is about to stop.
public final class OpenStreams implements AutoCloseable {
    /// A stream that has said nothing for so long says that it lives.
    public static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(OpenStreams.class);

    private final Set<OpenStream> streams = ConcurrentHashMap.newKeySet();
    private volatile Optional<Duration> draining = Optional.empty();
    private final ScheduledExecutorService timer;

    /// One open stream. Its methods must not block.
    public interface OpenStream {
        /// Sends a heartbeat if nothing has been sent since the call before.
        void heartbeat();

        /// Tells the client that the node stops within `grace`; perhaps more than once.
        public void drain(Duration grace);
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
        // A client that knows no other address comes back over the connection that it has.
        draining.ifPresent(stream::drain);
    }

    public void closed(OpenStream stream) {
        streams.remove(stream);
    }

    /// Does something later, unless this is closed before or the future is cancelled.
    public Future<?> later(Runnable task, long delayMillis) {
        return timer.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }

    public void drain(Duration grace) {
        draining = Optional.of(grace);
        tellAll(stream -> stream.drain(grace));
    }

    /// One that fails, or finds no memory for a moment, keeps no other from being told, now or the next time.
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
