package io.weirlog.server.grpc.consume;

import io.weirlog.server.network.SlicePayload;
import io.weirlog.server.partition.AbortedBatches;
import io.weirlog.server.partition.PartitionReadResult;
import io.weirlog.v1.Batch;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.EndOfPartition;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Payload;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/// Sends records to a Consume stream's client, in the requested form and within its credits. Runs on the stream's
/// sequential executor.
final class BatchSender {
    /// A network thread may have to copy a message, and its other clients wait meanwhile.
    private static final int QUICK_BYTES_MAX = 4 << 20;

    private final PartitionReader reader;
    private final Form form;
    private final ConsumeResponses responses;
    private final Credits credits;
    private final MessageSizer sizer = new MessageSizer(System.nanoTime());

    /// The format in which the client wants its records.
    ///
    /// @param seeksOnDamage whether the client reports damage by a seek; earlier reads need no validation
    /// @param skipsAborted whether the client skips encoded batches of aborted transactions itself
    record Form(
            boolean encoded,
            boolean columns,
            boolean gzip,
            int batchBytesMax,
            boolean seeksOnDamage,
            boolean skipsAborted) {}

    BatchSender(PartitionReader reader, Form form, ConsumeResponses responses) {
        this.reader = reader;
        this.form = form;
        this.responses = responses;
        // Encoded batches are never split.
        this.credits = new Credits(!form.encoded());
    }

    Credits credits() {
        return credits;
    }

    boolean hasCredit() {
        return credits.open();
    }

    /// Returns the remaining byte credit, or 0 if either credit is used up.
    int creditBytes() {
        return credits.open() ? credits.bytesMax() : 0;
    }

    /// Returns the size limit of the next message.
    int batchBytesMax() {
        int wanted = form.encoded() ? Math.min(form.batchBytesMax(), sizer.bytesMax()) : form.batchBytesMax();
        return Math.min(Math.min(wanted, credits.bytesMax()), responses.bytesMax());
    }

    /// Returns whether the form needs so little work that a network thread may send the batches.
    boolean isQuick() {
        return form.encoded() && !form.gzip() && form.batchBytesMax() <= QUICK_BYTES_MAX;
    }

    boolean mustValidate(Cursor cursor) {
        return !cursor.validated && (cursor.sought || !form.seeksOnDamage());
    }

    /// Sends the result of a local read and closes its slice.
    ///
    /// @return the problem that prevented sending, if any
    Optional<Problem> send(Cursor cursor, PartitionReadResult.Data found) {
        var slice = found.slice();
        var highWatermark = found.toldWatermark().value();
        var aborted = AbortedBatches.ofLog(found.aborted());
        var end = slice.nextOffset().value();
        if (form.encoded()) {
            if (mustValidate(cursor)) {
                var problem = reader.validate(cursor.id, slice, cursor.position);
                if (problem.isPresent()) {
                    slice.close();
                    return problem;
                }
                cursor.validated = true;
            }
            Payload payload = new SlicePayload(slice);
            if (mustRemove(aborted)) {
                try (slice) {
                    var copy = ByteBuffer.allocate(slice.length());
                    var problem = reader.copy(cursor.id, slice, copy);
                    if (problem.isPresent()) {
                        return problem;
                    }
                    payload = aborted.removeFrom(copy, cursor.position, end);
                }
            }
            var bytes = payload.length();
            var count = offsets(cursor, end);
            var batch = encoded(cursor, end, count, highWatermark, aborted);
            responses.send(
                    Framed.of(ConsumeResponse.newBuilder().setBatch(batch).build(), payload));
            // Remember the last epoch, so that the next read detects truncation (KIP-320).
            sent(
                    cursor,
                    end,
                    count,
                    bytes,
                    reader.epochBefore(cursor.id, end),
                    () -> reader.firstInLastEpoch(cursor.id, cursor.position, end));
            return Optional.empty();
        }
        try (slice;
                var sink = sink(slice.length())) {
            var decoded = reader.decode(cursor.id, slice, aborted, cursor.position, room(slice.length()), sink);
            return send(cursor, decoded, sink, highWatermark);
        }
    }

    /// Sends all or part of the batches from another broker. The cursor's position shows how much was sent. The caller
    /// keeps ownership of the batches.
    ///
    /// @return the problem that prevented sending, if any
    Optional<Problem> send(Cursor cursor, RemoteReading.Arrival.Batches arrived) {
        var batches = arrived.batches();
        var end = arrived.nextOffset();
        if (form.encoded()) {
            var count = offsets(cursor, end);
            var batch = encoded(cursor, end, count, arrived.highWatermark(), arrived.aborted());
            var payload = mustRemove(arrived.aborted())
                    ? arrived.aborted().removeFromCopy(batches, cursor.position, end)
                    : batches.share();
            var bytes = payload.length();
            responses.send(
                    Framed.of(ConsumeResponse.newBuilder().setBatch(batch).build(), payload));
            var last = RemoteReading.lastEpoch(batches);
            sent(cursor, end, count, bytes, last.epoch(), () -> Math.max(cursor.position, last.baseOffset()));
            return Optional.empty();
        }
        try (var sink = sink(batches.length())) {
            var source = new BatchDecoder.Source(cursor.id, batches.buffer(), arrived.aborted(), cursor.position, end);
            return send(cursor, reader.decode(source, room(batches.length()), sink), sink, arrived.highWatermark());
        }
    }

    private Optional<Problem> send(
            Cursor cursor, PartitionReader.Decoded decoded, RecordSink sink, long highWatermark) {
        return switch (decoded) {
            case PartitionReader.Decoded.Failed(var problem) -> Optional.of(problem);
            case PartitionReader.Decoded.Records(BatchDecoder.Progress(int records, long next, var stamped)) -> {
                // The log's history comes first, because no checksum covers the epoch in a batch.
                var known = cursor.remote == null ? reader.epochBefore(cursor.id, next) : OptionalInt.empty();
                var epoch = known.isPresent() ? known : stamped;
                var batch = batch(cursor, next, records, highWatermark);
                epoch.ifPresent(batch::setLeaderEpoch);
                var payload = sink.writeTo(batch);
                responses.send(
                        Framed.of(ConsumeResponse.newBuilder().setBatch(batch).build(), payload));
                sent(cursor, next, records, batch.getCreditBytes(), epoch, () -> cursor.position);
                yield Optional.empty();
            }
        };
    }

    private RecordSink sink(int storedBytes) {
        return form.columns() ? new ColumnWriter(storedBytes) : new RecordMessages();
    }

    /// Returns the limits of the next message. A large first batch is sent whole, unless decompression makes it larger
    /// still: cutting it at the last bytes of the credit would split the credit into ever smaller parts.
    private BatchDecoder.Room room(int storedBytes) {
        return new BatchDecoder.Room(credits.recordsMax(), Math.max(batchBytesMax(), storedBytes), true);
    }

    private int offsets(Cursor cursor, long next) {
        return (int) Math.min(next - cursor.position - reader.skipped(cursor, next), Integer.MAX_VALUE);
    }

    private boolean mustRemove(AbortedBatches aborted) {
        return !aborted.isEmpty() && !form.skipsAborted();
    }

    private Batch.Builder encoded(Cursor cursor, long next, int count, long highWatermark, AbortedBatches aborted) {
        var batch = batch(cursor, next, count, highWatermark);
        return aborted.isEmpty() || mustRemove(aborted)
                ? batch
                : batch.addAllAbortedTransactions(aborted.transactions());
    }

    private Batch.Builder batch(Cursor cursor, long next, int count, long highWatermark) {
        cursor.highWatermark = highWatermark;
        return Batch.newBuilder()
                .setAssignment(cursor.assignment)
                .setBaseOffset(cursor.position)
                .setNextOffset(next)
                .setHighWatermark(highWatermark)
                .setGapOffsets(reader.skipped(cursor, highWatermark))
                .setRecordCount(count)
                .setSeekId(cursor.seekId);
    }

    /// @param epochStart finds the message's first offset in `lastEpoch`
    private void sent(
            Cursor cursor, long next, int records, int bytes, OptionalInt lastEpoch, LongSupplier epochStart) {
        if (cursor.epochReadFrom.isEmpty() || !lastEpoch.equals(cursor.lastEpoch)) {
            long first = lastEpoch.isPresent() ? epochStart.getAsLong() : next;
            cursor.epochReadFrom = first < next ? OptionalLong.of(first) : OptionalLong.empty();
        }
        cursor.position = next;
        cursor.lastEpoch = lastEpoch;
        cursor.endAnnounced = false;
        credits.take(records, bytes);
        sizer.sent(bytes, System.nanoTime());
    }

    /// Notifies the client once that it has reached the end of the partition. Does so again if an unclean election
    /// lowers the watermark, because the client may be waiting for the records of a transaction that is lost.
    void announceEnd(Cursor cursor, long highWatermark) {
        if (!cursor.endAnnounced || highWatermark < cursor.highWatermark) {
            cursor.highWatermark = highWatermark;
            cursor.endAnnounced = true;
            responses.send(ConsumeResponse.newBuilder()
                    .setEndOfPartition(EndOfPartition.newBuilder()
                            .setAssignment(cursor.assignment)
                            .setNextOffset(cursor.position)
                            .setHighWatermark(highWatermark)
                            .setSeekId(cursor.seekId))
                    .build());
        }
    }
}
