package io.weirlog.coordinator.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.Receipt;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReceiptTest {
    private static final Receipt RECEIPT = new Receipt(
            "mäil", new Claim.Lease(-2, 3), new TopicPartition(new TopicId(new UUID(4, 5)), 6), new Offset(7), false);

    @Test
    void theBytesNeverChange() {
        var golden = ByteString.fromHex("01" + "fffffffffffffffe" + "0000000000000003"
                + "00000000000000040000000000000005" + "00000006" + "0000000000000007" + "6dc3a4696c" + "5bd10519");
        assertEquals(golden, RECEIPT.toBytes());
        assertEquals(Optional.of(RECEIPT), Receipt.parse(golden));
    }

    @Test
    void eachFlippedBitAndEachCutIsNoticed() {
        for (int bit = 0; bit < RECEIPT.toBytes().size() * 8; bit++) {
            var bytes = RECEIPT.toBytes().toByteArray();
            bytes[bit / 8] ^= (byte) (1 << (bit % 8));
            assertEquals(Optional.empty(), Receipt.parse(ByteString.copyFrom(bytes)));
            assertEquals(Optional.empty(), Receipt.parse(RECEIPT.toBytes().substring(0, bit / 8)));
        }
    }
}
