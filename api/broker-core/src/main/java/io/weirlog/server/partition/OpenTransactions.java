package io.weirlog.server.partition;

import io.weirlog.common.TopicPartition;
import java.util.concurrent.CompletableFuture;

/// Checks whether a transaction is open, before its first batch in a partition is appended. Thread-safe.
public interface OpenTransactions {
    /// Reports every transaction as not open.
    OpenTransactions NONE = (_, _, _, _, _) -> CompletableFuture.completedFuture(new Confirmation.NotOpen());

    /// Checks the transaction without blocking. If the previous one is still ending, the answer waits for its markers.
    ///
    /// @param join whether to add the partition to the transaction (KIP-890), or only to look whether it was added
    CompletableFuture<Confirmation> confirm(
            String transactionalId, long producerId, short epoch, TopicPartition id, boolean join);

    sealed interface Confirmation {
        /// @param transaction the number of the transaction: the one that its markers carry
        record Open(int transaction) implements Confirmation {}

        record NotOpen() implements Confirmation {}

        /// Another instance has taken over the transactional id.
        record Fenced(short currentEpoch) implements Confirmation {}

        /// The state of the transaction cannot be determined right now.
        record Unavailable(String why) implements Confirmation {}
    }
}
