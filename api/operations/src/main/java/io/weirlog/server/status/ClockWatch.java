package io.weirlog.server.status;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.clock.ClusterClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the clocks of a few other nodes for this node's [ClusterClock]: once a minute, after each step of its own
/// clock, and every two seconds while the others do not confirm that.
public final class ClockWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClockWatch.class);
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final int CONFIRMED_TICKS = 60;
    private static final int UNCONFIRMED_TICKS = 2;
    private static final int WITNESSES_MAX = 4;

    private final ClusterClock clock;
    private final NodeReports nodes;
    private final Supplier<MetadataImage> images;
    private final ScheduledFuture<?> ticks;

    private boolean isAsking;
    private int ticksLeft;
    private long askedOffsetMillis;
    private boolean wasWrong;

    public ClockWatch(
            ClusterClock clock, NodeReports nodes, Supplier<MetadataImage> images, ScheduledExecutorService timers) {
        this.clock = clock;
        this.nodes = nodes;
        this.images = images;
        this.ticks = Scheduler.nowAndEvery(TICK, timers, "clock-watch", this::tick);
    }

    private void tick() {
        if (isDue()) {
            List<Long> none = List.of();
            var _ = nodes.clockOffsets(images.get(), WITNESSES_MAX)
                    .exceptionally(_ -> none)
                    .thenAccept(this::answered);
        }
    }

    private synchronized boolean isDue() {
        long offsetMillis = clock.ownOffsetMillis();
        if (isAsking || (--ticksLeft > 0 && ClusterClock.agree(offsetMillis, askedOffsetMillis))) {
            return false;
        }
        isAsking = true;
        askedOffsetMillis = offsetMillis;
        return true;
    }

    private synchronized void answered(List<Long> offsets) {
        isAsking = false;
        ticksLeft = clock.vote(offsets) ? CONFIRMED_TICKS : UNCONFIRMED_TICKS;
        if (clock.isCorrected() != wasWrong) {
            wasWrong = !wasWrong;
            if (wasWrong) {
                LOG.warn(
                        "this machine's clock shows {}, so the node uses the other nodes' time, {}",
                        Instant.now(),
                        clock.instant());
            } else {
                LOG.info("the node uses this machine's clock again");
            }
        }
    }

    @Override
    public void close() {
        ticks.cancel(false);
    }
}
