package io.weirlog.simulation.runtime;

import static io.weirlog.simulation.runtime.SimProcess.current;

import com.google.common.base.Ticker;
import com.google.common.cache.CacheBuilder;
import io.grpc.CallOptions;
import io.grpc.Deadline;
import io.grpc.stub.AbstractStub;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Replaces clocks, deadlines and timeouts.
public final class SimClocks {
    private static final Deadline.Ticker DEADLINES = new Deadline.Ticker() {
        @Override
        public long nanoTime() {
            return SimClocks.nanoTime();
        }
    };

    private SimClocks() {}

    @Replaces(System.class)
    public static long nanoTime() {
        return current().nowMicros() * 1000;
    }

    @Replaces(System.class)
    public static long currentTimeMillis() {
        return current().wallMillis();
    }

    @Replaces(Instant.class)
    public static Instant now() {
        return Instant.ofEpochMilli(currentTimeMillis());
    }

    @Replaces(InstantSource.class)
    public static InstantSource system() {
        return SimClocks::now;
    }

    @Replaces(Clock.class)
    public static Clock systemUTC() {
        return system().withZone(ZoneOffset.UTC);
    }

    @Replaces(CacheBuilder.class)
    public static CacheBuilder<Object, Object> newBuilder() {
        return CacheBuilder.newBuilder().ticker(new Ticker() {
            @Override
            public long read() {
                return nanoTime();
            }
        });
    }

    @Replaces(Deadline.class)
    public static Deadline after(long time, TimeUnit unit) {
        return Deadline.after(time, unit, DEADLINES);
    }

    @Replaces(CallOptions.class)
    public static CallOptions withDeadlineAfter(CallOptions options, long time, TimeUnit unit) {
        return options.withDeadline(after(time, unit));
    }

    @Replaces(AbstractStub.class)
    public static AbstractStub<?> withDeadlineAfter(AbstractStub<?> stub, long time, TimeUnit unit) {
        return stub.withDeadline(after(time, unit));
    }

    @Replaces(CompletableFuture.class)
    public static <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long time, TimeUnit unit) {
        return unlessDone(future, unit.toMicros(time), () -> future.completeExceptionally(new TimeoutException()));
    }

    @Replaces(CompletableFuture.class)
    public static <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long time, TimeUnit unit) {
        return unlessDone(future, unit.toMicros(time), () -> future.complete(value));
    }

    private static <T> CompletableFuture<T> unlessDone(CompletableFuture<T> future, long micros, Runnable timeout) {
        if (!future.isDone()) {
            current().after(micros, () -> {
                if (!future.isDone()) {
                    current().spawn(timeout);
                }
            });
        }
        return future;
    }

    @Replaces(CompletableFuture.class)
    public static Executor delayedExecutor(long time, TimeUnit unit) {
        return delayedExecutor(time, unit, task -> current().spawn(task));
    }

    @Replaces(CompletableFuture.class)
    public static Executor delayedExecutor(long time, TimeUnit unit, Executor executor) {
        return task -> current().after(unit.toMicros(time), () -> executor.execute(task));
    }
}
