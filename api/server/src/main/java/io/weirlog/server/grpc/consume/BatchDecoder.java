package io.weirlog.server.grpc.consume;

import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogSlice;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import io.weirlog.record.UnpackedBatch;
import io.weirlog.server.partition.AbortedBatches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;

/// Decodes the records of one response. Skips control batches and aborted batches, and stops before a damaged batch.
///
/// It loads only the batches that the response reaches, and of a batch in [PartlyReadBatches] only the header.
final class BatchDecoder {
    /// Each further load is larger, so that a response with many small batches needs few system calls.
    private static final int LOAD_GROWTH = 4;

    private final Source source;
    private final Room room;
    private final RecordSink sink;
    private final Unpacking unpacking;
    private long loadBytes;
    private int loadedEnd;
    private int records;
    private long bytes;
    private long nextOffset;
    private OptionalInt epoch = OptionalInt.empty();

    /// @param batches whole batches between position and limit, or the room for those of `stored`
    /// @param stored the slice to load `batches` from; empty if they are loaded
    /// @param endOffset where the next read begins
    record Source(
            TopicPartition partition,
            ByteBuffer batches,
            Optional<LogSlice> stored,
            AbortedBatches aborted,
            long firstOffset,
            long endOffset) {
        Source(TopicPartition partition, ByteBuffer batches, AbortedBatches aborted, long firstOffset, long endOffset) {
            this(partition, batches, Optional.empty(), aborted, firstOffset, endOffset);
        }

        /// @throws UncheckedIOException if the log cannot be read
        void load(int from, int to) {
            try {
                if (stored.isPresent()) {
                    stored.get().copyTo(from, batches.slice(from, to - from));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /// Limits what one response takes from the batches.
    ///
    /// @param bytes the uncompressed size of the records; the first record may exceed it
    /// @param oneEpoch whether the response ends where the leader epoch changes
    record Room(int records, long bytes, boolean oneEpoch) {}

    /// @param lastEpoch the leader epoch of the last batch before `nextOffset`
    record Progress(int records, long nextOffset, OptionalInt lastEpoch) {}

    /// @param bytesMax the limit for the decompressed size of a batch
    record Unpacking(int bytesMax, PartlyReadBatches partlyRead) {}

    private BatchDecoder(Source source, Room room, RecordSink sink, Unpacking unpacking) {
        this.source = source;
        this.room = room;
        this.sink = sink;
        this.unpacking = unpacking;
        this.loadBytes = isSmall() ? source.batches().remaining() : 0;
        this.nextOffset = source.firstOffset();
    }

    /// @throws MalformedBatchException if no record comes before the damage
    static Progress decode(Source source, Room room, RecordSink sink, Unpacking unpacking)
            throws MalformedBatchException {
        var decoder = new BatchDecoder(source, room, sink, unpacking);
        // After the last batch, the trailing offsets without records are skipped too.
        long next = decoder.takeBatches() ? source.endOffset() : decoder.nextOffset;
        return new Progress(decoder.records, next, decoder.epoch);
    }

    /// Returns whether all batches were taken.
    private boolean takeBatches() throws MalformedBatchException {
        var checked = new CheckedBatches(source.batches(), source.firstOffset(), source.endOffset());
        for (int at = source.batches().position(); checked.hasNext(); ) {
            RecordBatch batch;
            Optional<RecordReader> kept;
            try {
                load(at, at);
                var header = checked.peek();
                int end = at + header.sizeBytes();
                kept = unpacking.partlyRead().find(source.partition(), header, nextOffset);
                loadBytes = kept.isPresent() ? 0 : Math.max(loadBytes, PartlyReadBatches.BYTES_MIN);
                load(kept.isPresent() ? end : at, end);
                batch = kept.isPresent() ? checked.nextKnown() : checked.next();
                at = end;
            } catch (MalformedBatchException e) {
                if (records == 0) {
                    throw e;
                }
                return false; // The next read begins with the damage, and reports it.
            }
            if (batch.lastOffset() < nextOffset) {
                continue;
            }
            var written = batch.leaderEpoch() < 0 ? OptionalInt.empty() : OptionalInt.of(batch.leaderEpoch());
            if (room.oneEpoch() && records > 0 && !written.equals(epoch)) {
                return false;
            }
            boolean isVisible = !batch.isControl() && !source.aborted().has(batch);
            if (isVisible && !takeBatch(batch, kept, written)) {
                return false;
            }
            nextOffset = batch.lastOffset() + 1;
            epoch = written;
        }
        return true;
    }

    private boolean isSmall() {
        return source.batches().remaining() < PartlyReadBatches.BYTES_MIN;
    }

    /// Loads a range and the header after it, which [CheckedBatches] compares.
    private void load(int from, int to) {
        int limit = source.batches().limit();
        long needed = Math.min(limit, (long) to + BatchFormat.HEADER_BYTES);
        if (needed > loadedEnd) {
            int start = Math.max(from, loadedEnd);
            loadedEnd = (int) Math.min(limit, Math.max(needed, start + loadBytes));
            loadBytes *= LOAD_GROWTH;
            source.load(start, loadedEnd);
        }
    }

    /// Returns whether all records had room.
    private boolean takeBatch(RecordBatch batch, Optional<RecordReader> kept, OptionalInt written)
            throws MalformedBatchException {
        if (kept.isPresent()) {
            boolean isFinished = takeRecords(kept.get(), written);
            if (isFinished) {
                unpacking.partlyRead().forget(source.partition(), batch);
            }
            return isFinished;
        }
        try (var unpacked = UnpackedBatch.open(batch, unpacking.bytesMax())) {
            boolean isFinished = takeRecords(unpacked.records(), written);
            if (!isFinished) {
                unpacking.partlyRead().keep(source.partition(), batch, unpacked.records());
            }
            return isFinished;
        }
    }

    /// Returns whether all records had room.
    private boolean takeRecords(RecordReader reader, OptionalInt written) throws MalformedBatchException {
        // A batch that is too small to be kept is not cut for its size, because each part would read it again.
        long bytesMax = Math.max(room.bytes(), isSmall() ? source.batches().remaining() : 0);
        while (reader.next()) {
            if (reader.offset() >= source.firstOffset()) {
                bytes += reader.recordBytes();
                if (records == room.records() || (records > 0 && bytes > bytesMax)) {
                    return false;
                }
                sink.add(reader);
                records++;
                nextOffset = reader.offset() + 1;
                epoch = written;
            }
        }
        return true;
    }
}
