package io.weirlog.log;

import io.weirlog.common.Crc;
import io.weirlog.log.storage.Storage;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// All that a scan learns from one range of a segment, so that recovery can skip that range. The points of a segment
/// follow each other in one file ([RecoveryPoints]).
///
/// ```
/// CRC32C of the body u32 | length of the body i32 | body:
///   version i16 = 1 | base offset of the segment i64 | start position i32 | end position i32 | end offset i64
///   | position of the last batch i32 | CRC32C of its header u32 | largest timestamp so far i64 | its offset i64
///   | five times a length i32 and bytes, in the layouts of their own files:
///     the range's entries of the offset, time and transaction index; the snapshot at its end; the earlier batches
/// ```
///
/// @param producers encoded, because only those of the last point are needed
record RecoveryPoint(Range range, IndexEntries index, List<AbortedTransaction> aborted, Producers producers) {
    private static final short VERSION = 1;
    private static final int BODY_AT = 8;
    private static final int FIXED_BYTES = BODY_AT + 50;

    /// @param lastHeaderCrc identifies the last batch by its offset, its epoch and its own checksum
    record Range(
            long baseOffset, int startPosition, int endPosition, long endOffset, int lastPosition, int lastHeaderCrc) {
        /// Whether the segment still has the last batch in its place. Equal batches of one epoch have equal prefixes.
        /// The whole batch is validated, because a later write to its last sector may have torn it.
        boolean isOf(Storage.ReadableFile segment, EpochHistory epochs) throws IOException {
            if (lastPosition < 0 || segment.sizeBytes() < endPosition) {
                return false;
            }
            var header = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
            segment.read(lastPosition, header);
            if (Crc.of(header.flip().duplicate()) != lastHeaderCrc
                    || RecordBatch.at(header, 0).sizeBytes() != endPosition - lastPosition) {
                return false;
            }
            var bytes = ByteBuffer.allocate(endPosition - lastPosition);
            segment.read(lastPosition, bytes);
            var batch = RecordBatch.at(bytes.flip(), 0);
            return batch.crcIsValid() && epochs.problemOf(batch).isEmpty();
        }
    }

    record Producers(ByteBuffer snapshot, ByteBuffer earlier) {
        static Producers of(List<ProducerTable.Entry> entries) {
            return new Producers(
                    ProducerSnapshot.encode(entries),
                    EarlierBatches.encode(entries).orElse(ByteBuffer.allocate(0)));
        }

        int sizeBytes() {
            return snapshot.remaining() + earlier.remaining();
        }

        Optional<List<ProducerTable.Entry>> decode() {
            return ProducerSnapshot.decode(snapshot)
                    .flatMap(entries ->
                            earlier.hasRemaining() ? EarlierBatches.addTo(entries, earlier) : Optional.of(entries));
        }
    }

    ByteBuffer encode() {
        var transactions = ByteBuffer.allocate(aborted.size() * TransactionIndex.ENTRY_BYTES);
        aborted.forEach(entry -> TransactionIndex.put(transactions, entry));
        var sections =
                List.of(index.offsets(), index.times(), transactions.flip(), producers.snapshot(), producers.earlier());
        var out = ByteBuffer.allocate(FIXED_BYTES
                + sections.stream()
                        .mapToInt(section -> Integer.BYTES + section.remaining())
                        .sum());
        var bodyBytes = out.capacity() - BODY_AT;
        out.putInt(0).putInt(bodyBytes).putShort(VERSION).putLong(range.baseOffset());
        out.putInt(range.startPosition()).putInt(range.endPosition()).putLong(range.endOffset());
        out.putInt(range.lastPosition()).putInt(range.lastHeaderCrc());
        out.putLong(index.largestMillis()).putLong(index.largestOffset());
        sections.forEach(section -> out.putInt(section.remaining()).put(section.duplicate()));
        return out.putInt(0, Crc.of(out.slice(BODY_AT, bodyBytes))).flip();
    }

    /// Consumes the next point. Returns empty at the end, and if the point is torn, damaged or of another version.
    static Optional<RecoveryPoint> decode(ByteBuffer file) {
        try {
            var crc = file.getInt();
            var in = section(file);
            if (crc != Crc.of(in.duplicate()) || in.getShort() != VERSION) {
                return Optional.empty();
            }
            var range = new Range(in.getLong(), in.getInt(), in.getInt(), in.getLong(), in.getInt(), in.getInt());
            var index = new IndexEntries(in.getLong(), in.getLong(), section(in), section(in));
            return TransactionIndex.decode(section(in), range.baseOffset(), range.endOffset())
                    .map(aborted -> new RecoveryPoint(range, index, aborted, new Producers(section(in), section(in))));
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    private static ByteBuffer section(ByteBuffer in) {
        var length = in.getInt();
        var section = in.slice(in.position(), length);
        in.position(in.position() + length);
        return section;
    }
}
