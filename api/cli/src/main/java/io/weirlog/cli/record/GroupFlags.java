package io.weirlog.cli.record;

import io.weirlog.client.Assignor;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.StartAt;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The options for consuming as a member of a group.
final class GroupFlags {
    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description =
                    "Consume as a member of this group, from its committed offsets, and commit the printed records."
                            + " --from applies where the group has no offset.")
    private Optional<String> group = Optional.empty();

    @Option(
            names = "--topic-pattern",
            paramLabel = "REGEX",
            description = "With --group: read all topics whose whole name matches.")
    private String topicPattern = "";

    @Option(
            names = "--instance-id",
            paramLabel = "ID",
            description = "With --group: the id of a static member, which keeps its partitions over a restart.")
    private String instanceId = "";

    @Option(
            names = "--assignor",
            paramLabel = "sticky|uniform|range",
            description = "With --group: the preferred assignor; the group uses the one that most members prefer;"
                    + " default sticky.")
    private Optional<Assignor> assignor = Optional.empty();

    @Option(
            names = "--reset-to",
            paramLabel = "earliest|latest|TIME",
            description = "With --group: where to continue if the group's offset is no longer in the log; default:"
                    + " as --from.")
    private Optional<StartAt> resetTo = Optional.empty();

    @Option(names = "--no-commit", description = "With --group: do not commit offsets.")
    private boolean noCommit;

    Optional<String> name() {
        return group;
    }

    boolean commits() {
        return !noCommit;
    }

    /// Returns whether any option that requires `--group` was given.
    boolean isChosen() {
        return hasPattern() || !instanceId.isEmpty() || assignor.isPresent() || noCommit;
    }

    Optional<StartAt> resetTo() {
        return resetTo;
    }

    boolean hasPattern() {
        return !topicPattern.isEmpty();
    }

    /// @throws IllegalArgumentException if `from` is an offset
    GroupOptions.Builder options(String name, List<String> topics, StartAt from) {
        var options = GroupOptions.builder(name)
                .topicPattern(topicPattern)
                .instanceId(instanceId)
                .start(from)
                .manualCommits();
        assignor.ifPresent(options::assignor);
        resetTo.ifPresent(options::resetTo);
        topics.forEach(options::topic);
        return options;
    }
}
