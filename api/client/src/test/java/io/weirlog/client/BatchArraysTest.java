package io.weirlog.client;

import static io.weirlog.client.Listeners.IGNORED;
import static io.weirlog.client.Listeners.NOBODY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.ProduceInitial;
import io.weirlog.v1.ProduceInitialized;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.ReceivedPayload;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BatchArraysTest {
    private static final DataPlane DATA_PLANE = new DataPlane(BufferSource.HEAP);
    private static final PartitionRef PARTITION = new PartitionRef("t", 0);
    private final BufferMemory memory = new BufferMemory(1024 * 1024);
    private final BatchArrays arrays = new BatchArrays(memory);

    @Test
    void givesAnArrayThatIsLargeEnough() {
        for (var bytes : new int[] {0, 1, 2, 3, 1023, 1024, 1025, 100_000, 256 * 1024}) {
            var array = arrays.take(bytes);
            assertTrue(array.length >= bytes && array.length <= bytes + bytes / 8, () -> bytes + " bytes");
            arrays.giveBack(array);
            assertSame(array, arrays.take(bytes));
        }
    }

    /// G1's smallest region has 1 MiB. With two for each batch, a full buffer would take twice its size.
    @Test
    void aFullBatchFitsOneRegionOfTheHeapWithItsObjectHeader() {
        var encoding = new ProducerBatch.Encoding(Compression.NONE, false, arrays);
        for (var initialBytes : new int[] {1024, 1_000_000}) {
            var batch = new ProducerBatch(PARTITION, ByteString.EMPTY, 0, encoding, initialBytes, 1);
            while (batch.takes(ByteString.EMPTY, 1100, 1_000_000)) {
                batch.add(ProducerRecord.of("t", "v".repeat(1000)), 1100, IGNORED);
            }
            batch.shut();
            batch.encode();
            assertTrue(batch.encoded().array().length + 16 <= 1 << 20, () -> "began with " + initialBytes);
        }
    }

    @Test
    void keepsNoMoreThanTheRecordsLeaveAndAnEighth() throws Exception {
        var taken = Stream.generate(() -> arrays.take(64 * 1024)).limit(6).toList();
        assertTrue(memory.reserve(1024 * 1024, 0));
        taken.subList(0, 3).forEach(arrays::giveBack);
        assertEquals(2, stillThere(taken), "an eighth in any case");
        memory.release(128 * 1024);
        taken.forEach(arrays::giveBack);
        assertEquals(4, stillThere(taken));
    }

    private long stillThere(List<byte[]> before) {
        return Stream.generate(() -> arrays.take(64 * 1024))
                .limit(before.size())
                .filter(before::contains)
                .count();
    }

    @Test
    void letsGoOfWhatNobodyNeeds() {
        var needed = arrays.take(1024);
        var idle = arrays.take(1024);
        arrays.giveBack(idle);
        arrays.giveBack(needed);
        arrays.trim();
        assertSame(needed, arrays.take(1024));
        arrays.giveBack(needed);
        arrays.trim();
        assertSame(needed, arrays.take(1024));
        assertNotSame(idle, arrays.take(1024));
    }

    /// A call that was cancelled while gRPC still held its messages back may read them after the batch was sent again
    /// and acknowledged.
    @Test
    void theArrayOfABatchWaitsForEveryAttempt() throws Exception {
        var batch = batch("first");
        var array = batch.encoded().array();
        var slow = new KeepingChannel();
        send(batch, slow).cancel("no answer in time");
        var good = new KeepingChannel();
        send(batch, good);
        assertEquals("first", value(good));
        batch.release();

        var next = batch("other");
        assertEquals("first", value(slow));
        assertNotSame(array, next.encoded().array());
        assertSame(array, batch("third").encoded().array(), "everybody has read it");
    }

    @Test
    void aBatchWhoseTimeEndsWhileItIsEncodedGivesItsArrayBackOnce() {
        var batch = unencoded("late");
        batch.release();
        batch.encode();
        batch.release();
        var array = batch.encoded().array();
        assertSame(array, arrays.take(array.length));
        assertNotSame(array, arrays.take(array.length));
    }

    private ProducerBatch unencoded(String value) {
        var encoding = new ProducerBatch.Encoding(Compression.NONE, false, arrays);
        var batch = new ProducerBatch(PARTITION, ByteString.EMPTY, 0, encoding, 100, 1);
        batch.add(ProducerRecord.of("t", value), 100, IGNORED);
        batch.shut();
        return batch;
    }

    private ProducerBatch batch(String value) {
        var batch = unencoded(value);
        batch.encode();
        batch.stamp(Optional.empty());
        return batch;
    }

    private static ProduceStream send(ProducerBatch batch, KeepingChannel channel) {
        var stream = new ProduceStream(Address.parse("127.0.0.1:1"), channel, NOBODY, Runnable::run);
        stream.open(DATA_PLANE, ProduceInitial.getDefaultInstance(), CallOptions.DEFAULT);
        channel.read();
        stream.onOpened(ProduceInitialized.getDefaultInstance());
        stream.send(batch, ProduceAppend.newBuilder());
        return stream;
    }

    /// The value of the one record in the one message that the channel keeps.
    private static String value(KeepingChannel channel) throws Exception {
        var request = DATA_PLANE.produce().parseRequest(channel.read());
        var batch = RecordBatch.of(((ReceivedPayload) request.payload()).buffer());
        assertTrue(batch.crcIsValid());
        return new String(
                Objects.requireNonNull(RecordReader.readAll(batch, 1024).get(0).value()), UTF_8);
    }
}
