package io.weirlog.kafka.migrate;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.record.DecompressedTooLargeException;
import java.io.IOException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class SourceBatchesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void aBatchThatIsTooLargeForTheHeapIsNoDamage() {
        var large = SourceBatches.unreadable(ORDERS, 7, new DecompressedTooLargeException(1024))
                .getMessage();
        assertTrue(large.contains("WEIRLOG_JAVA_OPTS=-Xmx"), large);
        assertFalse(large.contains("damaged"), large);

        var other = SourceBatches.unreadable(ORDERS, 7, new IOException("bad checksum"))
                .getMessage();
        assertTrue(other.contains("the log of orders-0 is damaged near offset 7: bad checksum"), other);
    }
}
