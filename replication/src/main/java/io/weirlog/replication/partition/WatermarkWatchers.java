package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the readers that wait for records. Each is woken once, in arrival order, when the watermark passes its offset
/// or the partition's role ends. Any thread may add and cancel watches; the owner wakes them.
final class WatermarkWatchers {
    private static final Logger LOG = LoggerFactory.getLogger(WatermarkWatchers.class);

    private final Set<Watch> watches = new ConcurrentSkipListSet<>(Comparator.comparingLong(watch -> watch.number));
    private final AtomicLong added = new AtomicLong();

    /// The registration of one waiting reader.
    static final class Watch {
        private final long number;
        private final Offset at;
        private final Runnable wake;
        private final AtomicBoolean done = new AtomicBoolean();

        Watch(long number, Offset at, Runnable wake) {
            this.number = number;
            this.at = at;
            this.wake = wake;
        }

        /// Wakes the reader at most once. Always returns true, so that the caller removes the watch.
        private boolean fire() {
            if (done.compareAndSet(false, true)) {
                try {
                    wake.run();
                } catch (RuntimeException e) {
                    // A reader that is going away must not stop the partition.
                    LOG.warn("a reader could not be woken", e);
                }
            }
            return true;
        }
    }

    /// Adds a watch. The caller must then check the watermark again, because it may have advanced just before.
    Watch add(Offset at, Runnable wake) {
        var watch = new Watch(added.incrementAndGet(), at, wake);
        watches.add(watch);
        return watch;
    }

    void wake(Watch watch) {
        watches.remove(watch);
        var _ = watch.fire();
    }

    void cancel(Watch watch) {
        watch.done.set(true);
        watches.remove(watch);
    }

    int size() {
        return watches.size();
    }

    boolean isEmpty() {
        return watches.isEmpty();
    }

    void advancedTo(Offset highWatermark) {
        watches.removeIf(watch -> highWatermark.isAfter(watch.at) && watch.fire());
    }

    /// Wakes the watches that exist now. A reader that registers again meanwhile has seen the change, and waking it
    /// again could loop for ever.
    void wakeAll() {
        var last = added.get();
        watches.removeIf(watch -> watch.number <= last && watch.fire());
    }
}
