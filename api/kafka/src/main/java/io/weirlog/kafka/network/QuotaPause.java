package io.weirlog.kafka.network;

import io.netty.channel.ChannelHandlerContext;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.Throttle;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Pauses a connection whose client has exceeded a quota. Used by the connection's thread.
///
/// It checks once a second whether the quota was raised or the client has disconnected. Only a read reveals the latter.
final class QuotaPause {
    private static final long CHECK_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Throttle throttle;
    private final Supplier<ClientIdentity> client;
    private final FrameReader frames;
    private final ReplicationClock clock;
    private boolean on;
    private long endNanos;

    /// @param frames buffers the bytes that are read during the pause
    QuotaPause(Throttle throttle, Supplier<ClientIdentity> client, FrameReader frames, ReplicationClock clock) {
        this.throttle = throttle;
        this.client = client;
        this.frames = frames;
        this.clock = clock;
    }

    boolean isOn() {
        return on;
    }

    /// Starts a pause that ends after `delay`, or moves the end of the current pause to that time.
    ///
    /// @param over runs when the client may go on; not if the connection ends before
    void begin(ChannelHandlerContext context, Duration delay, Runnable over) {
        endNanos = clock.nanoTime() + delay.toNanos();
        if (!on) {
            on = true;
            checkLater(context, over, delay.toNanos());
        }
    }

    private void checkLater(ChannelHandlerContext context, Runnable over, long leftNanos) {
        var step = Scheduler.step("kafka-quota-pause", () -> check(context, over), () -> {
            if (on) {
                checkLater(context, over, CHECK_NANOS_MAX);
            }
        });
        var _ = context.executor().schedule(step, Math.min(leftNanos, CHECK_NANOS_MAX), TimeUnit.NANOSECONDS);
    }

    private void check(ChannelHandlerContext context, Runnable over) {
        if (!context.channel().isActive()) {
            return;
        }
        var nowNanos = clock.nanoTime();
        var leftNanos = Math.min(
                endNanos - nowNanos, RequestQuota.owed(throttle, client.get()).toNanos());
        if (leftNanos <= 0) {
            on = false;
            frames.readsAgain(nowNanos);
            over.run();
            return;
        }
        if (frames.hasLittle()) {
            context.read();
        }
        checkLater(context, over, leftNanos);
    }
}
