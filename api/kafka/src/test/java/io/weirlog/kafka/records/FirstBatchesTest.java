package io.weirlog.kafka.records;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Durability;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class FirstBatchesTest {
    private static final FirstBatches.Partition PARTITION = new FirstBatches.Partition(Uuid.ZERO_UUID, "orders", 0);
    private static final AppendResult REFUSED_FOR_NOW =
            new AppendResult.NotAppended(new AppendRefusal.NotEnoughReplicas(1, 2));

    private final FirstBatches firstBatches = new FirstBatches();

    private static RecordBatch batch(long producerId, int sequence) {
        var record = new SimpleRecord(new byte[] {1});
        return RecordBatch.of(
                MemoryRecords.withIdempotentRecords(Compression.NONE, producerId, (short) 0, sequence, record)
                        .buffer());
    }

    @Test
    void aFirstBatchIsAwaitedUntilItIsInTheLog() {
        firstBatches.arrived(PARTITION, batch(7, 0), 0).accept(REFUSED_FOR_NOW);
        assertTrue(firstBatches.isAwaited(PARTITION, batch(7, 1), 1));
        assertFalse(firstBatches.isAwaited(PARTITION, batch(8, 1), 1));

        var inLog = new AppendResult.Repeated(Optional.empty(), 1, 1, Durability.FSYNC, Optional.empty(), false);
        firstBatches.arrived(PARTITION, batch(7, 0), 2).accept(inLog);

        assertFalse(firstBatches.isAwaited(PARTITION, batch(7, 1), 3));
    }

    @Test
    void theWaitEndsIfTheBatchWentToAnotherBroker() {
        firstBatches.arrived(PARTITION, batch(7, 0), 0).accept(REFUSED_FOR_NOW);

        assertFalse(firstBatches.isAwaited(PARTITION, batch(7, 1), FirstBatches.WAIT_NANOS_MAX + 1));
    }
}
