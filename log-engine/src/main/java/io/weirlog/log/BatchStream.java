package io.weirlog.log;

import io.weirlog.record.BatchFormat;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.OffsetOrder;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// Iterates over the batches of segments, with large reads into one buffer. It validates every batch, so that rewriting
/// a damaged one cannot give it a valid checksum.
final class BatchStream {
    /// Small enough to stay in the CPU cache while the batches are validated, filtered and copied.
    private static final int READ_BYTES = 256 << 10;

    private final LogView view;
    /// A direct buffer, because the JDK reads into a heap buffer through an extra copy.
    private ByteBuffer buffer;
    private SegmentFile file;
    private Path path;
    /// The file position of the buffer's first byte.
    private int bufferAt;
    private int at;
    private int next;
    private int end;
    private long endOffset;
    private OffsetOrder order;

    /// The stream has no batches until [#start] is called.
    BatchStream(LogView view) throws IOException {
        this.view = view;
        this.buffer = ByteBuffer.allocateDirect((int) Math.min(READ_BYTES, view.sizeBytes()));
        this.file = view.segment(0).reader();
        this.path = view.segment(0).file();
        this.order = new OffsetOrder(0, 0);
    }

    /// Goes on with another segment of the view, which the caller has retained.
    void start(int segmentIndex) throws IOException {
        var segment = view.segment(segmentIndex);
        file = segment.reader();
        path = segment.file();
        bufferAt = 0;
        next = 0;
        end = view.endPosition(segmentIndex);
        endOffset = view.endOffset(segmentIndex);
        order = new OffsetOrder(segment.baseOffset(), endOffset);
        buffer.limit(0);
    }

    /// Moves to the next batch; false at the segment's end.
    ///
    /// @throws CorruptLogException if there is no good batch
    boolean next() throws IOException {
        if (next == end) {
            if (order.nextOffset() != endOffset) {
                // After a merge with the next segment, the lost batches would look like a compaction gap.
                throw new CorruptLogException(path, end, "the segment ends before offset " + order.nextOffset());
            }
            return false;
        }
        at = next;
        need(BatchFormat.HEADER_BYTES);
        var sizeBytes = batch().sizeBytes();
        if (sizeBytes < BatchFormat.HEADER_BYTES) {
            throw new CorruptLogException(path, at, "a batch claims " + sizeBytes + " bytes");
        }
        if (sizeBytes > buffer.capacity() && sizeBytes <= end - at) {
            validateCrc(sizeBytes); // A damaged length must not cause a huge allocation.
        }
        need(sizeBytes);
        var batch = batch();
        if (batch.magic() != BatchFormat.MAGIC || !batch.crcIsValid()) {
            throw new CorruptLogException(path, at, "a batch's CRC is wrong");
        }
        next = at + sizeBytes;
        validatePlace();
        return true;
    }

    private void validateCrc(int sizeBytes) throws IOException {
        if (file.crcOfBatch(at, at + sizeBytes) != batch().crc()) {
            throw corrupt("a batch's CRC is wrong");
        }
    }

    private void validatePlace() throws IOException {
        var successorOffset = Long.MAX_VALUE;
        if (order.followsGap(batch()) && end - next >= Long.BYTES) {
            need(next - at + Long.BYTES);
            successorOffset = buffer.getLong(next - bufferAt);
        }
        try {
            order.take(batch(), successorOffset);
        } catch (MalformedBatchException e) {
            throw corrupt(String.valueOf(e.getMessage()));
        }
        var wrongEpoch = view.epochs().problemOf(batch());
        if (wrongEpoch.isPresent()) {
            throw corrupt(wrongEpoch.get());
        }
    }

    /// The current batch; valid until the next step.
    RecordBatch batch() {
        return RecordBatch.at(buffer, at - bufferAt);
    }

    CorruptLogException corrupt(String problem) {
        return new CorruptLogException(path, at, problem);
    }

    /// Ensures that the buffer holds `bytes` bytes from the current position.
    private void need(int bytes) throws IOException {
        if (bytes > end - at) {
            throw new CorruptLogException(path, at, "a batch has " + bytes + " bytes, " + (end - at) + " are left");
        }
        if (at - bufferAt + bytes <= buffer.limit()) {
            return;
        }
        var kept = bufferAt + buffer.limit() - at;
        if (bytes > buffer.capacity()) {
            var larger = ByteBuffer.allocateDirect(Math.max(bytes, (int) Math.min(2L * buffer.capacity(), 1 << 30)));
            larger.put(0, buffer, at - bufferAt, kept);
            buffer = larger;
        } else {
            buffer.put(0, buffer, at - bufferAt, kept);
        }
        buffer.clear().position(kept).limit(Math.min(buffer.capacity(), end - at));
        file.read((long) at + kept, buffer);
        buffer.flip();
        bufferAt = at;
    }
}
