package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.MemoryShares;
import java.util.Optional;
import java.util.SortedSet;

/// One kind of state that is counted by user, and can be forgotten to make room.
interface Holdings {
    /// @param value compares entries of different users: forgetting the lower one does less harm
    record Removal(TransactionRecord record, long value) {}

    MemoryShares shares();

    /// The users who have entries that may become forgettable.
    SortedSet<String> users();

    /// The record that forgets the user's least valuable entry; empty if none is safe to forget.
    Optional<Removal> removal(String user, long wallMillis);
}
