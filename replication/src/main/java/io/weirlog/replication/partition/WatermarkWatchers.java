package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Readers that wait for records: each is woken once, when the watermark passes the offset that it waits at, or when
/// the partition's role ends. Who has waited longest is woken first. Any thread may add and cancel; the owner wakes.
final class WatermarkWatchers {
    private static final Logger LOG = LoggerFactory.getLogger(WatermarkWatchers.class);

    private final Set<Watch> watches = new ConcurrentSkipListSet<>(Comparator.comparingLong(watch -> watch.number));
    private final AtomicLong added = new AtomicLong();

    /// One reader's wish to be woken.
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

        /// Wakes unless that has happened; true, as the watch is over either way.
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

    /// The caller must look at the watermark again after this: a step in between woke nobody.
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

    /// Who comes back meanwhile has seen the news, and is not woken again: there might be no end to it.
    void wakeAll() {
        var last = added.get();
        watches.removeIf(watch -> watch.number <= last && watch.fire());
    }
}
