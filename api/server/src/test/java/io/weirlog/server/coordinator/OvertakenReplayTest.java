package io.weirlog.server.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.log.CompactionMemory;
import io.weirlog.log.LogConfig;
import io.weirlog.log.OwnerThread;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.server.fixture.LedPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The cleaner works beside a coordinator that loads, and the load may take longer than tombstones are kept.
class OvertakenReplayTest {
    private static final LeaderEpoch EPOCH = new LeaderEpoch(0);
    private static final long WEEK_MILLIS = 7 * 86_400_000L;

    private final Set<String> keys = new TreeSet<>();

    private static void appendSegment(PartitionLog log, String key, Optional<String> value) throws IOException {
        var record = new KeyedRecord(ByteString.copyFromUtf8(key), value.map(ByteString::copyFromUtf8));
        log.append(
                List.of(RecordBatches.encode(List.of(List.of(record)), 1)
                        .getFirst()
                        .batch()),
                EPOCH,
                1);
        log.roll();
    }

    private static void clean(PartitionLog log, long end, long nowMillis) {
        var memory = new CompactionMemory(1 << 16, 0.9, 1, 2);
        try {
            log.compaction().clean(OwnerThread.Step::run, memory, _ -> {}, new Offset(end), nowMillis);
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void apply(KeyedRecord record) {
        if (record.value().isPresent()) {
            keys.add(record.key().toStringUtf8());
        } else {
            keys.remove(record.key().toStringUtf8());
        }
    }

    @Test
    void aReplayThatHasMissedATombstoneIsRepeated() throws Exception {
        var config = LogConfig.builder().compacted(true).deleting(false).build();
        var identity = new PartitionIdentity("offsets", LedPartition.ID);
        try (var log = PartitionLog.open(FaultyStorage.ofOneThread(1), Path.of("/offsets-0"), identity, config)) {
            log.beginEpoch(EPOCH);
            appendSegment(log, "deleted", Optional.of("1"));
            appendSegment(log, "deleted", Optional.empty());
            appendSegment(log, "kept", Optional.of("1"));
            RecordBatches.Replay slow = record -> {
                if (keys.isEmpty()) {
                    clean(log, 2, WEEK_MILLIS);
                    clean(log, 3, 2 * WEEK_MILLIS);
                }
                apply(record);
            };
            assertFalse(RecordBatches.read(log, log.logEndOffset(), 1 << 20, slow), keys::toString);
            keys.clear();
            assertTrue(RecordBatches.read(log, log.logEndOffset(), 1 << 20, this::apply));
            assertEquals(Set.of("kept"), keys);
        }
    }
}
