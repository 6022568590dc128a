package io.weirlog.log;

import io.weirlog.common.Invariant;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Closes the gaps between the batches of an import (ADR 12). Not thread-safe.
///
/// Free offsets go to the batch before them, because some of Kafka's clients mishandle batches without records. Only a
/// gap at the start, or one that exceeds the offsets of a batch, needs such a batch.
///
/// ```
/// added    │ 3 to 7 │              │ 12 to 15 │
/// passed   │ 3 to 11               │ 12 to 16     │   after finish(17)
/// ```
public final class ContiguousBatches {
    /// The number of offsets that a batch takes has to fit an i32.
    private static final long OFFSETS_MAX = Integer.MAX_VALUE;

    private final Consumer<ByteBuffer> sink;

    /// Waits until the gap after it is known.
    private @Nullable ByteBuffer last;

    private long end;

    /// @param from the offset at which the first batch must begin
    public ContiguousBatches(long from, Consumer<ByteBuffer> sink) {
        this.end = from;
        this.sink = sink;
    }

    /// Returns a batch without records for the offsets from `base` up to `end`, or for as many as one batch allows.
    public static ByteBuffer gap(long base, long end) {
        return EmptyBatch.of(base, base + Math.min(end - base, OFFSETS_MAX), new LeaderEpoch(0));
    }

    /// Returns the lowest offset at which the next batch may begin.
    public long end() {
        return end;
    }

    /// @param batch begins at position 0, and belongs to this object from now on
    public void add(ByteBuffer batch) {
        var header = RecordBatch.of(batch);
        Invariant.check(header.baseOffset() >= end, "a batch at %s overlaps the end %s", header.baseOffset(), end);
        finish(header.baseOffset());
        last = batch;
        end = header.nextOffset();
    }

    /// Passes on the last batch, and covers all offsets before `offset`.
    public void finish(long offset) {
        var batch = last;
        last = null;
        if (batch != null) {
            if (end < offset) {
                long base = RecordBatch.of(batch).baseOffset();
                end = base + Math.min(offset - base, OFFSETS_MAX);
                batch.putInt(BatchFormat.LAST_OFFSET_DELTA_AT, (int) (end - base - 1));
                RecordBatch.stampCrc(batch, 0);
            }
            sink.accept(batch);
        }
        while (end < offset) {
            var empty = gap(end, offset);
            end = RecordBatch.of(empty).nextOffset();
            sink.accept(empty);
        }
    }
}
