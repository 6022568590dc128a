package io.weirlog.replication.append;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The part that an append plays in its producer's transaction: a data batch or a marker.
public sealed interface InTransaction permits InTransaction.Part, MarkerAppend {
    /// A data batch of a transaction.
    ///
    /// @param gate asked before the batch begins the transaction in its partition
    record Part(Gate gate) implements InTransaction {}

    /// Verifies that a transaction is open. Without this check, a batch that arrives after its transaction has ended
    /// would begin a hanging transaction, which blocks all readers of committed records (KIP-890).
    @FunctionalInterface
    interface Gate {
        /// Asks whether the batch's transaction is open and includes the partition. It runs on the partition's owner
        /// thread, and must not block.
        ///
        /// @return completes on any thread: empty if the transaction is open, otherwise the refusal. After
        ///     [AppendRefusal.TransactionUnconfirmed] the gate is asked again until the append's deadline
        CompletableFuture<Optional<AppendRefusal>> ask();

        /// The transactional id that the writer names, if the gate must confirm that it has the batch's producer id. If
        /// it is empty, any writer may add to a transaction that is open in the partition.
        default Optional<String> claim() {
            return Optional.empty();
        }
    }
}
