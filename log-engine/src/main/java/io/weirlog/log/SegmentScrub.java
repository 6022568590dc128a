package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.OffsetOrder;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Validates one segment of a view, chunk by chunk: each batch's length, CRC, offsets and epoch, the segment's end, and
/// its indexes. It keeps only the current batch's header, so a damaged length costs no memory.
final class SegmentScrub {
    private final LogContext context;
    private final LogView view;
    private final int index;
    private final Segment segment;
    private final int end;
    private final OffsetOrder order;
    private final ByteBuffer header = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
    private final CRC32C crc = new CRC32C();
    /// Null before the first step.
    private @Nullable IndexScrub indexes;

    private int position;
    private int batchStart;
    /// The unread record bytes of the current batch, once its header is complete.
    private int recordBytesLeft;
    /// The last epoch that was looked up, and where it ends: a log may have thousands.
    private int epoch;

    private long epochEnd;

    SegmentScrub(LogContext context, LogView view, int index) {
        this.context = context;
        this.view = view;
        this.index = index;
        this.segment = view.segment(index);
        this.end = view.endPosition(index);
        this.order = new OffsetOrder(segment.baseOffset(), endOffset());
    }

    Segment segment() {
        return segment;
    }

    long endOffset() {
        return view.endOffset(index);
    }

    /// How much was appended to the segment up to a later view in which it is the active one.
    int growthBytes(LogView later) {
        return later.active().equals(segment) ? later.activeBytes() - end : 0;
    }

    boolean isDone() {
        return indexes != null && position == end;
    }

    /// @throws DamagedLogException if the batches are damaged; after other exceptions the call can be repeated
    void advance(ScrubReads reads) throws IOException {
        if (indexes == null) {
            indexes = IndexScrub.read(context, view, index, reads);
        }
        if (position < end) {
            var chunk = reads.chunk(segment.file(), position, end);
            while (chunk.hasRemaining()) {
                take(chunk, indexes);
            }
        }
        if (position == end && header.position() > 0) {
            throw corrupt("a batch header is cut off");
        }
        if (position == end && order.nextOffset() != endOffset()) {
            throw corrupt("the segment ends before offset " + order.nextOffset());
        }
    }

    /// Processes the chunk's bytes up to the end of the current header or batch.
    private void take(ByteBuffer chunk, IndexScrub entries) throws CorruptLogException {
        var inHeader = header.hasRemaining();
        var bytes = Math.min(chunk.remaining(), inHeader ? header.remaining() : recordBytesLeft);
        var limit = chunk.limit();
        chunk.limit(chunk.position() + bytes);
        if (inHeader) {
            header.put(chunk);
        } else {
            crc.update(chunk);
            recordBytesLeft -= bytes;
        }
        chunk.limit(limit);
        position += bytes;
        if (header.hasRemaining()) {
            return;
        }
        if (inHeader) {
            beginBatch();
        }
        if (recordBytesLeft == 0) {
            endBatch(entries);
        }
    }

    private void beginBatch() throws CorruptLogException {
        var sizeBytes = RecordBatch.at(header, 0).sizeBytes();
        if (sizeBytes < BatchFormat.HEADER_BYTES || sizeBytes > end - batchStart) {
            throw corrupt("a batch claims " + sizeBytes + " of " + (end - batchStart) + " bytes");
        }
        recordBytesLeft = sizeBytes - BatchFormat.HEADER_BYTES;
        crc.reset();
        crc.update(header.array(), BatchFormat.ATTRIBUTES_AT, BatchFormat.HEADER_BYTES - BatchFormat.ATTRIBUTES_AT);
    }

    private void endBatch(IndexScrub entries) throws CorruptLogException {
        var batch = RecordBatch.at(header, 0);
        if (batch.magic() != BatchFormat.MAGIC) {
            throw corrupt("a batch has the format (magic) " + batch.magic());
        }
        if (batch.crc() != crc.getValue()) {
            throw corrupt("a batch's CRC is wrong");
        }
        try {
            order.take(batch, Long.MAX_VALUE); // An overlap with the next batch is detected at that batch.
        } catch (MalformedBatchException e) {
            throw corrupt(String.valueOf(e.getMessage()));
        }
        validateEpoch(batch);
        entries.take(batch, batchStart);
        batchStart = position;
        header.clear();
    }

    private void validateEpoch(RecordBatch batch) throws CorruptLogException {
        if (batch.leaderEpoch() == epoch && batch.baseOffset() < epochEnd) {
            return;
        }
        var problem = view.epochs().problemOf(batch);
        if (problem.isPresent()) {
            throw corrupt(problem.get());
        }
        epoch = batch.leaderEpoch();
        epochEnd = view.epochs()
                .epochAt(new Offset(batch.baseOffset()))
                .map(known -> view.endOfEpoch(known).endOffset().value())
                .orElse(0L);
    }

    private CorruptLogException corrupt(String problem) {
        return new CorruptLogException(segment.file(), batchStart, problem);
    }

    /// Marks wrong indexes for a rebuild. Only after all batches have proved sound.
    Optional<ScrubFinding> rejectWrongIndexes() throws IOException {
        var entries = indexes;
        return entries == null
                ? Optional.empty()
                : entries.rejectIfWrong().map(problem -> finding(ScrubFinding.Kind.INDEX, problem));
    }

    ScrubFinding finding(ScrubFinding.Kind kind, String problem) {
        var base = segment.baseOffset();
        return new ScrubFinding(kind, OffsetRange.of(base, Math.max(endOffset(), base + 1)), problem);
    }
}
