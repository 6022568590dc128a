package io.weirlog.coordinator.transaction;

import java.util.List;

/// The result of a committed Write, kept to answer its retries.
///
/// @param committedMillis the commit time in milliseconds since 1970; 0 if an older version wrote the record
/// @param user is charged for the memory
public record CommittedWrite(WriteKey key, List<WrittenRecords> records, long committedMillis, String user) {
    public CommittedWrite {
        records = List.copyOf(records);
        user = user.intern(); // All entries of a user share one string.
    }
}
