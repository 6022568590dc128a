package io.weirlog.simulation.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The clocks, chance and threads of one simulated process.
public abstract class SimProcess {
    private static final ThreadLocal<@Nullable SimProcess> CURRENT = new ThreadLocal<>();

    private final List<Waiter> waiters = new ArrayList<>();
    private @Nullable Fiber running;

    private record Waiter(Fiber fiber, BooleanSupplier isOver) {}

    public abstract long nowMicros();

    public abstract long wallMillis();

    public abstract Random random();

    /// Passes a task to [#enter] later, unless the process has ended by then.
    public abstract void after(long micros, Runnable task);

    /// Runs other events from within the current one, until the condition holds or the time is up.
    protected abstract boolean runUntil(BooleanSupplier condition, long micros);

    /// Returns the process whose code this thread runs.
    public static SimProcess current() {
        return Objects.requireNonNull(CURRENT.get(), "a real thread runs simulated code: its origin needs a redirect");
    }

    public static Optional<SimProcess> find() {
        return Optional.ofNullable(CURRENT.get());
    }

    static long nowMicrosOrZero() {
        var process = CURRENT.get();
        return process == null ? 0 : process.nowMicros();
    }

    /// Runs a task as this process, and then wakes the threads whose wait it has ended.
    public final void enter(Runnable task) {
        var outer = CURRENT.get();
        CURRENT.set(this);
        try {
            task.run();
            for (var i = waiters.size() - 1; i >= 0; i--) {
                if (waiters.get(i).isOver().getAsBoolean()) {
                    schedule(waiters.remove(i).fiber());
                }
            }
        } finally {
            CURRENT.set(outer);
        }
    }

    /// Starts a thread, which may wait.
    public final void spawn(Runnable task) {
        schedule(new Fiber(task));
    }

    /// Runs the task of a thread that has not started, as that thread.
    public final void spawnAs(Thread thread, Runnable task) {
        var fiber = new Fiber(task);
        fiber.identity = thread;
        schedule(fiber);
    }

    /// Returns an object that stands for the simulated thread that runs.
    public final Thread thread() {
        var fiber = running;
        if (fiber == null) {
            return Thread.currentThread();
        }
        if (fiber.identity == null) {
            fiber.identity = new Thread(() -> {}, "simulated");
        }
        return fiber.identity;
    }

    private void schedule(Fiber fiber) {
        after(random().nextInt(200), () -> resume(fiber));
    }

    final void resume(Fiber fiber) {
        running = fiber;
        try {
            fiber.resume();
        } finally {
            running = null;
        }
    }

    /// Waits while the simulation goes on, and returns whether the condition holds.
    ///
    /// @param condition has no side effects; it is tested after each task of this process
    /// @param nanos [Long#MAX_VALUE] for no limit
    public final boolean awaitNanos(BooleanSupplier condition, long nanos) {
        if (nanos <= 0 || condition.getAsBoolean()) {
            return condition.getAsBoolean();
        }
        var micros = Math.ceilDiv(nanos, 1000);
        var fiber = running;
        if (fiber == null) {
            return runUntil(condition, micros);
        }
        var untilMicros = nowMicros() + micros;
        var waiter = new Waiter(fiber, () -> nowMicros() >= untilMicros || condition.getAsBoolean());
        if (nanos < Long.MAX_VALUE) {
            after(micros, () -> {});
        }
        do {
            waiters.add(waiter);
            Fiber.suspend();
        } while (!waiter.isOver().getAsBoolean());
        return condition.getAsBoolean();
    }

    public final void sleep(long micros) {
        awaitNanos(() -> false, micros * 1000);
    }
}
