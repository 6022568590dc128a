package io.weirlog.kafka.migrate;

import java.util.Map;

/// A consumer group with its committed offsets.
///
/// @param active whether it has members
/// @param offsets by topic and partition
public record SourceGroup(String name, boolean active, Map<String, Map<Integer, Position>> offsets) {
    public SourceGroup {
        offsets = Map.copyOf(offsets);
    }

    /// The position at which the group resumes reading a partition.
    ///
    /// @param offset as it was committed: Kafka also stores negative ones, and those beyond the partition's end
    /// @param note the offset's metadata string; may be empty
    public record Position(long offset, String note) {}
}
