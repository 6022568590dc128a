package io.weirlog.client;

import java.util.Map;

/// An open transaction of a [TransactionalProducer], whose writes are atomic. Only the thread that runs the block may
/// use it, and only until the block returns.
public interface Transaction {
    /// Sends a record asynchronously. If the write fails, the whole transaction is aborted.
    ///
    /// @throws WeirlogException if an earlier record was not written: the transaction is aborted
    void send(ProducerRecord record);

    /// Sends text without a key.
    default void send(String topic, String value) {
        send(ProducerRecord.of(topic, value));
    }

    /// Sends text with a key.
    default void send(String topic, String key, String value) {
        send(ProducerRecord.of(topic, key, value));
    }

    /// Commits offsets of a group without members as part of this transaction. For records read by a [GroupConsumer],
    /// use [TransactionalProducer#transform].
    void commit(String groupId, Map<PartitionRef, GroupPosition> offsets);
}
