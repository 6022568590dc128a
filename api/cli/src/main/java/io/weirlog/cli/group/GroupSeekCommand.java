package io.weirlog.cli.group;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.client.GroupSeek;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.SeekOutcome;
import io.weirlog.client.SeekTo;
import io.weirlog.client.StartAt;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "seek",
        description = {
            "Reset the offsets of a group that has no members. Shows the old and new offsets, and asks"
                    + " for confirmation.",
            "Exits with 1 if this fails for any partition."
        })
final class GroupSeekCommand extends ClientCommand {
    private static final Columns<SeekOutcome> COLUMNS = new Columns<SeekOutcome>()
            .partition(SeekOutcome::partition)
            .column("OLD OFFSET", "old_offset", SeekOutcome::before)
            .column("NEW OFFSET", "new_offset", SeekOutcome::after)
            .jsonOnly("problem", GroupSeekCommand::why);

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Parameters(paramLabel = "NAME", description = "The name of the group; it is created if it does not exist.")
    private String name = "";

    @Option(names = "--topic", required = true, paramLabel = "NAME", description = "The topic.")
    private String topic = "";

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Only this partition; may be repeated. Default: all partitions.")
    private TreeSet<Integer> partitions = new TreeSet<>();

    @ArgGroup(multiplicity = "1")
    private Destination destination = new Destination();

    @Option(names = "--dry-run", description = "Only show the new offsets.")
    private boolean dryRun;

    /// These options are mutually exclusive.
    private static final class Destination {
        @Option(
                names = "--to",
                paramLabel = "earliest|latest|OFFSET|TIME",
                description = "The new position: the start or end of the partition, an offset, or a time. A time"
                        + " selects the first record at or after that time.")
        private @Nullable StartAt position;

        @Option(
                names = "--age",
                paramLabel = "DURATION",
                description = "Move to the first record that is at most this old, such as 30m.")
        private @Nullable Duration age;

        @Option(
                names = "--shift-by",
                paramLabel = "N",
                description = "Move the committed offset forward by N, or back if N is negative.")
        private @Nullable Long shift;

        SeekTo seekTo() {
            return Optional.ofNullable(position)
                    .map(SeekTo::position)
                    .or(() -> Optional.ofNullable(age).map(SeekTo::age))
                    .or(() -> Optional.ofNullable(shift).map(SeekTo::shift))
                    .orElseThrow();
        }
    }

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var groups = client.groups();
            if (dryRun) {
                return tell(groups.planSeek(name, wanted()));
            }
            if (confirmation.isGiven()) {
                return tell(groups.seek(name, wanted()));
            }
            var plan = groups.planSeek(name, wanted());
            if (!output.json()) {
                streams().out().println(COLUMNS.table(plan));
            }
            var shown = shown(plan);
            if (shown.isEmpty() || !Confirmation.ask(streams(), "Set them?")) {
                var _ = complain(plan);
                throw shown.isEmpty()
                        ? new CommandFailed("nothing was set: no partition's offset can be changed")
                        : Confirmation.declined("set");
            }
            // Set exactly the offsets that were shown, even if records have arrived or aged since.
            return Math.max(complain(plan), tell(groups.seek(name, shown)));
        }
    }

    private List<GroupSeek> wanted() {
        var to = destination.seekTo();
        return partitions.isEmpty()
                ? List.of(GroupSeek.topic(topic, to))
                : partitions.stream()
                        .map(partition -> GroupSeek.partition(new PartitionRef(topic, partition), to))
                        .toList();
    }

    private static List<GroupSeek> shown(List<SeekOutcome> plan) {
        return plan.stream()
                .filter(one -> one.after().isPresent())
                .map(one -> GroupSeek.partition(
                        one.partition(),
                        SeekTo.position(StartAt.offset(one.after().getAsLong()))))
                .toList();
    }

    private int tell(List<SeekOutcome> outcomes) {
        print(COLUMNS, outcomes);
        return complain(outcomes);
    }

    /// Reports the refused partitions, and returns the exit code.
    private int complain(List<SeekOutcome> outcomes) {
        int code = ExitCode.OK;
        for (var outcome : outcomes) {
            if (outcome.refused().isPresent()) {
                code = ExitCode.SOFTWARE;
                streams().report(outcome.partition() + ": " + why(outcome));
            }
        }
        return code;
    }

    private static String why(SeekOutcome outcome) {
        return outcome.refused()
                .map(why -> ErrorLines.oneLine(String.valueOf(why.getMessage())))
                .orElse("");
    }
}
