package io.weirlog.server.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.coordinator.queue.Growth;
import io.weirlog.coordinator.queue.OffsetSet;
import io.weirlog.coordinator.queue.Page;
import io.weirlog.coordinator.queue.QueueRecord;
import io.weirlog.coordinator.queue.Slot;
import io.weirlog.metadata.codec.MalformedRecordException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ParkingCodecTest {
    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    private static final String PAGE_KEY = "0a01713001";
    private static final String GROWTH_KEY = "0a01713a1000000000000000010000000000000002";
    private static final String FIRST_JOB =
            "0a260a140a1000000000000000010000000000000002100310021802200128053006380748096001";

    @Test
    void theBytesNeverChange() throws MalformedRecordException {
        var span = new Slot.Span(new TopicPartition(TOPIC, 3), 2, 2, 1, new LeaderEpoch(5), 6, 7, 0);
        var first = new Slot(1, span, Slot.READY, 9, Optional.empty(), 0, Optional.empty());
        assertBytes(
                new QueueRecord.PageChanged("q", new Page(first, -1, OffsetSet.range(2, 5))),
                PAGE_KEY,
                FIRST_JOB + "10011a0176");
        assertBytes(new QueueRecord.PageFreed("q", 1), PAGE_KEY, "");
        assertBytes(new QueueRecord.GrowthChanged("q", TOPIC, new Growth(1, 2)), GROWTH_KEY, "08011002");
        assertBytes(new QueueRecord.GrowthEnded("q", TOPIC), GROWTH_KEY, "");
    }

    @Test
    void missingCutAndForeignOffsetsAreRefused() {
        for (var offsets : List.of("", "1a0106", "1a0107")) {
            assertThrows(
                    MalformedRecordException.class,
                    () -> QueueRecordCodec.decode(
                            ByteString.fromHex(PAGE_KEY), Optional.of(ByteString.fromHex(FIRST_JOB + offsets))));
        }
    }

    private static void assertBytes(QueueRecord record, String key, String value) throws MalformedRecordException {
        var golden = new KeyedRecord(
                ByteString.fromHex(key), Optional.of(ByteString.fromHex(value)).filter(bytes -> !bytes.isEmpty()));
        assertEquals(record, QueueRecordCodec.decode(golden.key(), golden.value()));
        assertEquals(golden, QueueRecordCodec.encode(record));
    }
}
