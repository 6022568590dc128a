package io.weirlog.log.cache;

import io.weirlog.common.Offset;
import io.weirlog.log.LeasedUnpacking;
import io.weirlog.log.TimestampAndOffset;
import io.weirlog.log.archive.BatchSplitter;
import io.weirlog.log.archive.Manifest;
import io.weirlog.log.archive.ObjectFooter.Block;
import io.weirlog.log.archive.ObjectReader;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Searches an archive by time, and blocks on the store. Pages, objects and blocks state their latest time, so a search
/// reads one of each. Those that hold the start may add one more, because their time may be that of a deleted record.
final class TimeSearch {
    private final Manifest root;
    private final Manifest.Source pages;
    private final Opener objects;
    private final Offset start;
    private final LeasedUnpacking unpacking;

    @FunctionalInterface
    interface Opener {
        ObjectReader at(Offset offset) throws IOException;
    }

    TimeSearch(Manifest root, Manifest.Source pages, Opener objects, Offset start, LeasedUnpacking unpacking) {
        this.root = root;
        this.pages = pages;
        this.objects = objects;
        this.start = start;
        this.unpacking = unpacking;
    }

    Optional<TimestampAndOffset> first(long millisMin) throws IOException {
        var from = start;
        for (var next = root.find(from, millisMin, pages); next.isPresent(); next = root.find(from, millisMin, pages)) {
            var object = objects.at(
                    from.isAfter(next.get().start()) ? from : next.get().start());
            for (var block : object.footer().blocks()) {
                if (block.end().isAfter(start) && block.latestTimestampMillis() >= millisMin) {
                    var found = scan(object, block, millisMin, false);
                    if (found.isPresent()) {
                        return found;
                    }
                }
            }
            from = object.footer().end();
        }
        return Optional.empty();
    }

    Optional<TimestampAndOffset> latest() throws IOException {
        long millis = latestIn(root);
        return millis < 0 ? Optional.empty() : first(millis);
    }

    private long latestIn(Manifest manifest) throws IOException {
        long latest = BatchFormat.NO_TIMESTAMP;
        for (var entry : manifest.entries().reversed()) {
            var object = entry.object();
            if (object.end().isAfter(start) && object.latestTimestampMillis() > latest) {
                latest = object.start().isAfter(start)
                        ? object.latestTimestampMillis()
                        : Math.max(latest, latestIn(objects.at(start)));
            }
        }
        for (var page : manifest.pages().reversed()) {
            if (page.end().isAfter(start) && page.latestTimestampMillis() > latest) {
                latest = page.start().isAfter(start)
                        ? page.latestTimestampMillis()
                        : Math.max(latest, latestIn(pages.read(page.key())));
            }
        }
        return latest;
    }

    private long latestIn(ObjectReader object) throws IOException {
        long latest = BatchFormat.NO_TIMESTAMP;
        for (var block : object.footer().blocks().reversed()) {
            if (block.end().isAfter(start) && block.latestTimestampMillis() > latest) {
                latest = block.start().isAfter(start)
                        ? block.latestTimestampMillis()
                        : scan(object, block, latest, true)
                                .map(TimestampAndOffset::timestampMillis)
                                .orElse(latest);
            }
        }
        return latest;
    }

    private Optional<TimestampAndOffset> scan(ObjectReader object, Block block, long millisMin, boolean wantsLatest)
            throws IOException {
        var scan = new Scan(block.sizeBytes(), millisMin, wantsLatest);
        object.copy(block, piece -> {
            try {
                scan.accept(piece);
            } catch (UncheckedIOException noRoom) {
                // A store would report an unchecked exception as its own failure.
                throw noRoom.getCause();
            }
        });
        return Optional.ofNullable(scan.found);
    }

    /// Keeps a batch in memory only if its header promises a better record.
    private final class Scan extends BatchSplitter {
        private final long millisMin;
        private final boolean wantsLatest;
        private @Nullable ByteBuffer batch;
        private @Nullable TimestampAndOffset found;

        Scan(int blockBytes, long millisMin, boolean wantsLatest) {
            super(blockBytes);
            this.millisMin = millisMin;
            this.wantsLatest = wantsLatest;
        }

        private boolean isBetter(long offset, long millis) {
            return offset >= start.value()
                    && (found == null ? millis >= millisMin : wantsLatest && millis > found.timestampMillis());
        }

        @Override
        protected void begin(RecordBatch header) {
            batch = isBetter(header.lastOffset(), header.maxTimestamp())
                    ? ByteBuffer.allocate(header.sizeBytes())
                    : null;
        }

        @Override
        protected void piece(ByteBuffer bytes, boolean isHeader) {
            if (batch != null) {
                batch.put(bytes);
            }
        }

        @Override
        protected void end(RecordBatch header, int position) throws MalformedBatchException {
            if (batch == null) {
                return;
            }
            var whole = RecordBatch.of(batch.flip());
            if (!whole.crcIsValid()) {
                throw new MalformedBatchException("the checksum of " + whole + " is wrong");
            }
            try {
                found = unpacking
                        .read(whole, bytesMax -> best(RecordReader.open(whole, bytesMax)))
                        .orElse(null);
            } catch (IOException noRoom) {
                throw new UncheckedIOException(noRoom);
            }
        }

        private Optional<TimestampAndOffset> best(RecordReader records) throws MalformedBatchException {
            while (records.next()) {
                if (isBetter(records.offset(), records.timestampMillis())) {
                    found = new TimestampAndOffset(records.timestampMillis(), new Offset(records.offset()));
                }
            }
            return Optional.ofNullable(found);
        }
    }
}
