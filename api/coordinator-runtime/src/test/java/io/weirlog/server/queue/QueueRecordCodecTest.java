package io.weirlog.server.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.coordinator.LastTransaction;
import io.weirlog.coordinator.queue.Cursor;
import io.weirlog.coordinator.queue.KickRange;
import io.weirlog.coordinator.queue.LetterState;
import io.weirlog.coordinator.queue.Position;
import io.weirlog.coordinator.queue.QueueMeta;
import io.weirlog.coordinator.queue.QueueRecord;
import io.weirlog.coordinator.queue.Slot;
import io.weirlog.coordinator.queue.message.Configurer;
import io.weirlog.coordinator.queue.message.Death;
import io.weirlog.coordinator.queue.message.LostJobs;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.coordinator.queue.message.Totals;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.storage.v1.QueueCursorRecord;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class QueueRecordCodecTest {
    private static final UUID ID = new UUID(1, 2);
    private static final TopicPartition PARTITION = new TopicPartition(new TopicId(ID), 3);
    private static final Totals TOTALS = new Totals(1, 2, 3, 4, 5, 6);

    /// Each line has a key and a value in hex; an indented line continues the value.
    private static final String GOLDEN = """
            0a01711001 0901000000000000001201751a240a050a017410011202280218032004280530063807400148015201645a060a
              016b12017620042805320c080110021803200428053006380740084a140a10000000000000000100000000000000021009
            0a01711a140a10000000000000000100000000000000021003 08011002200928053204080110093a0c080110021803200428
              053006
            0a01711a140a10000000000000000100000000000000021003 080110021a020801200928053204080110093a0c0801100218
              03200428053006
            0a01711a140a10000000000000000100000000000000021003 080110021a021001200928053204080110093a0c0801100218
              03200428053006
            0a01711a140a10000000000000000100000000000000021003 080110021a021800200928053204080110093a0c0801100218
              03200428053006
            0a01711a140a10000000000000000100000000000000021003 080110021a022009200928053204080110093a0c0801100218
              03200428053006
            0a01712000 0a140a100000000000000001000000000000000210031002180320042805300638074108000000000000004809
              500a6001
            0a01712000 0a140a100000000000000001000000000000000210031002180320042805300638074108000000000000004809
              500a5a190a10000000000000000100000000000000021201681803200168018201050801120172
            0a01712000 0a140a100000000000000001000000000000000210031002180320042805300638074108000000000000004809
              500a5a190a1000000000000000010000000000000002120168180320017204080110028201050802120172
            0a01712000 0a140a100000000000000001000000000000000210031002180320042805300638074108000000000000004809
              500a5a190a1000000000000000010000000000000002120168180320017a04080110028201050803120172
            2800 08011002
            0a01711001
            0a01711a140a10000000000000000100000000000000021003
            0a01712000
            2800
            """;

    private static List<QueueRecord> samples() {
        var settings = new QueueSettings(
                Map.of("t", -1),
                new Start.Ago(2),
                3,
                4,
                5,
                6,
                7,
                true,
                true,
                Optional.of("d"),
                Map.of("k", "v"),
                false,
                0,
                false,
                true,
                Map.of(),
                false);
        var records = new ArrayList<QueueRecord>();
        records.add(new QueueRecord.QueueChanged(
                "q",
                new QueueMeta(
                        1,
                        "u",
                        settings,
                        4,
                        5,
                        TOTALS,
                        7,
                        8,
                        List.of(new QueueMeta.Applied(ID, 9)),
                        false,
                        LetterState.NONE)));
        records.add(cursor(Optional.empty()));
        List.of(Start.EARLIEST, Start.LATEST, new Start.At(Offset.ZERO), new Start.Time(9))
                .forEach(start -> records.add(cursor(Optional.of(start))));
        var span = new Slot.Span(PARTITION, 2, 3, 4, new LeaderEpoch(5), 6, 7, 8);
        records.add(new QueueRecord.SlotChanged(
                "q", new Slot(0, span, Slot.READY, 9, Optional.empty(), 10, Optional.empty())));
        var states = List.of(Slot.LEASED, new Slot.Waiting(1, 2), new Slot.Pending(new QueueRequest.Transaction(1, 2)))
                .iterator();
        for (var cause : EnumSet.range(Death.Cause.BURIED, Death.Cause.LEASE_EXPIRED)) {
            records.add(new QueueRecord.SlotChanged(
                    "q",
                    new Slot(
                            0,
                            span,
                            states.next(),
                            9,
                            Optional.of(new Slot.Lease(ID, "h", 3, true)),
                            10,
                            Optional.of(new Death(cause, "r")))));
        }
        records.add(new QueueRecord.TransactionEnded(0, new LastTransaction(1, 2)));
        records.addAll(List.of(
                new QueueRecord.QueueRemoved("q"),
                new QueueRecord.CursorRemoved("q", PARTITION),
                new QueueRecord.SlotFreed("q", 0),
                new QueueRecord.EndForgotten(0)));
        return records;
    }

    private static QueueRecord cursor(Optional<Start> start) {
        var position = new Position(9, 5, List.of(new Position.EpochEnd(new LeaderEpoch(1), 9)));
        return new QueueRecord.CursorChanged("q", PARTITION, new Cursor(1, 2, start, position, TOTALS));
    }

    @Test
    void aLeaseAheadStaysOne() throws MalformedRecordException {
        var span = new Slot.Span(PARTITION, 2, 3, 4, new LeaderEpoch(5), 6, 7, 8);
        var lease = new Slot.Lease(ID, "h", 3, false, OptionalLong.of(4), true);
        var slot = new Slot(0, span, Slot.LEASED, 1, Optional.of(lease), 10, Optional.empty());
        assertEquals(slot, SlotCodec.slot(0, SlotCodec.value(slot)));
    }

    @Test
    void theBytesNeverChange() throws MalformedRecordException {
        var lines = GOLDEN.replace("\n  ", "").lines().iterator();
        for (var record : samples()) {
            var hex = lines.next().split(" ", -1);
            var golden = new KeyedRecord(
                    ByteString.fromHex(hex[0]),
                    hex.length == 1 ? Optional.empty() : Optional.of(ByteString.fromHex(hex[1])));
            assertEquals(record, QueueRecordCodec.decode(golden.key(), golden.value()));
            assertEquals(golden, QueueRecordCodec.encode(record));
        }
    }

    @Test
    void unknownAndDamagedRecordsAreRefused() {
        assertThrows(
                MalformedRecordException.class,
                () -> QueueRecordCodec.decode(ByteString.fromHex("0a01717801"), Optional.empty()));
        for (var record : samples()) {
            var encoded = QueueRecordCodec.encode(record);
            encoded.value()
                    .ifPresent(value -> assertThrows(
                            MalformedRecordException.class,
                            () -> QueueRecordCodec.decode(
                                    encoded.key(), Optional.of(value.substring(0, value.size() - 1)))));
        }
    }

    @Test
    void lostJobsAreStoredUnderAKeyOfTheirOwn() throws MalformedRecordException {
        var jobs = new LostJobs(List.of(new LostJobs.Range(3, Long.MAX_VALUE)), 2, 1, true);
        for (var record : List.of(
                new QueueRecord.LossChanged("q", PARTITION, jobs), new QueueRecord.LossForgotten("q", PARTITION))) {
            var encoded = QueueRecordCodec.encode(record);
            assertEquals(ByteString.fromHex("0a017142140a10000000000000000100000000000000021003"), encoded.key());
            assertEquals(record, QueueRecordCodec.decode(encoded.key(), encoded.value()));
        }
    }

    @Test
    void theStateOfDeadLettersIsStored() throws MalformedRecordException {
        var ann = new Configurer("ann", Configurer.Login.USER, List.of("role"), "127.0.0.1");
        var settings = QueueSettings.DEFAULT.toBuilder()
                .configurers(Map.of("a", ann, "b", ann))
                .build();
        var state = new LetterState(
                true,
                List.of(new LetterState.Place(PARTITION, 3)),
                new LetterState.Owed(true, List.of(new LetterState.Place(PARTITION, 8))),
                Optional.of(ann),
                9,
                true);
        var span = new Slot.Span(PARTITION, 2, 3, 4, new LeaderEpoch(5), 6, 7, 0);
        var redriven = Optional.of(new Death(Death.Cause.REDRIVEN, ""));
        for (var record : List.of(
                new QueueRecord.QueueChanged(
                        "q", new QueueMeta(1, "u", settings, 4, 5, TOTALS, 7, 0, List.of(), true, state)),
                new QueueRecord.SlotChanged("q", new Slot(0, span, Slot.READY, 0, Optional.empty(), 0, redriven)))) {
            var encoded = QueueRecordCodec.encode(record);
            assertEquals(record, QueueRecordCodec.decode(encoded.key(), encoded.value()));
        }
        var kick = new KickRange(9, 2, true, true, true);
        var cursor = QueueCursorRecord.newBuilder();
        LetterCodec.add(kick, cursor);
        assertEquals(kick, LetterCodec.kick(cursor.getKick()));
    }
}
