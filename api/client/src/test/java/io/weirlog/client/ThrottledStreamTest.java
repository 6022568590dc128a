package io.weirlog.client;

import static io.weirlog.client.Listeners.IGNORED;
import static io.weirlog.client.Listeners.NOBODY;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.grpc.CallOptions;
import io.weirlog.common.TopicId;
import io.weirlog.record.Compression;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.ProduceInitial;
import io.weirlog.v1.ProduceInitialized;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.v1.Throttled;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.DataPlane;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// A stream whose broker holds the client to a quota.
class ThrottledStreamTest {
    private final KeepingChannel broker = new KeepingChannel();
    private final ProduceStream stream = new ProduceStream(Address.parse("127.0.0.1:1"), broker, NOBODY, Runnable::run);

    private void tellToWait(int seconds) {
        broker.answer(ProduceResponse.newBuilder()
                .setThrottled(
                        Throttled.newBuilder().setDelay(Duration.newBuilder().setSeconds(seconds)))
                .build());
    }

    private static ProducerBatch batch(long answerDueNanos) {
        var encoding =
                new ProducerBatch.Encoding(Compression.NONE, false, new BatchArrays(new BufferMemory(1024 * 1024)));
        var batch = new ProducerBatch(new PartitionRef("t", 0), ByteString.EMPTY, 0, encoding, 100, 1);
        batch.add(ProducerRecord.of("t", "value"), 100, IGNORED);
        batch.shut();
        batch.encode();
        batch.stamp(Optional.empty());
        batch.attempted(
                answerDueNanos, new TopicMetadata("t", new TopicId(new UUID(1, 1)), 1, Map.of()), answerDueNanos);
        return batch;
    }

    /// Of many that were sent the last one is read after as many pauses. The broker tells of each.
    @Test
    void isNotTakenForBrokenAsLongAsItsBrokerGoesOn() {
        stream.open(new DataPlane(BufferSource.HEAP), ProduceInitial.getDefaultInstance(), CallOptions.DEFAULT);
        stream.onOpened(ProduceInitialized.getDefaultInstance());
        var nowNanos = System.nanoTime();
        stream.send(batch(nowNanos - TimeUnit.MINUTES.toNanos(5)), ProduceAppend.newBuilder());
        assertTrue(stream.isOverdue(nowNanos));
        tellToWait(60);
        assertFalse(stream.isOverdue(nowNanos + TimeUnit.SECONDS.toNanos(61)), "it is read now");
        assertTrue(stream.isOverdue(nowNanos + TimeUnit.MINUTES.toNanos(2)), "nothing came after the pause");
        tellToWait(3600);
        tellToWait(1);
        assertTrue(
                stream.isOverdue(nowNanos + TimeUnit.MINUTES.toNanos(2)),
                "what it was told before counts no more, as when a quota was changed");
    }
}
