package io.weirlog.server.delay;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.delay.DelayedBatch;
import io.weirlog.coordinator.delay.StepLog;
import io.weirlog.v1.Record;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DelayCodecTest {
    private static final TopicPartition STEP = new TopicPartition(new TopicId(new UUID(5, 6)), 7);

    private static StepLog.Entry decoded(String golden, Record encoded) throws IOException {
        var bytes = HexFormat.of().parseHex(golden.replace(" ", ""));
        assertArrayEquals(bytes, encoded.getValue().toByteArray());
        return DelayCodec.decode(STEP, 8, 9, ByteBuffer.wrap(bytes));
    }

    @Test
    void parcelsKeepTheirBytes() throws IOException {
        var address = new DelayedBatch.Address(new TopicPartition(new TopicId(new UUID(1, 2)), 3), "t", 4);
        var parcel = new DelayedBatch(address, 5, 6, new DelayedBatch.Content(ByteString.fromHex("0a00"), 1, 36, true));
        var golden = "0a27 0a10 00000000000000010000000000000002 1003 1a0174 2004 2805 3006 3a020a00 4001 4824 5001";
        var content =
                new DelayedBatch.Content(ByteString.fromHex("0a00"), 1, 36, true, OptionalLong.of(0xed6b1885b0b93dadL));
        var identified = new DelayedBatch(address, 5, 6, content);
        assertEquals(new StepLog.Held(8, 9, identified), decoded(golden, DelayCodec.encode(parcel)));
        var moved = DelayCodec.encode(identified).getValue();
        assertEquals(ByteString.fromHex("59ad3db9b085186bed"), moved.substring(moved.size() - 9));
        assertEquals(new StepLog.Held(1, 2, identified), DelayCodec.decode(STEP, 1, 2, moved.asReadOnlyByteBuffer()));
    }

    @Test
    void checkpointsKeepTheirBytes() throws IOException {
        var checkpoint = new StepLog.Checkpoint(7, 2, List.of());
        assertEquals(checkpoint, decoded("1204 0807 1002", DelayCodec.encode(checkpoint)));
        var byTopic = new StepLog.Checkpoint(7, 2, List.of(new StepLog.Drop("t", 2)));
        assertEquals(byTopic, decoded("120b 0807 1002 1a05 0a0174 1002", DelayCodec.encode(byTopic)));
    }

    @Test
    void anUnknownEntryIsNotSkipped() {
        assertThrows(IOException.class, () -> DelayCodec.decode(STEP, 0, 0, ByteBuffer.wrap(new byte[] {0x1a, 0})));
    }
}
