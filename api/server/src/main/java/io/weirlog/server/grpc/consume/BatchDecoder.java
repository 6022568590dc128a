package io.weirlog.server.grpc.consume;

import io.weirlog.record.CheckedBatches;
import io.weirlog.record.Compression;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import io.weirlog.record.UnpackedBatch;
import io.weirlog.server.partition.AbortedBatches;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;

/// Decodes the records of one response. Skips control batches and aborted batches, and stops before a damaged batch.
final class BatchDecoder {
    private final Source source;
    private final Room room;
    private final RecordSink sink;
    private int records;
    private long bytes;
    private long nextOffset;
    private OptionalInt epoch = OptionalInt.empty();

    /// @param batches whole batches between position and limit
    /// @param endOffset where the next read begins
    record Source(ByteBuffer batches, AbortedBatches aborted, long firstOffset, long endOffset) {}

    /// Limits what one response takes from the batches.
    ///
    /// @param bytes the uncompressed size of the records; the first record may exceed it
    /// @param oneEpoch whether the response ends where the leader epoch changes
    record Room(int records, long bytes, boolean oneEpoch) {}

    /// @param lastEpoch the leader epoch of the last batch before `nextOffset`
    record Progress(int records, long nextOffset, OptionalInt lastEpoch) {}

    /// @param bytesMax the limit for the decompressed size of a batch
    /// @param keeps whether a batch that the response leaves unfinished is added to `partlyRead`
    record Unpacking(int bytesMax, PartlyReadBatches partlyRead, boolean keeps) {}

    private BatchDecoder(Source source, Room room, RecordSink sink) {
        this.source = source;
        this.room = room;
        this.sink = sink;
        this.nextOffset = source.firstOffset();
    }

    /// @throws MalformedBatchException if no record comes before the damage
    static Progress decode(Source source, Room room, RecordSink sink, Unpacking unpacking)
            throws MalformedBatchException {
        var decoder = new BatchDecoder(source, room, sink);
        // After the last batch, the trailing offsets without records are skipped too.
        long next = decoder.takeBatches(unpacking) ? source.endOffset() : decoder.nextOffset;
        return new Progress(decoder.records, next, decoder.epoch);
    }

    /// Returns whether all batches were taken.
    private boolean takeBatches(Unpacking unpacking) throws MalformedBatchException {
        var checked = new CheckedBatches(source.batches(), source.firstOffset(), source.endOffset());
        while (checked.hasNext()) {
            RecordBatch batch;
            try {
                batch = checked.next();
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
            if (isVisible && !takeBatch(batch, written, unpacking)) {
                return false;
            }
            nextOffset = batch.lastOffset() + 1;
            epoch = written;
        }
        return true;
    }

    /// Returns whether all records had room.
    private boolean takeBatch(RecordBatch batch, OptionalInt written, Unpacking unpacking)
            throws MalformedBatchException {
        boolean isCompressed = batch.compressionId() != Compression.NONE.id();
        var kept = isCompressed ? unpacking.partlyRead().find(batch) : Optional.<RecordReader>empty();
        if (kept.isPresent()) {
            boolean isFinished = takeRecords(kept.get(), written);
            if (isFinished) {
                unpacking.partlyRead().forget(batch);
            }
            return isFinished;
        }
        try (var unpacked = UnpackedBatch.open(batch, unpacking.bytesMax())) {
            boolean isFinished = takeRecords(unpacked.records(), written);
            if (!isFinished && isCompressed && unpacking.keeps()) {
                unpacking.partlyRead().keep(batch, unpacked.records().unpacked());
            }
            return isFinished;
        }
    }

    /// Returns whether all records had room.
    private boolean takeRecords(RecordReader reader, OptionalInt written) throws MalformedBatchException {
        // An oversized first batch is returned whole, unless decompression makes it larger still. Most clients limit
        // the message size.
        long bytesMax = Math.max(room.bytes(), source.batches().remaining());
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
