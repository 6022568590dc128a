package io.weirlog.server.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.CommittedWrite;
import io.weirlog.coordinator.transaction.EndCause;
import io.weirlog.coordinator.transaction.EndedTransaction;
import io.weirlog.coordinator.transaction.Phase;
import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.coordinator.transaction.TransactionRecord;
import io.weirlog.coordinator.transaction.TransactionState;
import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.coordinator.transaction.WriteKey;
import io.weirlog.coordinator.transaction.WrittenRecords;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TransactionRecordCodecTest {
    private static final TransactionalId ID = new TransactionalId("orders-1");
    private static final UUID REQUEST = new UUID(5, 6);
    private static final TopicPartition PARTITION = new TopicPartition(new TopicId(new UUID(1, 2)), 3);
    private static final TopicPartition OTHER = new TopicPartition(new TopicId(new UUID(1, 4)), 0);
    private static final Producer PRODUCER = new Producer(7, (short) 8);
    private static final EndedTransaction END =
            new EndedTransaction(4, PRODUCER, (short) 9, Outcome.COMMIT, EndCause.PRODUCER, PRODUCER);

    private static final List<TransactionRecord> RECORDS = List.of(
            state(new Phase.Idle(), Optional.empty(), Optional.empty()),
            state(
                    new Phase.Open(1_000, new TreeSet<>(List.of(PARTITION, OTHER)), Optional.empty()),
                    Optional.of(END),
                    Optional.of(REQUEST)),
            state(
                    new Phase.Open(1_000, new TreeSet<>(List.of(PARTITION)), Optional.of(new WriteKey(REQUEST, -2))),
                    Optional.empty(),
                    Optional.empty()),
            state(new Phase.Ending(1_000, new TreeSet<>(List.of(PARTITION))), Optional.of(END), Optional.empty()),
            new TransactionRecord.IdRemoved(ID),
            new TransactionRecord.WriteCommitted(new CommittedWrite(
                    new WriteKey(REQUEST, -2),
                    List.of(new WrittenRecords(PARTITION, 77, 3, 5), new WrittenRecords(OTHER, 0, 1, 0)),
                    0,
                    "")),
            new TransactionRecord.WriteForgotten(REQUEST));

    private static TransactionRecord state(Phase phase, Optional<EndedTransaction> last, Optional<UUID> request) {
        return new TransactionRecord.StateChanged(
                ID, new TransactionState(PRODUCER, 4, 60_000, phase, last, request, 2_000, 12, ""));
    }

    @Test
    void recordsComeBackAsTheyWere() throws MalformedRecordException {
        for (var record : RECORDS) {
            var encoded = TransactionRecordCodec.encode(record);
            assertEquals(record, TransactionRecordCodec.decode(encoded.key(), encoded.value()));
        }
        for (var cause : EndCause.values()) {
            var end = new EndedTransaction(1, PRODUCER, (short) 8, Outcome.ABORT, cause, PRODUCER);
            var record = state(new Phase.Idle(), Optional.of(end), Optional.empty());
            var encoded = TransactionRecordCodec.encode(record);
            assertEquals(record, TransactionRecordCodec.decode(encoded.key(), encoded.value()));
        }
    }

    @Test
    void recordsKeepTheirUser() throws MalformedRecordException {
        var state = new TransactionState(
                PRODUCER, 4, 60_000, new Phase.Idle(), Optional.empty(), Optional.empty(), 2_000, 12, "ann");
        var write = new CommittedWrite(new WriteKey(REQUEST, -2), List.of(), 2_000, "ann");
        var records =
                List.of(new TransactionRecord.StateChanged(ID, state), new TransactionRecord.WriteCommitted(write));
        for (var record : records) {
            var encoded = TransactionRecordCodec.encode(record);
            assertEquals(record, TransactionRecordCodec.decode(encoded.key(), encoded.value()));
        }
        assertEquals(
                List.of(
                        "0a086f72646572732d31 = 0a0408071008100418e0d40320d00f280c42005a03616e6e",
                        "121000000000000000050000000000000006 = 09feffffffffffffff1a03616e6e20d00f"),
                records.stream().map(TransactionRecordCodecTest::bytes).toList());
    }

    /// A value and the tombstone that ends it must have the same key, byte by byte, or compaction keeps both.
    @Test
    void recordsHaveFixedBytes() {
        var expected = List.of(
                "0a086f72646572732d31 = 0a0408071008100418e0d40320d00f280c4200",
                "0a086f72646572732d31 = 0a0408071008100418e0d40320d00f280c3210000000000000000500000000000000063a1"
                        + "408041204080710081809200128013204080710084a3108e80712150a100000000000000001000000000000000212010"
                        + "312150a1000000000000000010000000000000004120100",
                "0a086f72646572732d31 = 0a0408071008100418e0d40320d00f280c4a3508e80712150a10000000000000000100000"
                        + "000000000021201031a100000000000000005000000000000000621feffffffffffffff",
                "0a086f72646572732d31 = 0a0408071008100418e0d40320d00f280c3a1408041204080710081809200128013204080"
                        + "71008521a08e80712150a1000000000000000010000000000000002120103",
                "0a086f72646572732d31 = nothing",
                "121000000000000000050000000000000006 = 09feffffffffffffff121a0a100000000000000001000000000000000"
                        + "21003184d2003280512140a10000000000000000100000000000000042001",
                "121000000000000000050000000000000006 = nothing");
        assertEquals(
                expected,
                RECORDS.stream().map(TransactionRecordCodecTest::bytes).toList());
    }

    private static String bytes(TransactionRecord record) {
        var encoded = TransactionRecordCodec.encode(record);
        return hex(encoded.key()) + " = "
                + encoded.value().map(TransactionRecordCodecTest::hex).orElse("nothing");
    }

    private static String hex(ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    /// What a later version adds must not be taken for something else.
    @Test
    void whatIsNotKnownIsRefused() {
        var state = TransactionRecordCodec.encode(RECORDS.getFirst());
        var phaseless = ByteString.copyFrom(HexFormat.of().parseHex("0a0408071008"));
        assertThrows(
                MalformedRecordException.class,
                () -> TransactionRecordCodec.decode(state.key(), Optional.of(phaseless)));
        assertThrows(
                MalformedRecordException.class,
                () -> TransactionRecordCodec.decode(ByteString.EMPTY, Optional.empty()));
    }

    /// Damage is an error of that partition, never one of the program.
    @Test
    void damagedRecordsAreRefusedOrRead() {
        var random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            var encoded = TransactionRecordCodec.encode(RECORDS.get(random.nextInt(RECORDS.size())));
            var value = encoded.value().map(bytes -> damaged(bytes, random));
            try {
                var _ = TransactionRecordCodec.decode(damaged(encoded.key(), random), value);
            } catch (MalformedRecordException e) {
                assertEquals(false, String.valueOf(e.getMessage()).isEmpty());
            }
        }
    }

    private static ByteString damaged(ByteString bytes, Random random) {
        var copy = bytes.toByteArray();
        if (copy.length > 0 && random.nextBoolean()) {
            copy[random.nextInt(copy.length)] ^= (byte) (1 << random.nextInt(8));
        }
        return ByteString.copyFrom(copy);
    }
}
