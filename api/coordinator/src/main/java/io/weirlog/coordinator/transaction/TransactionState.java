package io.weirlog.coordinator.transaction;

import io.weirlog.common.Invariant;
import java.util.Optional;
import java.util.UUID;

/// One transactional id as its record has it.
///
/// @param producer who may write now, or once what is ending has ended
/// @param transactions how many were begun under the producer's id: the number of the open one, if one is
/// @param timeoutMillis how long a transaction may be open
/// @param last the transaction that was ended last
/// @param request that made the id, or took it over last; the same one again changes nothing
/// @param usedMillis of the last change, since 1970
/// @param metadataIndex of the metadata that the partitions were found in: only newer ones can tell that one is gone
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

    /// Whether all partitions know how the last transaction has ended.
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
