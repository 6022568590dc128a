package io.weirlog.server.grpc.consume;

import static io.weirlog.server.fixture.LedPartition.ID;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.record.BatchFormat;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchedPartition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Readers of plain records get no CRC, so the broker validates it for them.
class DamagedRecordsTest {
    private static final int VALUE_AT = BatchFormat.HEADER_BYTES + 8;

    private static FetchedPartition fetch(LedPartition led, long offset) throws Exception {
        var wanted = FetchPartition.newBuilder()
                .setTopic(LedPartition.TOPIC)
                .setPartition(ID.partition())
                .setOffset(offset)
                .build();
        var reader = new FetchReader(led.topics, LedReads.reader(led), FetchRequest.getDefaultInstance());
        try (var entry =
                reader.read(List.of(wanted), 1 << 20).get(20, TimeUnit.SECONDS).getFirst()) {
            return entry.partition();
        }
    }

    /// The base offset, the length, the control bit and the value of the second of three batches.
    @ParameterizedTest
    @ValueSource(ints = {BatchFormat.LENGTH_AT - 1, BatchFormat.LENGTH_AT, BatchFormat.ATTRIBUTES_AT + 1, VALUE_AT})
    void aReaderGetsTheRecordsBeforeTheDamageAndThenAnError(int damagedByte, @TempDir Path folder) throws Exception {
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF))) {
            for (var i = 0; i < 3; i++) {
                led.append();
            }
            var segment = folder.resolve("orders-0/00000000000000000000.log");
            var bytes = Files.readAllBytes(segment);
            bytes[bytes.length / 3 + damagedByte] ^= (byte) BatchFormat.CONTROL_BIT;
            Files.write(segment, bytes);

            var before = fetch(led, 0);
            assertEquals(
                    List.of(0L),
                    before.getRecords().getRecordsList().stream()
                            .map(ConsumedRecord::getOffset)
                            .toList());
            assertEquals(1, before.getNextOffset());
            assertEquals(
                    ErrorReason.ERROR_REASON_LOG_CORRUPT,
                    fetch(led, 1).getProblem().getReason());
        }
    }
}
