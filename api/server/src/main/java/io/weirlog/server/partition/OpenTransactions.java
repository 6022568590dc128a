package io.weirlog.server.partition;

import io.weirlog.common.TopicPartition;
import java.util.concurrent.CompletableFuture;

/// Says whether a transaction is open, before its first batch in a partition is appended. Thread-safe.
public interface OpenTransactions {
    /// There are none.
    OpenTransactions NONE = (_, _, _, _, _) -> CompletableFuture.completedFuture(new Confirmation.NotOpen());

    /// Does not block. While the transaction before is about to end, the answer waits for its markers.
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

        /// Nobody can tell at the moment.
        record Unavailable(String why) implements Confirmation {}
    }
}
