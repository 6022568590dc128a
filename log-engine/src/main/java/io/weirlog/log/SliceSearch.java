package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Finds the bytes of one read in one segment, which the caller has retained.
///
/// It validates the headers at both ends of the slice, because they decide which offsets the reader skips. The headers
/// between them are read only if the slice spans leader epochs. The code that decodes the batches validates them.
final class SliceSearch {
    private final LogView view;
    private final int index;
    private final Segment segment;
    private final int maxBytes;
    private final long upTo;

    /// A place between two batches.
    private record Stop(int position, long nextOffset) {}

    private interface Walk {
        HeaderCursor begin() throws IOException;
    }

    SliceSearch(LogView view, int index, int maxBytes, long upTo) {
        this.view = view;
        this.index = index;
        this.segment = view.segment(index);
        this.maxBytes = maxBytes;
        this.upTo = upTo;
    }

    /// Empty if compaction has left no batch between `from` and `upTo`.
    ///
    /// @param from an offset of this segment
    Optional<LogSlice> from(long from) throws IOException {
        var end = view.endPosition(index);
        var latest = view.latest();
        // Fast path: a caught-up reader needs no index lookup.
        if (from == latest.baseOffset()
                && upTo == view.logEndOffset()
                && end - latest.position() <= maxBytes
                && validateLatest(latest) == end) {
            return Optional.of(slice(latest.position(), from, new Stop(end, upTo)));
        }
        var lookup = SegmentLookup.in(view, index);
        try (var headers = lookup.walkFrom(from)) {
            moveTo(from, lookup, headers);
            var baseOffset = headers.header().baseOffset();
            if (baseOffset >= upTo) {
                return Optional.empty();
            }
            validateEpoch(headers.header(), headers.position());
            var start = headers.position();
            var wanted = (int) Math.min((long) start + maxBytes, end);
            // The size of a completed segment may be that of a shortened file, so only its last batch says where it
            // ends.
            var stop = headers.endPosition() == end && upTo == view.logEndOffset() && index == view.segmentCount() - 1
                    ? new Stop(end, upTo)
                    : lastStop(lookup, headers, wanted);
            return Optional.of(slice(start, baseOffset, stop));
        }
    }

    /// Validates the latest batch's header, which in an idle partition may be old enough to have been damaged.
    ///
    /// @return where the batch ends; the append may have written more batches
    private long validateLatest(LogView.Place latest) throws IOException {
        var bytes = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
        segment.reader().read(latest.position(), bytes);
        var header = RecordBatch.at(bytes, 0);
        if (header.baseOffset() != latest.baseOffset()) {
            throw new CorruptLogException(
                    segment.file(),
                    latest.position(),
                    "a batch begins at offset " + header.baseOffset() + ", expected " + latest.baseOffset());
        }
        validateEpoch(header, latest.position());
        return (long) latest.position() + header.sizeBytes();
    }

    private void validateEpoch(RecordBatch header, int position) throws CorruptLogException {
        var problem = view.epochs().problemOf(header);
        if (problem.isPresent()) {
            throw new CorruptLogException(segment.file(), position, problem.get());
        }
    }

    private LogSlice slice(int start, long baseOffset, Stop stop) throws IOException {
        var file = segment.reader();
        var slice = new LogSlice(segment, file, start, stop.position() - start, baseOffset, stop.nextOffset());
        if (file.hasFailed()) {
            // A transport reads the slice while it sends it, and can answer an error only by ending its connection.
            slice.probe();
        }
        return slice;
    }

    /// Moves to the first batch that ends after the offset. There is one: compaction keeps each segment's last batch.
    private void moveTo(long offset, SegmentLookup lookup, HeaderCursor headers) throws IOException {
        int previous;
        do {
            previous = Math.max(headers.position(), headers.startPosition());
            if (!headers.next()) {
                throw new CorruptLogException(
                        segment.file(), view.endPosition(index), "the segment ends before offset " + offset);
            }
        } while (headers.header().lastOffset() < offset);
        if (headers.header().baseOffset() > offset && previous < headers.position()) {
            // A wrong length or last offset in the batch before looks like a gap of compaction.
            try (var before = lookup.walkAt(previous)) {
                if (before.next()) {
                    before.validateCrc();
                }
            }
        }
    }

    /// Returns the last batch boundary within both `wanted` and `upTo`, but at least the end of the batch at `first`.
    /// The slice also ends before damage, which the next read reports.
    private Stop lastStop(SegmentLookup lookup, HeaderCursor first, int wanted) throws IOException {
        var stop = stopIn(() -> lookup.walkNear(first.endPosition(), wanted, upTo), lookup, first, wanted);
        var lastEpoch = view.epochs().epochAt(new Offset(stop.nextOffset() - 1));
        // Validate every header if the slice spans epochs, because readers check only that epochs never decrease.
        return lastEpoch
                        .filter(epoch -> epoch.value() != first.header().leaderEpoch())
                        .isPresent()
                ? stopIn(() -> lookup.walkAt(first.endPosition()), lookup, first, wanted)
                : stop;
    }

    private Stop stopIn(Walk walk, SegmentLookup lookup, HeaderCursor first, int wanted) throws IOException {
        var stop = new Stop(first.endPosition(), first.header().nextOffset());
        try (var headers = walk.begin()) {
            if (headers.startPosition() == stop.position()) {
                headers.continueAt(stop.nextOffset());
            }
            while (headers.next()) {
                var header = headers.header();
                if (header.baseOffset() >= upTo || headers.endPosition() > wanted) {
                    // If the walk began at this batch, the slice's last batch is not validated yet: search again.
                    return stop.position() < headers.position()
                            ? lastStop(lookup, first, headers.position())
                            : new Stop(headers.position(), header.baseOffset());
                }
                validateEpoch(header, headers.position());
                stop = new Stop(headers.endPosition(), header.nextOffset());
            }
        } catch (DamagedLogException e) {
            first.validateCrc(); // The first batch's length may be the damaged field, and no read limit bounds it.
        }
        return stop;
    }
}
