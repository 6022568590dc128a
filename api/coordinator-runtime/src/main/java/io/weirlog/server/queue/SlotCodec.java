package io.weirlog.server.queue;

import com.google.protobuf.ByteString;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.Slot;
import io.weirlog.coordinator.queue.message.Death;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.QueuePartitionRecord;
import io.weirlog.storage.v1.QueueSlotRecord;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/// Encodes slots and their ids for [QueueRecordCodec].
final class SlotCodec {
    private SlotCodec() {}

    static QueuePartitionRecord value(TopicPartition partition) {
        return QueuePartitionRecord.newBuilder()
                .setTopicId(Uuids.bytes(partition.topicId()))
                .setPartition(partition.partition())
                .build();
    }

    static QueueSlotRecord value(Slot slot) {
        var span = slot.span();
        var record = QueueSlotRecord.newBuilder()
                .setPartition(value(span.partition()))
                .setGeneration(span.generation())
                .setStartOffset(span.start())
                .setRecordCount(span.count())
                .setLeaderEpoch(span.epoch().value())
                .setRecordBytes(span.bytesEach())
                .setTimestampMillis(span.timestampMillis())
                .setKeyHash(span.keyHash())
                .setAttempts(slot.attempts())
                .setCrashes(slot.crashes())
                .setLastLease(slot.lastLease());
        slot.lease().ifPresent(lease -> record.setLease(value(lease)));
        slot.death().ifPresent(death -> record.setDeath(value(death)));
        switch (slot.state()) {
            case Slot.Ready _ -> record.setReady(true);
            case Slot.Leased _ -> record.setLeased(true);
            case Slot.Waiting(var dueWallMillis, var millis) ->
                record.setWaiting(QueueSlotRecord.Waiting.newBuilder()
                        .setDueTimeMillis(dueWallMillis)
                        .setDurationMillis(millis));
            case Slot.Pending(var transaction) ->
                record.setPending(QueueSlotRecord.Pending.newBuilder()
                        .setProducerId(transaction.producerId())
                        .setTransaction(transaction.number()));
        }
        return record.build();
    }

    private static QueueSlotRecord.Lease value(Slot.Lease lease) {
        var record = QueueSlotRecord.Lease.newBuilder()
                .setRequestId(Uuids.bytes(lease.request()))
                .setHolder(lease.holder())
                .setDurationMillis(lease.millis())
                .setOfMover(lease.ofMover())
                .setAhead(lease.ahead());
        lease.deliveredWallMillis().ifPresent(record::setDeliveryTimeMillis);
        return record.build();
    }

    static QueueSlotRecord.Death value(Death death) {
        var cause = switch (death.cause()) {
            case BURIED -> QueueSlotRecord.Cause.CAUSE_BURIED;
            case ATTEMPTS_EXHAUSTED -> QueueSlotRecord.Cause.CAUSE_ATTEMPTS_EXHAUSTED;
            case LEASE_EXPIRED -> QueueSlotRecord.Cause.CAUSE_LEASE_EXPIRED;
            case REDRIVEN -> QueueSlotRecord.Cause.CAUSE_REDRIVEN;
        };
        return QueueSlotRecord.Death.newBuilder()
                .setCause(cause)
                .setReason(death.reason())
                .build();
    }

    static Slot slot(int number, QueueSlotRecord record) throws MalformedRecordException {
        var span = new Slot.Span(
                partition(record.getPartition()),
                record.getGeneration(),
                record.getStartOffset(),
                record.getRecordCount(),
                new LeaderEpoch(record.getLeaderEpoch()),
                record.getRecordBytes(),
                record.getTimestampMillis(),
                record.getKeyHash());
        return new Slot(
                number,
                span,
                state(record),
                record.getAttempts(),
                record.hasLease() ? Optional.of(lease(record.getLease())) : Optional.empty(),
                record.getLastLease(),
                record.hasDeath() ? Optional.of(death(record.getDeath())) : Optional.empty(),
                record.getCrashes());
    }

    private static Slot.State state(QueueSlotRecord record) throws MalformedRecordException {
        return switch (record.getStateCase()) {
            case READY -> Slot.READY;
            case LEASED -> Slot.LEASED;
            case WAITING ->
                new Slot.Waiting(
                        record.getWaiting().getDueTimeMillis(),
                        record.getWaiting().getDurationMillis());
            case PENDING ->
                new Slot.Pending(new QueueRequest.Transaction(
                        record.getPending().getProducerId(), record.getPending().getTransaction()));
            case STATE_NOT_SET -> throw new MalformedRecordException("a job has an unknown state");
        };
    }

    private static Slot.Lease lease(QueueSlotRecord.Lease record) throws MalformedRecordException {
        return new Slot.Lease(
                uuid(record.getRequestId()),
                record.getHolder(),
                record.getDurationMillis(),
                record.getOfMover(),
                record.hasDeliveryTimeMillis() ? OptionalLong.of(record.getDeliveryTimeMillis()) : OptionalLong.empty(),
                record.getAhead());
    }

    static Death death(QueueSlotRecord.Death record) throws MalformedRecordException {
        var cause = switch (record.getCause()) {
            case CAUSE_BURIED -> Death.Cause.BURIED;
            case CAUSE_ATTEMPTS_EXHAUSTED -> Death.Cause.ATTEMPTS_EXHAUSTED;
            case CAUSE_LEASE_EXPIRED -> Death.Cause.LEASE_EXPIRED;
            case CAUSE_REDRIVEN -> Death.Cause.REDRIVEN;
            case CAUSE_UNSPECIFIED, UNRECOGNIZED ->
                throw new MalformedRecordException("a job has died of an unknown cause");
        };
        return new Death(cause, record.getReason());
    }

    static TopicPartition partition(QueuePartitionRecord record) throws MalformedRecordException {
        return Uuids.partition(record.getTopicId(), record.getPartition())
                .orElseThrow(() -> new MalformedRecordException("a queue names an invalid partition"));
    }

    static UUID uuid(ByteString bytes) throws MalformedRecordException {
        return Uuids.uuid(bytes)
                .orElseThrow(() -> new MalformedRecordException("a request id has " + bytes.size() + " bytes"));
    }
}
