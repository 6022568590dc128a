package io.weirlog.replication.append;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// What an append has to do with a transaction of its producer.
public sealed interface InTransaction permits InTransaction.Part, MarkerAppend {
    /// The batch is a part of one.
    ///
    /// @param gate asked before the batch begins the transaction in its partition
    record Part(Gate gate) implements InTransaction {}

    /// Knows whether a transaction is open. Otherwise a batch that comes after the end of its transaction would begin
    /// one that nobody ends, and keep all readers of committed records from going on (KIP-890).
    @FunctionalInterface
    interface Gate {
        /// Asks whether the batch's transaction is open, and has the partition in it. On the partition's owner thread:
        /// it must not block.
        ///
        /// @return completes on any thread: empty if it is, or why the batch is not to be appended. After
        ///     [AppendRefusal.TransactionUnconfirmed] it is asked again, as long as the append has time
        CompletableFuture<Optional<AppendRefusal>> ask();

        /// The transactional id that the writer names, if the gate must confirm that it has the batch's producer id.
        /// Empty: any writer may add to a transaction that is open in the partition.
        default Optional<String> claim() {
            return Optional.empty();
        }
    }
}
