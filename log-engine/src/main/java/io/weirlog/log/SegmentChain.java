package io.weirlog.log;

import io.weirlog.common.Invariant;
import io.weirlog.common.Offset;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that each closed segment ends where the next begins. Nothing else reveals a lost segment file. Compaction
/// leaves gaps within segments, but none between them.
final class SegmentChain {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentChain.class);

    private SegmentChain() {}

    /// @param segments consecutive closed segments
    /// @param end the base offset of the segment that follows them
    /// @throws LogOpenException if one is missing
    static void check(List<Segment> segments, long end) throws IOException {
        for (var i = 0; i < segments.size(); i++) {
            var segment = segments.get(i);
            var next = i + 1 < segments.size() ? segments.get(i + 1).baseOffset() : end;
            var found = endOf(segment, next);
            if (found < next) {
                throw new LogOpenException(new LogOpenFailure.CorruptMiddle(
                        segment.file(),
                        segment.completedBytes(),
                        new Offset(found),
                        new Offset(next),
                        "the segment behind it is gone"));
            }
        }
    }

    private static long endOf(Segment segment, long next) throws IOException {
        var end = segment.baseOffset();
        // The reference keeps the indexes mapped.
        Invariant.check(segment.retain(), "segment %s of the log is gone", end);
        try (var headers = new SegmentLookup(segment, segment.completedBytes(), next).walkFrom(next - 1)) {
            while (headers.next()) {
                end = headers.header().nextOffset();
            }
            return end;
        } catch (CorruptLogException e) {
            segment.damage().report(e);
            LOG.error("{} is damaged", segment.file(), e);
            return next;
        } finally {
            segment.release();
            segment.indexes().unmapIndexes();
        }
    }
}
