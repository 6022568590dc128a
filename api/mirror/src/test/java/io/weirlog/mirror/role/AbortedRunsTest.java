package io.weirlog.mirror.role;

import static io.weirlog.record.TransactionMarker.Outcome.ABORT;
import static io.weirlog.record.TransactionMarker.Outcome.COMMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.record.BatchFormat;
import io.weirlog.record.Compression;
import io.weirlog.record.CopiedMarker;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class AbortedRunsTest {
    private final AbortedRuns runs = new AbortedRuns(3);
    private long end;

    private void write(long producerId, int epoch) {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.producer(producerId, (short) epoch, 0);
        builder.transactional();
        builder.append(0, null, new byte[1], List.of());
        var batch = builder.build();
        RecordBatch.stampBaseOffset(batch, 0, end++);
        runs.take(RecordBatch.of(batch));
    }

    private void copy(long producerId) {
        write(producerId, BatchFormat.NO_PRODUCER_EPOCH);
    }

    private void mark(long producerId, Outcome outcome, long... firstOffset) {
        var reach = firstOffset.length == 0 ? OptionalLong.empty() : OptionalLong.of(firstOffset[0]);
        runs.take(RecordBatch.of(new CopiedMarker(producerId, outcome, 0, reach).encode(end++, 0)));
    }

    @Test
    void theMarkerDecidesAndNotTheRecords() {
        copy(1);
        copy(2);
        mark(2, COMMIT);
        mark(1, COMMIT);
        copy(1);
        mark(1, COMMIT);
        write(3, 0);
        mark(3, COMMIT);

        assertEquals(Map.of(0L, 1L), runs.finish(Map.of()));
    }

    @Test
    void anAbortBeginsANewRunWhichARepeatedPromotionStillFinds() {
        end = 10;
        copy(1);
        mark(1, COMMIT);
        copy(1);
        mark(1, ABORT);
        copy(1);
        copy(2);
        mark(1, ABORT, 10);

        assertEquals(Map.of(14L, 1L, 15L, 2L), runs.finish(Map.of(2L, 15L)));
    }
}
