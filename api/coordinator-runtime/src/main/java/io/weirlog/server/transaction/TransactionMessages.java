package io.weirlog.server.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.coordinator.transaction.WrittenRecords;
import io.weirlog.internal.v1.ProducerRef;
import io.weirlog.internal.v1.TransactionPartition;
import io.weirlog.internal.v1.WrittenPart;
import io.weirlog.server.Uuids;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// Converts the parts of transaction messages that brokers exchange.
public final class TransactionMessages {
    private TransactionMessages() {}

    public static ProducerRef producer(Producer producer) {
        return ProducerRef.newBuilder()
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .build();
    }

    public static Optional<Producer> producer(ProducerRef ref) {
        return producer(ref.getProducerId(), ref.getProducerEpoch());
    }

    /// Returns empty if the id or the epoch is out of range.
    public static Optional<Producer> producer(long id, int epoch) {
        return id >= 0 && epoch >= 0 && epoch <= Short.MAX_VALUE
                ? Optional.of(new Producer(id, (short) epoch))
                : Optional.empty();
    }

    public static TransactionPartition partition(TopicPartition partition) {
        return TransactionPartition.newBuilder()
                .setTopicId(Uuids.bytes(partition.topicId()))
                .setPartition(partition.partition())
                .build();
    }

    public static Optional<TopicPartition> partition(TransactionPartition message) {
        return Uuids.partition(message.getTopicId(), message.getPartition());
    }

    /// Returns empty if any partition is invalid or listed twice.
    public static Optional<NavigableSet<TopicPartition>> partitions(List<TransactionPartition> messages) {
        var all = new TreeSet<TopicPartition>();
        messages.forEach(message -> partition(message).ifPresent(all::add));
        return all.size() == messages.size() ? Optional.of(all) : Optional.empty();
    }

    public static WrittenPart written(WrittenRecords records) {
        return WrittenPart.newBuilder()
                .setPartition(partition(records.partition()))
                .setBaseOffset(records.baseOffset())
                .setRecordCount(records.records())
                .setLeaderEpoch(records.leaderEpoch())
                .build();
    }

    public static List<WrittenRecords> written(List<WrittenPart> parts) {
        return parts.stream()
                .flatMap(part -> partition(part.getPartition()).stream()
                        .map(id -> new WrittenRecords(
                                id, part.getBaseOffset(), part.getRecordCount(), part.getLeaderEpoch())))
                .toList();
    }
}
