package io.weirlog.log;

import io.weirlog.common.Invariant;
import io.weirlog.common.Offset;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// Finds evidence in the end of a log that a writer has had an answer. An idempotent producer has at most five batches
/// in flight, so it sent a sixth only after the answer or the timeout of the first.
/// Only the log's owner may search.
public final class AnsweredBatches {
    private record Producer(long id, short epoch) {}

    private final long from;
    private final Map<Producer, Integer> counts = new HashMap<>();
    private int batches;

    private AnsweredBatches(long from) {
        this.from = from;
    }

    /// Returns whether the batches from an offset on are too many to have all been in flight. So are more than a
    /// search may read. An unreadable end is no evidence.
    public static boolean existFrom(PartitionLog log, Offset from) {
        var view = log.state().view();
        var search = new AnsweredBatches(Math.max(from.value(), view.logStartOffset()));
        try {
            for (var index = view.segmentIndexOf(search.from); index < view.segmentCount(); index++) {
                if (search.findsIn(view, index)) {
                    return true;
                }
            }
            return false;
        } catch (IOException unreadable) {
            return false;
        }
    }

    private boolean findsIn(LogView view, int index) throws IOException {
        var segment = view.segment(index);
        Invariant.check(segment.retain(), "segment %s of the log is gone", segment.baseOffset());
        try (var headers = SegmentLookup.in(view, index).walkFrom(from)) {
            while (headers.next()) {
                var header = headers.header();
                if (header.lastOffset() < from) {
                    continue;
                }
                if (++batches > SequenceSearch.HEADERS_MAX) {
                    return true;
                }
                if (header.hasProducer() && !header.isControl()) {
                    var producer = new Producer(header.producerId(), header.producerEpoch());
                    if (counts.merge(producer, 1, Integer::sum) > ProducerTable.BATCHES_KEPT) {
                        return true;
                    }
                }
            }
            return false;
        } finally {
            segment.release();
        }
    }
}
