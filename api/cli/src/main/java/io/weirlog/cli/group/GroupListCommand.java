package io.weirlog.cli.group;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.client.GroupDescription;
import io.weirlog.client.GroupListing;
import io.weirlog.client.Groups;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(
        name = "list",
        description = {
            "List all groups with their lag. A dash means that the lag is unknown.",
            "If a broker that coordinates groups is unreachable, the list lacks its groups, and the"
                    + " command exits with 1."
        })
final class GroupListCommand extends ClientCommand {
    private static final int CALLS_MAX = 16;
    /// Bounds the wait for lags, because a hanging leader delays the answer for each group that reads from it.
    private static final long LAGS_SECONDS_MAX = 10;

    private static final Columns<Row> COLUMNS = new Columns<Row>()
            .column("GROUP", "group", row -> row.group.group())
            .column("STATE", "state", row -> GroupOutput.state(row.group.state()))
            .column("MEMBERS", "members", row -> row.group.members())
            .column("COORDINATOR", "coordinator", row -> row.group.coordinator().broker())
            .column("LAG", "lag_records", Row::lag)
            .textOnly("BEHIND FOR", row -> row.age.map(GroupOutput::age))
            .jsonOnly("lag_age_ms", row -> row.age.map(Duration::toMillis));

    /// Keeps only sums, because the partitions of all groups may not fit into the heap.
    private record Row(GroupListing group, OptionalLong lag, Optional<Duration> age) {
        /// @param partitions empty if the group could not be described
        static Row of(GroupListing group, List<GroupDescription.Partition> partitions) {
            // A partial sum would understate the lag.
            if (partitions.stream().anyMatch(one -> one.lagRecords().isEmpty())) {
                return new Row(group, OptionalLong.empty(), Optional.empty());
            }
            return new Row(
                    group,
                    partitions.stream()
                            .flatMapToLong(one -> one.lagRecords().stream())
                            .reduce(Long::sum),
                    partitions.stream().flatMap(one -> one.lagAge().stream()).max(Comparator.naturalOrder()));
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        try (var client = bootstrap.client()) {
            var list = client.groups().list();
            var rows = rows(client.groups(), list.groups());
            print(COLUMNS, rows);
            list.missing().forEach(why -> streams().report("groups may be missing: " + why.getMessage()));
            return list.missing().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    private static List<Row> rows(Groups groups, List<GroupListing> listed) throws InterruptedException {
        var calls = listed.stream()
                .<Callable<Row>>map(
                        one -> () -> Row.of(one, groups.describe(one.group()).partitions()))
                .toList();
        try (var threads = Executors.newFixedThreadPool(CALLS_MAX)) {
            var answers = threads.invokeAll(calls, LAGS_SECONDS_MAX, TimeUnit.SECONDS);
            return IntStream.range(0, listed.size())
                    .mapToObj(i -> answers.get(i).state() == Future.State.SUCCESS
                            ? answers.get(i).resultNow()
                            : Row.of(listed.get(i), List.of()))
                    .toList();
        }
    }
}
