package io.weirlog.log;

import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Reads a possibly damaged segment through one buffer. A read error returns false instead of throwing.
final class SegmentWindow {
    static final int BYTES = 256 << 10;

    private final Segment segment;
    private final int end;
    private ByteBuffer buffer;
    private int bufferAt;

    /// @param end where the segment's batches end
    SegmentWindow(Segment segment, int end) {
        this.segment = segment;
        this.end = end;
        this.buffer = ByteBuffer.allocate(Math.min(BYTES, end)).limit(0);
    }

    /// Loads `bytes` bytes at a position into the buffer. Returns false if they cannot be read.
    boolean load(int position, int bytes) throws IOException {
        if (bytes > end - position) {
            return false;
        }
        if (position >= bufferAt && bytes <= buffer.limit() - (position - bufferAt)) {
            return true;
        }
        if (bytes > buffer.capacity()) {
            buffer = ByteBuffer.allocate(bytes);
        }
        // An error further on must not hide the bytes before it.
        return read(position, Math.min(Math.max(bytes, BYTES), end - position)) || read(position, bytes);
    }

    private boolean read(int position, int bytes) throws IOException {
        bufferAt = position;
        try {
            segment.reader().read(position, buffer.clear().limit(bytes));
            buffer.flip();
            return true;
        } catch (UnreadableLogException e) {
            buffer.limit(0);
            return false;
        }
    }

    /// The batch at a position that is loaded; valid until the next load.
    RecordBatch batchAt(int position) {
        return RecordBatch.at(buffer, position - bufferAt);
    }

    /// The loaded bytes from a position on; valid until the next load.
    ByteBuffer slice(int position, int bytes) {
        return buffer.slice(position - bufferAt, bytes);
    }

    /// Adds the bytes between two positions to a checksum; false if they cannot be read.
    boolean addTo(CRC32C crc, int from, int to) throws IOException {
        for (var at = from; at < to; ) {
            var bytes = Math.min(BYTES, to - at);
            if (!load(at, bytes)) {
                return false;
            }
            crc.update(buffer.array(), at - bufferAt, bytes);
            at += bytes;
        }
        return true;
    }
}
