package io.weirlog.cli.migrate;

import java.util.List;
import java.util.Optional;

/// The result of a migration, with topics and groups sorted by name.
public record MigrationResult(List<Topic> topics, List<Group> groups) {
    public MigrationResult {
        topics = List.copyOf(topics);
        groups = List.copyOf(groups);
    }

    public enum State {
        /// The copy has caught up with Kafka, and is closed to writers.
        COPIED,
        /// The copy is complete and open to writers.
        OPEN,
        /// The topic is open to writers, but records or readers have stayed behind in Kafka.
        INCOMPLETE,
        /// The copy stays closed, for the reason in `problem`.
        FAILED
    }

    /// @param copied offsets that were copied by this run
    /// @param compared records that were compared by this run
    /// @param notes the differences from Kafka that this run introduced
    public record Topic(
            String name,
            int partitions,
            long copied,
            long compared,
            State state,
            Optional<String> problem,
            List<String> notes) {}

    /// @param partitions the number of partitions whose offsets were copied
    public record Group(String name, int partitions, Optional<String> problem) {}

    public boolean isComplete() {
        return topics.stream().allMatch(topic -> topic.problem().isEmpty())
                && groups.stream().allMatch(group -> group.problem().isEmpty());
    }
}
