package io.weirlog.server.http;

import io.weirlog.common.OffsetGaps;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds the newest matches before given offsets.
///
/// A log can only be read forwards, so each round reads one window of offsets in each partition, before the last
/// round's. Windows grow while they are cheap, which crosses the gaps that compaction leaves. A window that its
/// round could not finish is discarded and halved: its unread part has the newest records.
final class BackwardSearch {
    private static final int ROUND_RECORDS = 10_000;
    private static final int FILTERED_WINDOW = 1_000;
    private static final long CHEAP_ROUND_BYTES = 4 << 20;
    private static final int GROWTH = 4;
    /// Discarded windows are repeated beyond the budget of a search, up to this time.
    private static final long RETRY_NANOS_MAX = Duration.ofSeconds(8).toNanos();

    private final SearchCalls.Scope scope;
    private final FoundRecords found;
    private final SortedMap<Integer, Long> ends;
    private final SortedMap<Integer, Problem> problems = new TreeMap<>();
    private final Map<Integer, Cursor> cursors = new HashMap<>();

    private long scannedBytes;

    /// The offsets from `start` up to `end` remain to be searched.
    private static final class Cursor {
        private final long start;
        /// For the first offset of each searched window, the records from there on.
        private final TreeMap<Long, Long> scanned = new TreeMap<>();

        private long end;
        private long window;
        private long reachedMillis = Long.MAX_VALUE;

        Cursor(long start, long end, long window) {
            this.start = start;
            this.end = end;
            this.window = window;
            scanned.put(end, 0L);
        }

        long scannedFrom(long offset) {
            return Objects.requireNonNull(scanned.floorEntry(offset)).getValue();
        }

        long windowStart() {
            return Math.max(start, end - window);
        }
    }

    BackwardSearch(
            SearchCalls.Scope scope, SearchCalls.Beginnings starts, SearchCalls.Beginnings ends, int recordsMax) {
        this.scope = scope;
        this.found = new FoundRecords(recordsMax, true);
        this.ends = ends.positions();
        problems.putAll(starts.problems());
        problems.putAll(ends.problems());
        long window = Math.clamp(
                ROUND_RECORDS / Math.max(1, this.ends.size()),
                1,
                scope.filter().takesAll() ? recordsMax : FILTERED_WINDOW);
        this.ends.forEach((partition, end) ->
                cursors.put(partition, new Cursor(starts.positions().getOrDefault(partition, 0L), end, window)));
    }

    /// @param atEnd whether the search begins at the ends of the logs
    SearchResult run(boolean atEnd) {
        long begunNanos = System.nanoTime();
        for (var open = open(); !open.isEmpty(); open = open()) {
            var retry = round(open);
            long nanos = System.nanoTime() - begunNanos;
            var spent = nanos >= RecordSearch.NANOS_MAX || scannedBytes >= RecordSearch.SCANNED_BYTES_MAX;
            if (retry ? nanos >= RETRY_NANOS_MAX : spent) {
                break;
            }
        }
        long scanned = cursors.entrySet().stream()
                .mapToLong(one -> passedRecords(one.getKey(), one.getValue()))
                .sum();
        return new SearchResult(found, ends, atEnd, scanned, 0, problems);
    }

    /// The records up to a dropped one belong to the next search.
    private long passedRecords(int partition, Cursor cursor) {
        return found.dropped(partition)
                .map(one -> cursor.scannedFrom(one.offset()) - one.rank() - 1)
                .orElse(cursor.scannedFrom(cursor.end));
    }

    /// Returns the partitions whose older records may still belong to the result.
    private Map<Integer, Cursor> open() {
        var open = new HashMap<Integer, Cursor>();
        cursors.forEach((partition, cursor) -> {
            if (cursor.end > cursor.start
                    && !problems.containsKey(partition)
                    && !found.excludes(partition, cursor.reachedMillis)) {
                open.put(partition, cursor);
            }
        });
        return open;
    }

    /// @return whether a window was discarded
    private boolean round(Map<Integer, Cursor> open) {
        var from = new TreeMap<Integer, Long>();
        var to = new HashMap<Integer, Long>();
        open.forEach((partition, cursor) -> {
            from.put(partition, cursor.windowStart());
            to.put(partition, cursor.end);
        });
        var search = new RecordSearch(scope, new SearchCalls.Beginnings(from), to, found).run(Duration.ZERO);
        problems.putAll(search.problems());
        scannedBytes += search.scannedBytes();
        var cheap = search.scannedBytes() < CHEAP_ROUND_BYTES && search.isComplete();
        open.forEach((partition, cursor) -> {
            var scanned = search.scanned(partition).orElseGet(() -> new RecordSearch.Scanned(0, cursor.reachedMillis));
            if (search.hasFinished(partition)) {
                cursor.scanned.put(cursor.windowStart(), cursor.scannedFrom(cursor.end) + scanned.records());
                cursor.end = cursor.windowStart();
                cursor.reachedMillis = scanned.firstMillis();
                if (cheap && scanned.records() * open.size() <= ROUND_RECORDS) {
                    cursor.window = Math.min(cursor.window, Long.MAX_VALUE / GROWTH) * GROWTH;
                }
            } else {
                found.discardBefore(partition, cursor.end);
                cursor.window = Math.max(1, scanned.records() / 2);
            }
        });
        return !search.isComplete();
    }

    /// Returns the offset of each partition before which the search continues.
    SortedMap<Integer, Long> previous() {
        var previous = new TreeMap<Integer, Long>();
        cursors.forEach((partition, cursor) -> previous.put(partition, resumption(partition, cursor)));
        return previous;
    }

    /// Counts the offsets before [#previous] in the partitions that can be read. Only a search proves that a gap has
    /// no record before it, so a partition with any offset counts at least 1.
    long olderOffsets(OffsetGaps gaps) {
        return cursors.entrySet().stream()
                .filter(one -> !problems.containsKey(one.getKey()))
                .mapToLong(one -> {
                    long start = one.getValue().start;
                    long end = resumption(one.getKey(), one.getValue());
                    return start < end ? Math.max(1, gaps.of(one.getKey()).between(start, end)) : 0;
                })
                .sum();
    }

    private long resumption(int partition, Cursor cursor) {
        return found.dropped(partition).map(one -> one.offset() + 1).orElse(cursor.end);
    }
}
