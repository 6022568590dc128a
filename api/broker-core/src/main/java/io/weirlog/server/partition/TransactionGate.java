package io.weirlog.server.partition;

import io.weirlog.common.TopicPartition;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.InTransaction;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Asks the transactions' coordinator about the transaction of one batch.
///
/// @param joins see [BatchAppend]
/// @param exclusive whether only writers that name this transactional id may add to the transaction
record TransactionGate(
        OpenTransactions transactions,
        String transactionalId,
        long producerId,
        short epoch,
        TopicPartition id,
        boolean joins,
        boolean exclusive)
        implements InTransaction.Gate {
    /// Returns the transaction check for a batch; empty if the batch is not transactional.
    static Optional<InTransaction> of(BatchAppend append, OpenTransactions transactions, boolean exclusive) {
        if (append.transactionalId().isEmpty()) {
            return Optional.empty();
        }
        var header = RecordBatch.of(append.batch().buffer());
        return Optional.of(new InTransaction.Part(new TransactionGate(
                transactions,
                append.transactionalId().get(),
                header.producerId(),
                header.producerEpoch(),
                append.id(),
                append.joins(),
                exclusive)));
    }

    @Override
    public Optional<String> claim() {
        return exclusive ? Optional.of(transactionalId) : Optional.empty();
    }

    @Override
    public CompletableFuture<Optional<AppendRefusal>> ask() {
        return transactions
                .confirm(transactionalId, producerId, epoch, id, joins)
                .thenApply(confirmation -> switch (confirmation) {
                    case OpenTransactions.Confirmation.Open _ -> Optional.empty();
                    case OpenTransactions.Confirmation.NotOpen() -> Optional.of(new AppendRefusal.TransactionNotOpen());
                    case OpenTransactions.Confirmation.Fenced(var current) ->
                        Optional.of(new AppendRefusal.ProducerFenced(current, epoch));
                    case OpenTransactions.Confirmation.Unavailable(var why) ->
                        Optional.of(new AppendRefusal.TransactionUnconfirmed(why));
                });
    }
}
