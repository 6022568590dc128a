package io.weirlog.server.partition;

import io.weirlog.common.TopicPartition;
import io.weirlog.replication.append.InTransaction;

/// The simulator's way to ask about transactions as a broker does for the batches of its clients.
public final class GatePort {
    private GatePort() {}

    /// What a batch of this producer has to do with a transaction.
    ///
    /// @param joins whether the batch makes the partition a part of the transaction
    public static InTransaction of(
            OpenTransactions transactions,
            String transactionalId,
            long producerId,
            short epoch,
            TopicPartition partition,
            boolean joins) {
        return new InTransaction.Part(
                new TransactionGate(transactions, transactionalId, producerId, epoch, partition, joins, false));
    }
}
