package io.weirlog.log;

import io.weirlog.common.Invariant;
import io.weirlog.log.ProducerTable.Appended;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Searches a log backwards for the batches that share sequences with a repeated one. Only the log's owner may search.
final class SequenceSearch {
    /// Bounds a search, which blocks other partitions. Batches that were in flight together lie close to each other.
    static final int HEADERS_MAX = 10_000;

    private final RecordBatch wanted;
    private final long before;
    private final List<Appended> found = new ArrayList<>();
    private int headersRead;
    private long offsetsSeen;
    private boolean reachedFirstSequence;

    /// @param batches in the order of the log
    /// @param sawAll whether no offset was deleted, compacted away or left out
    record Result(List<Appended> batches, boolean sawAll) {}

    private SequenceSearch(RecordBatch wanted, long before) {
        this.wanted = wanted;
        this.before = before;
    }

    /// @param before the wanted records lie before this offset
    static Result run(LogView view, RecordBatch wanted, long before) throws IOException {
        var search = new SequenceSearch(wanted, before);
        if (before > view.logStartOffset()) {
            for (var index = view.segmentIndexOf(before - 1); index >= 0 && search.goesOn(); index--) {
                search.inSegment(view, index);
            }
        }
        search.found.sort(Comparator.comparingLong(Appended::baseOffset));
        return new Result(search.found, search.offsetsSeen >= before);
    }

    private boolean goesOn() {
        return !reachedFirstSequence && headersRead < HEADERS_MAX;
    }

    /// Headers can only be read forwards, so each step goes back by one entry of the index.
    private void inSegment(LogView view, int index) throws IOException {
        var segment = view.segment(index);
        Invariant.check(segment.retain(), "segment %s of the log is gone", segment.baseOffset());
        try {
            var lookup = SegmentLookup.in(view, index);
            var end = view.endPosition(index);
            while (end > 0 && goesOn()) {
                try (var headers = lookup.walkNear(0, end, before)) {
                    inStep(headers, end);
                    end = headers.startPosition();
                }
            }
        } finally {
            segment.release();
        }
    }

    private void inStep(HeaderCursor headers, int end) throws IOException {
        var own = new ArrayList<Appended>();
        while (headers.endPosition() < end && headers.next() && headers.header().baseOffset() < before) {
            if (++headersRead > HEADERS_MAX) {
                return;
            }
            var header = headers.header();
            offsetsSeen += header.lastOffsetDelta() + 1L;
            if (header.producerId() == wanted.producerId()
                    && header.producerEpoch() == wanted.producerEpoch()
                    && !header.isControl()) {
                own.add(Appended.of(header, header.baseOffset()));
            }
        }
        // The latest use of a sequence counts, because a forgotten producer may have begun at 0 again.
        while (!own.isEmpty() && !reachedFirstSequence) {
            var batch = own.removeLast();
            if (batch.baseSequence() <= ProducerTable.lastSequence(wanted)
                    && batch.lastSequence() >= wanted.baseSequence()) {
                found.add(batch);
            }
            reachedFirstSequence = batch.baseSequence() <= wanted.baseSequence();
        }
    }
}
