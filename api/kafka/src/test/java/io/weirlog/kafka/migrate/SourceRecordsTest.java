package io.weirlog.kafka.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class SourceRecordsTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    private final MockConsumer<byte[], byte[]> kafka = new MockConsumer<>("none");
    private final SourceRecords records = new SourceRecords(PARTITION, kafka, 5, 10);

    @Test
    void recordsThatRetentionHasDeletedAreSkipped() {
        keepOnly(7);
        assertEquals(7, records.next().orElseThrow().offset());
    }

    @Test
    void aTruncatedLogIsNotReadAgain() {
        keepOnly(2);
        var failure = assertThrows(SourceException.class, records::next);
        assertTrue(failure.getMessage().contains("t-0 was truncated"), failure::getMessage);
    }

    private void keepOnly(long offset) {
        kafka.updateBeginningOffsets(Map.of(PARTITION, offset));
        kafka.addRecord(new ConsumerRecord<>("t", 0, offset, new byte[0], new byte[0]));
        kafka.setPollException(new OffsetOutOfRangeException(Map.of(PARTITION, 5L)));
    }
}
