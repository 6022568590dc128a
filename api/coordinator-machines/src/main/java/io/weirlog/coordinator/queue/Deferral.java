package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.QueueLimits;
import java.util.LinkedHashMap;
import java.util.Map;

/// Advances a cursor past offered jobs that cannot run yet, and parks them. It collects the jobs of each key first, so
/// that a page is written once for many of them.
final class Deferral {
    /// The pages and the cursor are written in one part, which must stay small.
    private static final int KEYS_MAX = 256;

    private final WorkQueue queue;
    private final Source source;
    private final boolean onlyBlocked;
    private final long keysMax;
    private final Map<Long, Jobs> byKey = new LinkedHashMap<>();

    private static final class Jobs {
        private final OffsetSet.Builder offsets = new OffsetSet.Builder();
        private long bytes;
    }

    /// @param onlyBlocked whether to stop at the first job whose key is free
    Deferral(WorkQueue queue, Source source, boolean onlyBlocked) {
        this.queue = queue;
        this.source = source;
        this.onlyBlocked = onlyBlocked;
        this.keysMax = Math.min(KEYS_MAX, Math.ceilDiv(queue.memory().pageRoomBytes(source), QueueMemory.PAGE_BYTES));
    }

    /// Returns false if the pages had no room for a job.
    boolean run(long jobsMax, Changes changes) {
        var ahead = source.lookahead();
        var first = ahead.first(source);
        long left = jobsMax;
        for (var run = first; isLike(run, first); run = ahead.first(source)) {
            var offered = ahead.firstRun();
            int unused = (int) (offered.end().value() - run.start());
            int countMax = (int) Math.min(left, unused);
            int step = offered.hasOneKey() ? countMax : 1;
            int count = 0;
            while (count < countMax
                    && add(
                            offered.keyHash(offered.count() - unused + count),
                            run.start() + count,
                            step,
                            run.bytesEach())) {
                count += step;
            }
            if (count > 0) {
                queue.feed().pass(source, run.part(run.start(), run.start() + count), changes);
                left -= count;
            }
            if (count < unused || ahead.isEmpty()) {
                break;
            }
        }
        byKey.forEach((key, jobs) -> {
            var offsets = jobs.offsets.build();
            var span = first.keyed(key).sized((int) (jobs.bytes / offsets.count()));
            queue.pages().add(source, Slot.unbegun(span), offsets, 0, false, changes);
        });
        changes.mayEndPart();
        return !byKey.isEmpty();
    }

    private static boolean isLike(Slot.Span run, Slot.Span first) {
        return run.epoch().equals(first.epoch())
                && run.timestampMillis() - first.timestampMillis() <= Pages.TIMESTAMP_SPREAD_MILLIS_MIN;
    }

    private boolean add(long key, long offset, int count, int bytesEach) {
        var jobs = byKey.get(key);
        if (jobs == null) {
            if (byKey.size() >= keysMax || (onlyBlocked && !queue.pages().keys().blocks(key, source))) {
                return false;
            }
            jobs = new Jobs();
            byKey.put(key, jobs);
        } else if (jobs.offsets.sizeBytes() >= QueueLimits.pageBytesTarget()) {
            return false;
        }
        jobs.offsets.add(offset, offset + count);
        jobs.bytes += (long) count * bytesEach;
        return true;
    }
}
