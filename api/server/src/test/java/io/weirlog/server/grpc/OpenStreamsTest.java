package io.weirlog.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class OpenStreamsTest {
    private static final Duration GRACE = Duration.ofSeconds(3);

    private static class Stream implements OpenStreams.OpenStream {
        final List<Duration> drained = new ArrayList<>();

        @Override
        public void heartbeat() {}

        @Override
        public void drain(Duration grace) {
            drained.add(grace);
        }
    }

    @Test
    void aStreamIsToldOfTheStopWheneverItWasOpened() {
        try (var streams = new OpenStreams()) {
            var before = new Stream();
            var over = new Stream();
            streams.opened(before);
            streams.opened(over);
            streams.closed(over);
            assertEquals(List.of(), before.drained);
            streams.drain(GRACE);
            assertEquals(List.of(GRACE), before.drained);
            assertEquals(List.of(), over.drained);
            var after = new Stream();
            streams.opened(after);
            assertEquals(List.of(GRACE), after.drained);
        }
    }

    @Test
    void aStreamThatFailsDoesNotSilenceTheOthers() {
        var every = new AtomicReference<Runnable>();
        var timer = new ScheduledThreadPoolExecutor(1) {
            @Override
            public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long period, TimeUnit unit) {
                every.set(task);
                return super.schedule(() -> {}, 0, unit);
            }
        };
        try (var streams = new OpenStreams(timer)) {
            var heartbeats = new AtomicInteger();
            for (int i = 0; i < 3; i++) {
                streams.opened(new Stream() {
                    @Override
                    public void heartbeat() {
                        heartbeats.incrementAndGet();
                        throw new IllegalStateException("the call has ended");
                    }
                });
            }
            every.get().run();
            assertEquals(3, heartbeats.get());
        }
    }
}
