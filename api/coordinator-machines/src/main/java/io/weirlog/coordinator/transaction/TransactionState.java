package io.weirlog.coordinator.transaction;

import io.weirlog.common.Invariant;
import java.util.Optional;
import java.util.UUID;

/// The persistent state of one transactional id.
///
/// @param producer the id and epoch that may write now, or once the ending transaction is complete
/// @param transactions the number of transactions begun under the producer id, which is also the number of the open one
/// @param timeoutMillis how long a transaction may be open
/// @param last the transaction that was ended last
/// @param request the id of the last Init request, so that its retry changes nothing
/// @param usedMillis the time of the last change, in epoch milliseconds
/// @param metadataIndex the index of the metadata that contained the partitions; only newer metadata can prove a
///     deletion
/// @param user is charged for the memory: the one who made the id, or who sent the Write that it carries out
public record TransactionState(
        Producer producer,
        int transactions,
        int timeoutMillis,
        Phase phase,
        Optional<EndedTransaction> last,
        Optional<UUID> request,
        long usedMillis,
        long metadataIndex,
        String user) {
    public TransactionState {
        Invariant.check(!(phase instanceof Phase.Ending) || last.isPresent(), "a transaction ends without an end");
        Invariant.check(producer.epoch() <= Producer.EPOCH_MAX, "a producer in epoch %s", producer.epoch());
        Invariant.check(transactions >= 0, "%s transactions", transactions);
        user = user.intern(); // All entries of a user share one string.
    }

    /// Returns whether all markers of the last transaction are written.
    boolean isLastVisible() {
        return !(phase instanceof Phase.Ending);
    }

    TransactionState in(Phase next, long nowMillis) {
        return new TransactionState(
                producer, transactions, timeoutMillis, next, last, request, nowMillis, metadataIndex, user);
    }

    TransactionState ended(EndedTransaction end, Phase next, long nowMillis) {
        return new TransactionState(
                end.next(),
                end.next().id() == producer.id() ? transactions : 0,
                timeoutMillis,
                next,
                Optional.of(end),
                request,
                nowMillis,
                metadataIndex,
                user);
    }
}
