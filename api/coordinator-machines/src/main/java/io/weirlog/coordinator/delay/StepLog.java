package io.weirlog.coordinator.delay;

import java.util.List;

/// The log of one step, as its leader sees it during one leader epoch. Each method may throw if the epoch is over or
/// the disk fails.
public interface StepLog {
    sealed interface Entry {}

    /// @param enteredMillis when the leader appended the parcel
    record Held(long offset, long enteredMillis, DelayedBatch parcel) implements Entry {}

    /// @param cursor all parcels before this offset have left the step
    /// @param droppedRecords how many records the step has ever dropped because their topic was deleted
    /// @param drops those of `droppedRecords` that belong to the latest topics, the latest last
    record Checkpoint(long cursor, long droppedRecords, List<Drop> drops) implements Entry {}

    record Drop(String topic, long records) {}

    /// @param next where the next read begins
    record Page(List<Entry> entries, long next) {}

    int leaderEpoch();

    long startOffset();

    /// All transactions before this offset are decided.
    long stableOffset();

    /// Returns the log end offset, including uncommitted records.
    long endOffset();

    /// Reads a bounded number of committed entries.
    ///
    /// @param from before [#stableOffset]
    Page read(long from);
}
