package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.MemoryShares;
import java.util.Optional;
import java.util.SortedSet;

/// One kind of state whose memory is counted by user, and whose entries can be evicted.
interface Holdings {
    /// @param value ranks the entries of different users: evicting one with a lower value does less harm
    record Removal(TransactionRecord record, long value) {}

    MemoryShares shares();

    /// Returns the users whose entries may become evictable.
    SortedSet<String> users();

    /// Returns the record that evicts the user's least valuable entry; empty if none is safe to evict.
    Optional<Removal> removal(String user, long wallMillis);
}
