package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Writes a range of the archive into a segment under temporary names, and fills its gaps with empty batches.
final class DownloadedSegment implements AutoCloseable {
    private static final int READ_BYTES = 1 << 20;

    private final LogContext context;
    private final long end;
    private final LostMarkers known;
    private final LostMarkers found = new LostMarkers();
    private @Nullable CleanedSegment written;
    private EpochHistory epochs = EpochHistory.EMPTY;
    private long base;
    private long position;

    /// @param known the lost markers known from an earlier download of the same range
    DownloadedSegment(LogContext context, OffsetRange range, LostMarkers known) {
        this.context = context;
        this.base = range.from().value();
        this.position = base;
        this.end = range.to().value();
        this.known = known;
    }

    /// Returns the base offset, which precedes the range if the range starts within a batch.
    long base() {
        return base;
    }

    boolean isComplete() {
        return position == end;
    }

    LostMarkers lostMarkers() {
        return found;
    }

    CleanedSegment written() {
        return Objects.requireNonNull(written);
    }

    /// Copies some more batches. After a miss of the cache it can be called again.
    void advance(BackfillSource archive) throws IOException, MalformedBatchException {
        var read = archive.read(new Offset(position), READ_BYTES, new Offset(end));
        var aborted = read.aborted().stream().collect(Collectors.groupingBy(AbortedTransaction::producerId));
        try (var slice = read.slice()) {
            var bytes = ByteBuffer.allocate(slice.length());
            slice.copyTo(bytes);
            for (bytes.flip(); bytes.hasRemaining(); ) {
                var batch = RecordBatch.parse(bytes);
                fillTo(batch.baseOffset(), archive);
                copy(batch, aborted.getOrDefault(batch.producerId(), List.of()));
                bytes.position(bytes.position() + batch.sizeBytes());
            }
            fillTo(Math.min(end, slice.nextOffset().value()), archive);
        }
    }

    private void copy(RecordBatch batch, List<AbortedTransaction> ofProducer)
            throws IOException, MalformedBatchException {
        if (batch.nextOffset() > end || (written != null && batch.baseOffset() < position)) {
            // An empty batch may overlap the bounds, because replicas split empty offset ranges differently.
            if (batch.recordCount() > 0) {
                throw new IOException("the archived batch at offset " + batch.baseOffset() + " does not fit the log");
            }
            return;
        }
        if (!batch.crcIsValid()) {
            throw new IOException("the cached batch at offset " + batch.baseOffset() + " is damaged");
        }
        var abort = LostMarkers.abortOf(batch, ofProducer);
        var bytes = known.resolved(batch, abort.isPresent());
        found.take(RecordBatch.of(bytes), abort);
        add(bytes);
        if (batch.isControl()) {
            written()
                    .add(abort.filter(one -> one.lastOffset() == batch.lastOffset()).stream()
                            .toList());
        }
    }

    private void fillTo(long offset, BackfillSource archive) throws IOException {
        while (position < offset) {
            var epoch = archive.epochOf(new Offset(position), new Offset(offset));
            var epochEnd = epoch.endOffset().value();
            add(EmptyBatch.of(position, epochEnd > position ? Math.min(offset, epochEnd) : offset, epoch.epoch()));
        }
    }

    private void add(ByteBuffer bytes) throws IOException {
        var batch = RecordBatch.of(bytes);
        epochs = continued(epochs, new LeaderEpoch(batch.leaderEpoch()), new Offset(batch.baseOffset()));
        if (written == null) {
            base = batch.baseOffset();
            CleanedSegment.discard(context, base);
            written = new CleanedSegment(context, base, context.config().rollBytes(0));
        }
        position = batch.nextOffset();
        written.add(bytes);
    }

    /// Returns the epochs of this segment, followed by those of the log after it.
    EpochHistory epochsWith(EpochHistory later) throws IOException {
        var all = epochs;
        for (var entry : later.from(new Offset(end)).entries()) {
            all = continued(all, entry.epoch(), entry.start());
        }
        return all;
    }

    private static EpochHistory continued(EpochHistory history, LeaderEpoch epoch, Offset start) throws IOException {
        if (history.latest().filter(last -> last.isAfter(epoch)).isPresent()) {
            throw new IOException("the archive's leader epochs contradict those at offset " + start);
        }
        return history.begin(epoch, start);
    }

    /// Closes the files without deleting them.
    @Override
    public void close() {
        if (written != null) {
            written.close();
        }
    }
}
