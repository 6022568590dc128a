package io.weirlog.server.queue;

import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.server.Timers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/// Charges the heap of the requests for offers that wait. Each partition of an idle queue has one. Thread-safe.
///
/// These requests end and return in waves, and a node must not admit more state between two waves. So the charge
/// follows the highest number of the last one or two periods.
final class WaitingOffers {
    static final long REQUEST_BYTES = 1_100;

    private static final long PERIOD_MILLIS = 2L * Demand.WAIT_MILLIS;

    private final LongConsumer charge;
    private final LongConsumer release;
    private int waiting;
    private int highest;
    private int charged;

    WaitingOffers(LongConsumer charge, LongConsumer release) {
        this.charge = charge;
        this.release = release;
    }

    synchronized void began() {
        waiting++;
        highest = Math.max(highest, waiting);
        if (waiting > charged) {
            charge.accept(REQUEST_BYTES);
            if (charged++ == 0) {
                beginPeriod();
            }
        }
    }

    synchronized void ended() {
        waiting--;
    }

    private void beginPeriod() {
        var _ = Timers.completeOnTimeout(new CompletableFuture<>(), true, PERIOD_MILLIS, TimeUnit.MILLISECONDS)
                .thenRun(this::endPeriod);
    }

    synchronized void endPeriod() {
        release.accept((charged - highest) * REQUEST_BYTES);
        charged = highest;
        highest = waiting;
        if (charged > 0) {
            beginPeriod();
        }
    }
}
