package io.weirlog.client;

import java.util.List;

/// The records that a change of a topic's configs would delete. All counts are offsets, so compaction and transactions
/// leave fewer records.
///
/// @param records the records that the next check of retention deletes
/// @param recordsMax the same, and those that the change may delete later
/// @param totalRecords all records of the counted partitions; 0 for a change that cannot delete any
/// @param uncountedPartitions the partitions that the counts lack
/// @param warnings sentences for people; empty if the change deletes nothing
public record DeletionEstimate(
        long records, long recordsMax, long totalRecords, int uncountedPartitions, List<String> warnings) {
    public DeletionEstimate {
        warnings = List.copyOf(warnings);
    }
}
