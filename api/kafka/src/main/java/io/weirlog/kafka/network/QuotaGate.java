package io.weirlog.kafka.network;

import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.Throttle;
import io.weirlog.server.request.Turn;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Makes each request of a connection wait for its quota before it is read, so that parallel connections share one
/// quota and hold no memory while they wait. Used by the connection's thread.
///
/// The protocol cannot report this wait, and clients give up a request after 30 seconds. So a request that has waited
/// for long is served beyond the quota, and its response reports the throttle time.
final class QuotaGate {
    private static final Duration WAIT_MAX = Duration.ofSeconds(15);
    /// A client whose throttle time exceeds this is not served early, or it could evade its quota by reconnecting.
    private static final Duration DEBT_MAX = Duration.ofMinutes(1);

    private final Throttle throttle;
    private final FrameReader frames;
    private final ReplicationClock clock;
    private @Nullable Waiting waiting;

    private record Waiting(Turn turn, ClientIdentity client, List<Throttle.Use> uses, long sinceNanos) {}

    /// The result of checking a waiting request for expiry.
    enum Expiry {
        NONE,
        ADMITTED,
        REFUSED
    }

    QuotaGate(Throttle throttle, FrameReader frames, ReplicationClock clock) {
        this.throttle = throttle;
        this.frames = frames;
        this.clock = clock;
    }

    boolean isWaiting() {
        return waiting != null;
    }

    /// Admits the announced request, immediately or once its quota allows.
    ///
    /// @param admitted runs on `thread` if the request had to wait
    void enter(FrameReader.Next.Announced request, ClientIdentity client, Executor thread, Runnable admitted) {
        var uses = RequestQuota.uses(client, request.apiKey(), request.bytes());
        var turn = throttle.take(client, uses);
        if (turn.isGranted()) {
            frames.admit();
            return;
        }
        waiting = new Waiting(turn, client, uses, clock.nanoTime());
        var _ = turn.granted()
                .thenRunAsync(
                        () -> {
                            admit();
                            admitted.run();
                        },
                        thread);
    }

    /// Reports that the connection pauses for an exceeded quota. A long pause must not count as a wait, so the
    /// request queues again after it.
    void pauses(Duration pause) {
        if (pause.compareTo(WAIT_MAX.dividedBy(2)) > 0) {
            withdraw();
        }
    }

    /// Removes the waiting request from the quota's queue. It will be announced again.
    void withdraw() {
        if (waiting != null && waiting.turn().withdraw()) {
            waiting = null;
        }
    }

    /// Ends a wait that has taken too long.
    Expiry expire(long nowNanos) {
        var late = waiting;
        if (late == null
                || nowNanos - late.sinceNanos() < WAIT_MAX.toNanos()
                || !late.turn().withdraw()) {
            return Expiry.NONE;
        }
        if (throttle.owed(late.client(), late.uses()).compareTo(DEBT_MAX) > 0) {
            return Expiry.REFUSED;
        }
        late.uses().forEach(use -> throttle.adjust(late.client(), use.key(), use.amount()));
        admit();
        return Expiry.ADMITTED;
    }

    private void admit() {
        waiting = null;
        frames.admit();
        frames.readsAgain(clock.nanoTime());
    }
}
