package io.weirlog.server.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.log.LogConfig;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.server.fixture.LedPartition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DamagedReplayTest {
    @Test
    void aCoordinatorDoesNotLoadADamagedValue() throws Exception {
        var disk = FaultyStorage.ofOneThread(1);
        var directory = Path.of("/offsets-0");
        var epoch = new LeaderEpoch(0);
        var commit = new KeyedRecord(ByteString.copyFromUtf8("group"), Optional.of(ByteString.copyFromUtf8("1234")));
        try (var log = PartitionLog.open(
                disk, directory, new PartitionIdentity("offsets", LedPartition.ID), LogConfig.defaults())) {
            log.beginEpoch(epoch);
            var batch =
                    RecordBatches.encode(List.of(List.of(commit)), 1).getFirst().batch();
            log.append(List.of(batch), epoch, 1);
            disk.flipBit(directory.resolve("00000000000000000000.log"), 8 * (log.sizeBytes() - 2));
            var replayed = new ArrayList<KeyedRecord>();
            assertThrows(
                    MalformedBatchException.class,
                    () -> RecordBatches.read(log, log.logEndOffset(), 1 << 20, replayed::add));
            assertEquals(List.of(), replayed);
        }
    }
}
