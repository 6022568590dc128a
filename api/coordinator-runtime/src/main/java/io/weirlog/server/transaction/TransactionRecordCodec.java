package io.weirlog.server.transaction;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.common.InvariantViolation;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.KeyedRecord;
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
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.CommittedWriteRecord;
import io.weirlog.storage.v1.EndedTransactionRecord;
import io.weirlog.storage.v1.EndingTransactionRecord;
import io.weirlog.storage.v1.IdleTransactionRecord;
import io.weirlog.storage.v1.OpenTransactionRecord;
import io.weirlog.storage.v1.ProducerRecord;
import io.weirlog.storage.v1.TransactionEndCause;
import io.weirlog.storage.v1.TransactionKeyRecord;
import io.weirlog.storage.v1.TransactionTopicRecord;
import io.weirlog.storage.v1.TransactionalIdRecord;
import io.weirlog.storage.v1.WrittenRecordsRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;

/// The records of `__transactions` as keys and values.
final class TransactionRecordCodec {
    private static final String CAUSE_PREFIX = "TRANSACTION_END_CAUSE_";

    private TransactionRecordCodec() {}

    static KeyedRecord encode(TransactionRecord record) {
        return switch (record) { // No default: a new record must not compile until it is encoded.
            case TransactionRecord.StateChanged(var id, var state) ->
                new KeyedRecord(key(id), Optional.of(value(state).toByteString()));
            case TransactionRecord.IdRemoved(var id) -> new KeyedRecord(key(id), Optional.empty());
            case TransactionRecord.WriteCommitted(var write) ->
                new KeyedRecord(
                        key(write.key().request()), Optional.of(value(write).toByteString()));
            case TransactionRecord.WriteForgotten(var request) -> new KeyedRecord(key(request), Optional.empty());
        };
    }

    private static ByteString key(TransactionalId id) {
        return TransactionKeyRecord.newBuilder()
                .setTransactionalId(id.value())
                .build()
                .toByteString();
    }

    private static ByteString key(UUID request) {
        return TransactionKeyRecord.newBuilder()
                .setRequestId(Uuids.bytes(request))
                .build()
                .toByteString();
    }

    /// @param value empty for a tombstone
    /// @throws MalformedRecordException if the record is invalid, or has content that only a newer version knows
    static TransactionRecord decode(ByteString key, Optional<ByteString> value) throws MalformedRecordException {
        try {
            var parsed = TransactionKeyRecord.parseFrom(key);
            return switch (parsed.getKeyCase()) {
                case TRANSACTIONAL_ID -> {
                    var id = new TransactionalId(parsed.getTransactionalId());
                    yield value.isEmpty()
                            ? new TransactionRecord.IdRemoved(id)
                            : new TransactionRecord.StateChanged(
                                    id, state(TransactionalIdRecord.parseFrom(value.get())));
                }
                case REQUEST_ID -> {
                    var request = uuid(parsed.getRequestId());
                    yield value.isEmpty()
                            ? new TransactionRecord.WriteForgotten(request)
                            : new TransactionRecord.WriteCommitted(
                                    write(request, CommittedWriteRecord.parseFrom(value.get())));
                }
                case KEY_NOT_SET ->
                    throw new MalformedRecordException(
                            "a record of transactions under a key that this version does not know");
            };
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedRecordException("a record of a transaction that cannot be read", e);
        } catch (InvariantViolation e) {
            throw new MalformedRecordException("a record of a transaction that is inconsistent", e);
        }
    }

    private static UUID uuid(ByteString bytes) throws MalformedRecordException {
        return Uuids.uuid(bytes).orElseThrow(() -> new MalformedRecordException("an id of " + bytes.size() + " bytes"));
    }

    private static TransactionalIdRecord value(TransactionState state) {
        var record = TransactionalIdRecord.newBuilder()
                .setProducer(value(state.producer()))
                .setTransactionCount(state.transactions())
                .setTimeoutMillis(state.timeoutMillis())
                .setUsedTimeMillis(state.usedMillis())
                .setMetadataIndex(state.metadataIndex())
                .setUser(state.user());
        state.request().ifPresent(request -> record.setRequestId(Uuids.bytes(request)));
        state.last().ifPresent(last -> record.setLast(value(last)));
        switch (state.phase()) {
            case Phase.Idle _ -> record.setIdle(IdleTransactionRecord.getDefaultInstance());
            case Phase.Open(var beganMillis, var partitions, var write) -> {
                var open = OpenTransactionRecord.newBuilder()
                        .setBeginTimeMillis(beganMillis)
                        .addAllTopics(topics(partitions));
                write.ifPresent(key ->
                        open.setWriteRequestId(Uuids.bytes(key.request())).setWriteContentHash(key.contentHash()));
                record.setOpen(open);
            }
            case Phase.Ending(var beganMillis, var partitions) ->
                record.setEnding(EndingTransactionRecord.newBuilder()
                        .setBeginTimeMillis(beganMillis)
                        .addAllTopics(topics(partitions)));
        }
        return record.build();
    }

    private static TransactionState state(TransactionalIdRecord record) throws MalformedRecordException {
        return new TransactionState(
                producer(record.getProducer()),
                record.getTransactionCount(),
                record.getTimeoutMillis(),
                phase(record),
                record.hasLast() ? Optional.of(ended(record.getLast())) : Optional.empty(),
                record.getRequestId().isEmpty() ? Optional.empty() : Optional.of(uuid(record.getRequestId())),
                record.getUsedTimeMillis(),
                record.getMetadataIndex(),
                record.getUser());
    }

    private static Phase phase(TransactionalIdRecord record) throws MalformedRecordException {
        return switch (record.getPhaseCase()) {
            case IDLE -> new Phase.Idle();
            case OPEN -> {
                var open = record.getOpen();
                yield new Phase.Open(
                        open.getBeginTimeMillis(),
                        partitions(open.getTopicsList()),
                        open.getWriteRequestId().isEmpty()
                                ? Optional.empty()
                                : Optional.of(
                                        new WriteKey(uuid(open.getWriteRequestId()), open.getWriteContentHash())));
            }
            case ENDING ->
                new Phase.Ending(
                        record.getEnding().getBeginTimeMillis(),
                        partitions(record.getEnding().getTopicsList()));
            case PHASE_NOT_SET ->
                throw new MalformedRecordException("a transaction in a phase that this version does not know");
        };
    }

    private static EndedTransactionRecord value(EndedTransaction end) {
        return EndedTransactionRecord.newBuilder()
                .setNumber(end.number())
                .setProducer(value(end.producer()))
                .setMarkerEpoch(end.markerEpoch())
                .setCommitted(end.outcome() == Outcome.COMMIT)
                .setCause(TransactionEndCause.valueOf(CAUSE_PREFIX + end.cause().name()))
                .setNext(value(end.next()))
                .build();
    }

    private static EndedTransaction ended(EndedTransactionRecord record) throws MalformedRecordException {
        return new EndedTransaction(
                record.getNumber(),
                producer(record.getProducer()),
                epoch(record.getMarkerEpoch()),
                record.getCommitted() ? Outcome.COMMIT : Outcome.ABORT,
                switch (record.getCause()) {
                    case TRANSACTION_END_CAUSE_PRODUCER -> EndCause.PRODUCER;
                    case TRANSACTION_END_CAUSE_TIMEOUT -> EndCause.TIMEOUT;
                    case TRANSACTION_END_CAUSE_TAKEOVER -> EndCause.TAKEOVER;
                    case TRANSACTION_END_CAUSE_OPERATOR -> EndCause.OPERATOR;
                    case TRANSACTION_END_CAUSE_UNSPECIFIED, UNRECOGNIZED ->
                        throw new MalformedRecordException(
                                "a transaction that ended for a cause that this version does not know");
                },
                producer(record.getNext()));
    }

    private static ProducerRecord value(Producer producer) {
        return ProducerRecord.newBuilder()
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .build();
    }

    private static Producer producer(ProducerRecord record) throws MalformedRecordException {
        return new Producer(record.getProducerId(), epoch(record.getProducerEpoch()));
    }

    private static short epoch(int epoch) throws MalformedRecordException {
        if (epoch < 0 || epoch > Short.MAX_VALUE) {
            throw new MalformedRecordException("a producer epoch beyond the range of epochs");
        }
        return (short) epoch;
    }

    private static List<TransactionTopicRecord> topics(NavigableSet<TopicPartition> partitions) {
        Map<io.weirlog.common.TopicId, TransactionTopicRecord.Builder> topics = new LinkedHashMap<>();
        for (var partition : partitions) {
            topics.computeIfAbsent(
                            partition.topicId(),
                            id -> TransactionTopicRecord.newBuilder().setTopicId(Uuids.bytes(id)))
                    .addPartitions(partition.partition());
        }
        return topics.values().stream()
                .map(TransactionTopicRecord.Builder::build)
                .toList();
    }

    private static NavigableSet<TopicPartition> partitions(List<TransactionTopicRecord> topics)
            throws MalformedRecordException {
        var partitions = new TreeSet<TopicPartition>();
        for (var topic : topics) {
            for (int number : topic.getPartitionsList()) {
                partitions.add(partition(topic.getTopicId(), number));
            }
        }
        return partitions;
    }

    private static TopicPartition partition(ByteString topicId, int number) throws MalformedRecordException {
        return Uuids.partition(topicId, number)
                .orElseThrow(() -> new MalformedRecordException("a transaction in an invalid partition"));
    }

    private static CommittedWriteRecord value(CommittedWrite write) {
        var record = CommittedWriteRecord.newBuilder()
                .setContentHash(write.key().contentHash())
                .setCommitTimeMillis(write.committedMillis())
                .setUser(write.user());
        write.records()
                .forEach(part -> record.addRecords(WrittenRecordsRecord.newBuilder()
                        .setTopicId(Uuids.bytes(part.partition().topicId()))
                        .setPartition(part.partition().partition())
                        .setBaseOffset(part.baseOffset())
                        .setRecordCount(part.records())
                        .setLeaderEpoch(part.leaderEpoch())));
        return record.build();
    }

    private static CommittedWrite write(UUID request, CommittedWriteRecord record) throws MalformedRecordException {
        List<WrittenRecords> parts = new ArrayList<>();
        for (var part : record.getRecordsList()) {
            parts.add(new WrittenRecords(
                    partition(part.getTopicId(), part.getPartition()),
                    part.getBaseOffset(),
                    part.getRecordCount(),
                    part.getLeaderEpoch()));
        }
        return new CommittedWrite(
                new WriteKey(request, record.getContentHash()), parts, record.getCommitTimeMillis(), record.getUser());
    }
}
