package io.weirlog.kafka.share;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.log.LogConfig;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.server.partition.ArchiveWait;
import io.weirlog.server.partition.PartitionReads;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeasedBatchesTest {
    /// A leader with a silent follower cannot prove that it still leads.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyAConfirmedLeaderReportsARecordOfAnotherEpochAsGone(boolean isAlone, @TempDir Path folder)
            throws Exception {
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF))) {
            led.append();
        }
        var inSync = isAlone ? List.of(LedPartition.SELF) : List.of(LedPartition.SELF, new BrokerId(2));
        var range = new LeasedRange(new Claim.Lease(1, 1), LedPartition.ID, Offset.ZERO, 1, new LeaderEpoch(0), 1, 100);
        try (var led = new LedPartition(folder, inSync, LogConfig.defaults(), new LeaderEpoch(2));
                var batches = new LeasedBatches(new PartitionReads(led.partitions), LedPartition.ID, List.of(range))) {
            batches.read(1 << 20, 1 << 20, ArchiveWait.forLeases());

            assertEquals(isAlone ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER, batches.error());
            assertEquals(1, batches.undelivered().size());
            assertEquals(isAlone, batches.undelivered().contains(range.settle(LeaseVerdict.GONE)));
        }
    }
}
