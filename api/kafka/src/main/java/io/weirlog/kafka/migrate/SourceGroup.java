package io.weirlog.kafka.migrate;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// A consumer group with its committed offsets, or a share group with its start offsets.
///
/// @param active whether it has members
/// @param offsets by topic and partition
/// @param configs those that are not at their defaults; empty if the user may not read them
public record SourceGroup(
        String name,
        Type type,
        boolean active,
        Map<String, Map<Integer, Position>> offsets,
        Optional<Map<String, String>> configs) {
    /// The group's protocol.
    public enum Type {
        CLASSIC,
        CONSUMER,
        STREAMS,
        SHARE
    }

    public SourceGroup {
        offsets = Map.copyOf(offsets);
    }

    public boolean isShared() {
        return type == Type.SHARE;
    }

    /// The position at which the group resumes reading a partition.
    ///
    /// @param offset as it was committed: Kafka also stores negative ones, and those beyond the partition's end
    /// @param note the offset's metadata string; may be empty
    /// @param lag the unfinished offsets of a share group, which Kafka reports since 4.2
    /// @param failure why a share group's acknowledgements are unknown although the user may read them
    public record Position(long offset, String note, OptionalLong lag, Optional<String> failure) {
        public Position(long offset, String note) {
            this(offset, note, OptionalLong.empty(), Optional.empty());
        }

        Position unverified(String cause) {
            return new Position(offset, note, lag, Optional.of(cause));
        }
    }
}
