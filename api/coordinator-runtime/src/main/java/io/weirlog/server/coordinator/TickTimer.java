package io.weirlog.server.coordinator;

import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Schedules a machine's next tick. At most one tick is pending. Used only in the coordinator's turns.
final class TickTimer {
    private final Timers timers;
    private final Runnable tick;
    private @Nullable Future<?> next;
    private long nextAtMillis;
    private long lastNumber;

    @FunctionalInterface
    interface Timers {
        /// Runs the action in a turn of the coordinator after the delay. Returns null if it cannot be scheduled.
        @Nullable
        Future<?> after(long millis, Runnable action);
    }

    TickTimer(Timers timers, Runnable tick) {
        this.timers = timers;
        this.tick = tick;
    }

    /// Schedules a tick at `atMillis`, unless an earlier one is pending. A pending tick is never postponed, because a
    /// steady flow of requests could then delay it forever.
    void schedule(long atMillis, long nowMillis) {
        if (next != null && nextAtMillis <= atMillis) {
            return;
        }
        cancel();
        nextAtMillis = atMillis;
        var number = ++lastNumber;
        next = timers.after(Math.max(1, atMillis - nowMillis), () -> {
            // Skip a tick that was replaced after its timer had fired.
            if (number == lastNumber) {
                next = null;
                tick.run();
            }
        });
    }

    void cancel() {
        if (next != null) {
            next.cancel(false);
        }
    }
}
