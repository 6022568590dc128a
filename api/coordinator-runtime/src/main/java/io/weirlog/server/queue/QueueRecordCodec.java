package io.weirlog.server.queue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.common.InvariantViolation;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.coordinator.LastTransaction;
import io.weirlog.coordinator.queue.Cursor;
import io.weirlog.coordinator.queue.Position;
import io.weirlog.coordinator.queue.QueueMeta;
import io.weirlog.coordinator.queue.QueueRecord;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.QueueCursorRecord;
import io.weirlog.storage.v1.QueueEndedRecord;
import io.weirlog.storage.v1.QueueKeyRecord;
import io.weirlog.storage.v1.QueueLossRecord;
import io.weirlog.storage.v1.QueueMetaRecord;
import io.weirlog.storage.v1.QueueSettingsRecord;
import io.weirlog.storage.v1.QueueSlotRecord;
import io.weirlog.storage.v1.QueueStartRecord;
import java.util.ArrayList;
import java.util.Optional;
import java.util.OptionalLong;

/// Encodes the records of `__queues` as keys and values (`weirlog/storage/v1/queues.proto`).
final class QueueRecordCodec {
    private QueueRecordCodec() {}

    static KeyedRecord encode(QueueRecord record) {
        var key = QueueKeyRecord.newBuilder();
        return switch (record) {
            case QueueRecord.QueueChanged(var queue, var meta) ->
                keyed(key.setQueue(queue).setMeta(true), value(meta).toByteString());
            case QueueRecord.QueueRemoved(var queue) ->
                tombstone(key.setQueue(queue).setMeta(true));
            case QueueRecord.CursorChanged(var queue, var partition, var cursor) ->
                keyed(
                        key.setQueue(queue).setCursor(SlotCodec.value(partition)),
                        value(cursor).toByteString());
            case QueueRecord.CursorRemoved(var queue, var partition) ->
                tombstone(key.setQueue(queue).setCursor(SlotCodec.value(partition)));
            case QueueRecord.SlotChanged(var queue, var slot) ->
                keyed(
                        key.setQueue(queue).setSlot(slot.number()),
                        SlotCodec.value(slot).toByteString());
            case QueueRecord.SlotFreed(var queue, var number) ->
                tombstone(key.setQueue(queue).setSlot(number));
            case QueueRecord.PageChanged(var queue, var page) ->
                keyed(key.setQueue(queue).setPage(page.number()), ParkingCodec.value(page));
            case QueueRecord.PageFreed(var queue, var number) ->
                tombstone(key.setQueue(queue).setPage(number));
            case QueueRecord.GrowthChanged(var queue, var topic, var growth) ->
                keyed(key.setQueue(queue).setGrownTopicId(Uuids.bytes(topic)), ParkingCodec.value(growth));
            case QueueRecord.GrowthEnded(var queue, var topic) ->
                tombstone(key.setQueue(queue).setGrownTopicId(Uuids.bytes(topic)));
            case QueueRecord.LossChanged(var queue, var partition, var jobs) ->
                keyed(
                        key.setQueue(queue).setLoss(SlotCodec.value(partition)),
                        LossCodec.value(jobs).toByteString());
            case QueueRecord.LossForgotten(var queue, var partition) ->
                tombstone(key.setQueue(queue).setLoss(SlotCodec.value(partition)));
            case QueueRecord.TransactionEnded(var producerId, var last) ->
                keyed(
                        key.setEndedProducerId(producerId),
                        QueueEndedRecord.newBuilder()
                                .setTransaction(last.transaction())
                                .setEndTimeMillis(last.endMillis())
                                .build()
                                .toByteString());
            case QueueRecord.EndForgotten(var producerId) -> tombstone(key.setEndedProducerId(producerId));
        };
    }

    private static KeyedRecord keyed(QueueKeyRecord.Builder key, ByteString value) {
        return new KeyedRecord(key.build().toByteString(), Optional.of(value));
    }

    private static KeyedRecord tombstone(QueueKeyRecord.Builder key) {
        return new KeyedRecord(key.build().toByteString(), Optional.empty());
    }

    /// @param value empty for a tombstone
    /// @throws MalformedRecordException if the record is damaged, or from a newer version
    static QueueRecord decode(ByteString key, Optional<ByteString> value) throws MalformedRecordException {
        try {
            var parsed = QueueKeyRecord.parseFrom(key);
            var queue = parsed.getQueue();
            return switch (parsed.getKeyCase()) {
                case META ->
                    value.isEmpty()
                            ? new QueueRecord.QueueRemoved(queue)
                            : new QueueRecord.QueueChanged(queue, meta(QueueMetaRecord.parseFrom(value.get())));
                case CURSOR -> {
                    var partition = SlotCodec.partition(parsed.getCursor());
                    yield value.isEmpty()
                            ? new QueueRecord.CursorRemoved(queue, partition)
                            : new QueueRecord.CursorChanged(
                                    queue, partition, cursor(QueueCursorRecord.parseFrom(value.get())));
                }
                case SLOT ->
                    value.isEmpty()
                            ? new QueueRecord.SlotFreed(queue, parsed.getSlot())
                            : new QueueRecord.SlotChanged(
                                    queue, SlotCodec.slot(parsed.getSlot(), QueueSlotRecord.parseFrom(value.get())));
                case PAGE -> ParkingCodec.page(parsed, value);
                case GROWN_TOPIC_ID -> ParkingCodec.growth(parsed, value);
                case LOSS -> {
                    var partition = SlotCodec.partition(parsed.getLoss());
                    yield value.isEmpty()
                            ? new QueueRecord.LossForgotten(queue, partition)
                            : new QueueRecord.LossChanged(
                                    queue, partition, LossCodec.jobs(QueueLossRecord.parseFrom(value.get())));
                }
                case ENDED_PRODUCER_ID ->
                    value.isEmpty()
                            ? new QueueRecord.EndForgotten(parsed.getEndedProducerId())
                            : new QueueRecord.TransactionEnded(
                                    parsed.getEndedProducerId(), last(QueueEndedRecord.parseFrom(value.get())));
                case KEY_NOT_SET ->
                    throw new MalformedRecordException("a record of a queue has an unknown kind of key");
            };
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedRecordException("a record of a queue cannot be read", e);
        } catch (InvariantViolation e) {
            throw new MalformedRecordException("a record of a queue is inconsistent", e);
        }
    }

    private static LastTransaction last(QueueEndedRecord record) {
        return new LastTransaction(record.getTransaction(), record.getEndTimeMillis());
    }

    private static QueueMetaRecord value(QueueMeta meta) {
        var record = QueueMetaRecord.newBuilder()
                .setIncarnation(meta.incarnation())
                .setUser(meta.user())
                .setSettings(value(meta.settings()))
                .setMetadataIndex(meta.metadataIndex())
                .setSerial(meta.serial())
                .setFormerTotals(TotalsCodec.value(meta.formerTotals()))
                .setControls(meta.controls())
                .setLetters(meta.letters())
                .setKicks(meta.kicks());
        LetterCodec.add(meta.letterState(), record);
        for (var applied : meta.requests()) {
            record.addRequests(QueueMetaRecord.Applied.newBuilder()
                    .setRequestId(Uuids.bytes(applied.request()))
                    .setKicked(applied.kicked()));
        }
        return record.build();
    }

    private static QueueSettingsRecord value(QueueSettings settings) {
        var record = QueueSettingsRecord.newBuilder()
                .putAllTopics(settings.topics())
                .setStart(value(settings.start()))
                .setLeaseMillis(settings.leaseMillis())
                .setMaxAttempts(settings.attemptsMax())
                .setBackoffMillis(settings.backoffMillis())
                .setMaxBackoffMillis(settings.backoffMillisMax())
                .setMaxOpen(settings.openMax())
                .setOrdered(settings.ordered())
                .setCommittedOnly(settings.committedOnly())
                .setPaused(settings.paused())
                .setMaxCrashes(settings.crashesMax())
                .setJitter(settings.jitter())
                .setNoHold(!settings.hold())
                .addAllConfigurers(LetterCodec.values(settings.configurers()))
                .putAllLabels(settings.labels());
        if (settings.deadTopic().isPresent() || settings.declinesDeadTopic()) {
            record.setDeadTopic(settings.deadTopic().orElse(""));
        }
        return record.build();
    }

    private static QueueStartRecord.Builder value(Start start) {
        var record = QueueStartRecord.newBuilder();
        return switch (start) {
            case Start.Earliest _ -> record.setEarliest(true);
            case Start.Latest _ -> record.setLatest(true);
            case Start.At(var offset) -> record.setOffset(offset.value());
            case Start.Time(var wallMillis) -> record.setTimeMillis(wallMillis);
            case Start.Ago(var millis) -> record.setAgoMillis(millis);
        };
    }

    private static QueueCursorRecord value(Cursor cursor) {
        var record = QueueCursorRecord.newBuilder()
                .setGeneration(cursor.generation())
                .setSerial(cursor.serial())
                .setOffset(cursor.position().offset())
                .setFloor(cursor.position().floor())
                .setRepeatsBefore(cursor.marks().repeatsBefore())
                .addAllDroppedOffsets(cursor.marks().dropped())
                .addAllSingleOffsets(cursor.marks().singles())
                .setTotals(TotalsCodec.value(cursor.totals()));
        LetterCodec.add(cursor.kick(), record);
        cursor.marks().began().ifPresent(record::setFirstOffset);
        cursor.unresolved().ifPresent(start -> record.setUnresolved(value(start)));
        for (var each : cursor.position().epochs()) {
            record.addEpochs(QueueCursorRecord.EpochEnd.newBuilder()
                    .setLeaderEpoch(each.epoch().value())
                    .setEndOffset(each.end()));
        }
        return record.build();
    }

    private static QueueMeta meta(QueueMetaRecord record) throws MalformedRecordException {
        var requests = new ArrayList<QueueMeta.Applied>();
        for (var applied : record.getRequestsList()) {
            requests.add(new QueueMeta.Applied(SlotCodec.uuid(applied.getRequestId()), applied.getKicked()));
        }
        return new QueueMeta(
                record.getIncarnation(),
                record.getUser(),
                settings(record.getSettings()),
                record.getMetadataIndex(),
                record.getSerial(),
                TotalsCodec.totals(record.getFormerTotals()),
                record.getLetters(),
                record.getKicks(),
                requests,
                record.getControls(),
                LetterCodec.state(record));
    }

    private static QueueSettings settings(QueueSettingsRecord record) throws MalformedRecordException {
        return new QueueSettings(
                record.getTopicsMap(),
                start(record.getStart()),
                record.getLeaseMillis(),
                record.getMaxAttempts(),
                record.getBackoffMillis(),
                record.getMaxBackoffMillis(),
                record.getMaxOpen(),
                record.getOrdered(),
                record.getCommittedOnly(),
                Optional.of(record.getDeadTopic()).filter(name -> !name.isEmpty()),
                record.getLabelsMap(),
                record.getPaused(),
                record.getMaxCrashes(),
                record.getJitter(),
                !record.getNoHold(),
                LetterCodec.configurers(record.getConfigurersList()),
                record.hasDeadTopic() && record.getDeadTopic().isEmpty());
    }

    private static Start start(QueueStartRecord record) throws MalformedRecordException {
        return switch (record.getStartCase()) {
            case EARLIEST -> Start.EARLIEST;
            case LATEST -> Start.LATEST;
            case OFFSET -> new Start.At(new Offset(record.getOffset()));
            case TIME_MILLIS -> new Start.Time(record.getTimeMillis());
            case AGO_MILLIS -> new Start.Ago(record.getAgoMillis());
            case START_NOT_SET -> throw new MalformedRecordException("a queue has an unknown kind of start");
        };
    }

    private static Cursor cursor(QueueCursorRecord record) throws MalformedRecordException {
        var epochs = new ArrayList<Position.EpochEnd>(record.getEpochsCount());
        for (var each : record.getEpochsList()) {
            epochs.add(new Position.EpochEnd(new LeaderEpoch(each.getLeaderEpoch()), each.getEndOffset()));
        }
        return new Cursor(
                record.getGeneration(),
                record.getSerial(),
                record.hasUnresolved() ? Optional.of(start(record.getUnresolved())) : Optional.empty(),
                new Position(record.getOffset(), record.getFloor(), epochs),
                TotalsCodec.totals(record.getTotals()),
                new Cursor.Marks(
                        record.getRepeatsBefore(),
                        record.getDroppedOffsetsList(),
                        record.hasFirstOffset() ? OptionalLong.of(record.getFirstOffset()) : OptionalLong.empty(),
                        record.getSingleOffsetsList()),
                LetterCodec.kick(record.getKick()));
    }
}
