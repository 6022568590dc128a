package io.weirlog.record;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;

/// A copy of one batch's decompressed records, in which a reader can begin near any offset. Immutable.
public final class IndexedRecords {
    private static final int RECORDS_PER_MARK = 32;

    private final ByteBuffer records;
    /// The offset deltas of the marked records: the first one, and one after each `RECORDS_PER_MARK`.
    private final int[] offsetDeltas;
    /// Where the marked records begin.
    private final int[] positions;

    /// Rewinds the reader, and checks all its records.
    public IndexedRecords(RecordReader reader) throws MalformedBatchException {
        var deltas = IntStream.builder();
        var starts = IntStream.builder();
        reader.rewind();
        for (int index = 0; reader.next(); index++) {
            if (index % RECORDS_PER_MARK == 0) {
                deltas.add(reader.offsetDelta());
                starts.add(reader.recordPosition());
            }
        }
        offsetDeltas = deltas.build().toArray();
        positions = starts.build().toArray();
        var lent = reader.unpacked();
        records = ByteBuffer.allocate(lent.limit()).put(0, lent, 0, lent.limit());
    }

    public int heapBytes() {
        return records.capacity() + 2 * Integer.BYTES * positions.length;
    }

    /// Returns a reader that starts at the offset, or a few records before it.
    ///
    /// @param header of the batch that was copied; its records are not read
    public RecordReader near(RecordBatch header, long offset) {
        var reader = new RecordReader(header, records.duplicate());
        int found = Arrays.binarySearch(offsetDeltas, (int) Math.max(0, offset - header.baseOffset()));
        int mark = found >= 0 ? found : -found - 2;
        if (mark > 0) {
            reader.continueAt(mark * RECORDS_PER_MARK, positions[mark]);
        }
        return reader;
    }
}
