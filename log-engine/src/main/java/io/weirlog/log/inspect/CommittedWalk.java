package io.weirlog.log.inspect;

import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.TransactionMarker;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Walks over the batches of a log that a reader of committed records would get. A first pass finds the transactions'
/// markers, so the walk needs no index. It reports damaged batches and continues.
public final class CommittedWalk {
    private final LogFiles log;

    /// The first and last offsets of each uncommitted transaction, by producer id.
    private final Map<Long, TreeMap<Long, Long>> excluded = new HashMap<>();

    /// The end of the first pass. A running broker may append more, and the outcome of those batches is unknown.
    private long trackedEnd;

    @FunctionalInterface
    public interface Visitor {
        /// @param batch valid only during the call
        /// @param startOffset records before it were deleted
        void visit(RecordBatch batch, long startOffset) throws IOException, MalformedBatchException;
    }

    private CommittedWalk(LogFiles log) {
        this.log = log;
    }

    public static void over(LogFiles log, Visitor visitor, Consumer<Finding> damage) throws IOException {
        var walk = new CommittedWalk(log);
        walk.batches((batch, _) -> walk.track(batch), _ -> {});
        walk.batches(
                (batch, start) -> {
                    if (!batch.isControl() && batch.recordCount() > 0 && !walk.isExcluded(batch)) {
                        visitor.visit(batch, start);
                    }
                },
                damage);
    }

    private void track(RecordBatch batch) throws MalformedBatchException {
        trackedEnd = Math.max(trackedEnd, batch.nextOffset());
        if (!batch.isTransactional()) {
            return;
        }
        var ranges = excluded.computeIfAbsent(batch.producerId(), _ -> new TreeMap<>());
        boolean open = !ranges.isEmpty() && ranges.lastEntry().getValue() == Long.MAX_VALUE;
        if (!batch.isControl() && !open) {
            ranges.put(batch.baseOffset(), Long.MAX_VALUE);
        } else if (batch.isControl() && open) {
            if (TransactionMarker.decode(batch)
                    .filter(marker -> marker.outcome() == TransactionMarker.Outcome.ABORT)
                    .isPresent()) {
                ranges.put(ranges.lastKey(), batch.baseOffset());
            } else {
                ranges.pollLastEntry();
            }
        }
        if (ranges.isEmpty()) {
            excluded.remove(batch.producerId());
        }
    }

    private boolean isExcluded(RecordBatch batch) {
        var ranges = batch.isTransactional() ? excluded.get(batch.producerId()) : null;
        var range = ranges == null ? null : ranges.floorEntry(batch.baseOffset());
        return batch.baseOffset() >= trackedEnd || (range != null && batch.baseOffset() <= range.getValue());
    }

    private void batches(Visitor visitor, Consumer<Finding> damage) throws IOException {
        long start = startOffset(damage);
        for (long base : log.segments()) {
            var file = log.segmentFile(base, LogFiles.LOG);
            try (var walk = SegmentWalk.open(file)) {
                while (walk.next()) {
                    try {
                        if (!walk.batch().crcIsValid()) {
                            throw new MalformedBatchException("a batch has a wrong checksum");
                        }
                        visitor.visit(walk.batch(), start);
                    } catch (MalformedBatchException e) {
                        damage.accept(new Finding(file, walk.position(), String.valueOf(e.getMessage())));
                    }
                }
                walk.restProblem().ifPresent(damage);
            }
        }
    }

    private long startOffset(Consumer<Finding> damage) throws IOException {
        if (!Files.exists(log.file(LogFiles.LOG_START))) {
            return 0;
        }
        var lines = log.lines(LogFiles.LOG_START);
        if (lines.size() == 2 && lines.get(1).matches("\\d{1,18}")) {
            return Long.parseLong(lines.get(1));
        }
        damage.accept(new Finding(log.file(LogFiles.LOG_START), 0, "it is malformed, so deleted records may appear"));
        return 0;
    }
}
