package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.memory.FixedPool;
import io.weirlog.memory.HeapAccount;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.CopiedMarker;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Turns the committed batches of another log into those of an import, which has no gaps (ADR 12). Migrations, restores
/// and the mirror all copy with it. Not thread-safe.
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

    /// The batches of one step through a long gap. Each takes a segment until the log's start has passed it.
    private static final int GAPS_AT_ONCE = 32;

    /// A program other than a node keeps no account of its heap, and ends without heap. So the limit leaves room for
    /// all copies that a rewrite needs.
    private static final LeasedUnpacking OUTSIDE_A_NODE =
            new LeasedUnpacking(HeapAccount.unlimited().work(), (int) Math.min(FixedPool.HEAP_BYTES / 8, 1 << 30));

    private final LeasedUnpacking unpacking;
    private final Consumer<ByteBuffer> sink;

    /// Waits until the gap after it is known.
    private @Nullable ByteBuffer last;

    private long end;

    /// For programs other than a node.
    public ContiguousBatches(long from, Consumer<ByteBuffer> sink) {
        this(from, OUTSIDE_A_NODE, sink);
    }

    /// @param from the offset at which the first batch must begin
    /// @param unpacking bounds the heap for the batches that must be rewritten
    public ContiguousBatches(long from, LeasedUnpacking unpacking, Consumer<ByteBuffer> sink) {
        this.end = from;
        this.unpacking = unpacking;
        this.sink = sink;
    }

    /// Returns a batch without records for the offsets from `base` up to `end`, or for as many as one batch allows.
    public static ByteBuffer gap(long base, long end) {
        return EmptyBatch.of(base, base + Math.min(end - base, OFFSETS_MAX), new LeaderEpoch(0));
    }

    /// Returns the end of the offsets that are covered so far.
    public long end() {
        return end;
    }

    /// Adds the records of a batch that lie before neither `start` nor [#end].
    ///
    /// @param source has a valid CRC. Its bytes belong to this object from now on
    /// @throws io.weirlog.log.storage.NoRoomException if the heap has no room to rewrite the batch now
    public void add(RecordBatch source, long start) throws IOException, MalformedBatchException {
        add(source, start, OptionalLong.empty());
    }

    /// @param producerId present if the records stay in that producer's transaction, which a [CopiedMarker] ends
    public void add(RecordBatch source, long start, OptionalLong producerId)
            throws IOException, MalformedBatchException {
        if (source.recordCount() == 0 || source.nextOffset() <= Math.max(start, end)) {
            return;
        }
        var batch = ImportableBatch.of(unpacking, source, end, start);
        if (producerId.isPresent()) {
            batch.putShort(BatchFormat.ATTRIBUTES_AT, (short)
                    (RecordBatch.of(batch).attributes() | BatchFormat.TRANSACTIONAL_BIT));
            RecordBatch.stampProducer(batch, 0, producerId.getAsLong(), BatchFormat.NO_PRODUCER_EPOCH, 0);
        }
        take(batch);
    }

    /// @param offset is not before [#end]
    public void add(CopiedMarker marker, long offset, long timestampMillis) {
        take(marker.encode(offset, timestampMillis));
    }

    private void take(ByteBuffer batch) {
        var header = RecordBatch.of(batch);
        if (header.recordCount() > 0) {
            finish(header.baseOffset());
            last = batch;
            end = header.nextOffset();
        }
    }

    /// Works like [#finish], but stops after a few batches, because a log may begin at any offset. Repeat it until
    /// [#end] has reached `offset`.
    public void approach(long offset) {
        finish(end + Math.min(offset - end, GAPS_AT_ONCE * OFFSETS_MAX));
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
