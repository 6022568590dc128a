package io.weirlog.coordinator.transaction;

import java.util.List;

/// The answer to a request that was written as a whole, kept for when it comes again.
///
/// @param committedMillis since 1970; 0 if an older version wrote the record
/// @param user is charged for the memory
public record CommittedWrite(WriteKey key, List<WrittenRecords> records, long committedMillis, String user) {
    public CommittedWrite {
        records = List.copyOf(records);
        user = user.intern(); // All entries of a user share one string.
    }
}
