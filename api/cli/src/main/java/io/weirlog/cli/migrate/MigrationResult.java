package io.weirlog.cli.migrate;

import java.util.List;
import java.util.Optional;

/// The result of a migration.
///
/// @param topics in the order of their names
/// @param groups the same
public record MigrationResult(List<Topic> topics, List<Group> groups) {
    public MigrationResult {
        topics = List.copyOf(topics);
        groups = List.copyOf(groups);
    }

    public enum State {
        /// Copied as far as Kafka has it, and closed to writers.
        COPIED,
        /// Everything is there, and writers may come.
        OPEN,
        /// It stays closed; the problem says why.
        FAILED
    }

    /// @param copied offsets that were copied by this run
    /// @param compared records that were compared by this run
    /// @param notes what this run has made different from Kafka
    public record Topic(
            String name,
            int partitions,
            long copied,
            long compared,
            State state,
            Optional<String> problem,
            List<String> notes) {}

    /// @param partitions of which offsets were taken over
    public record Group(String name, int partitions, Optional<String> problem) {}

    public boolean isComplete() {
        return topics.stream().allMatch(topic -> topic.problem().isEmpty())
                && groups.stream().allMatch(group -> group.problem().isEmpty());
    }
}
