package io.weirlog.cli.topic;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.OutputOption;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.Streams;
import io.weirlog.client.OngoingMove;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ReplicaMove;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import io.weirlog.server.config.Units;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine.ExitCode;

/// Shows, confirms, starts and watches reassignments. Their state is in the cluster's metadata, so a command can exit
/// and attach again.
public final class Reassigner {
    private final Streams streams;
    private final OutputOption output;
    private final WeirlogClient client;
    private final ReassignOptions options;

    public Reassigner(Streams streams, OutputOption output, WeirlogClient client, ReassignOptions options) {
        this.streams = streams;
        this.output = output;
        this.client = client;
        this.options = options;
    }

    /// Shows the plan, asks, starts the moves and watches them.
    public int run(List<ReplicaMove> plan) throws CommandFailed {
        if (plan.isEmpty()) {
            say("nothing to move", "nothing to move");
            return ExitCode.OK;
        }
        var sizes = ReplicaSizes.ask(
                client, plan.stream().map(ReplicaMove::partition).toList());
        if (!output.json() || options.dryRun()) {
            output.print(streams.out(), () -> planText(plan, sizes), () -> planJson(plan, sizes));
        }
        if (options.dryRun()) {
            return ExitCode.OK;
        }
        options.confirmation().require(streams, "Move them?", "moved");
        var targets = new TreeMap<PartitionRef, List<BrokerId>>();
        plan.forEach(move -> targets.put(move.partition(), move.target()));
        var refused = client.reassignments().start(targets);
        tell(refused);
        targets.keySet().removeAll(refused.keySet());
        if (targets.isEmpty()) {
            return ExitCode.SOFTWARE;
        }
        if (!options.waits()) {
            say(Quantities.count(targets.size(), "partition") + " being moved", "started");
            return refused.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
        }
        new ReassignmentMonitor(streams, output, client, options.timeout()).watch(targets);
        say(Quantities.count(targets.size(), "partition") + " moved", "moved");
        return refused.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    /// Watches the selected reassignments that are in progress.
    public int attach(Predicate<PartitionRef> chosen) throws CommandFailed {
        var targets = new TreeMap<PartitionRef, List<BrokerId>>();
        for (var move : ongoing(chosen)) {
            targets.put(
                    move.partition(),
                    move.replicas().stream()
                            .filter(replica -> !move.removing().contains(replica))
                            .toList());
        }
        if (targets.isEmpty()) {
            say("nothing is being moved", "nothing to move");
            return ExitCode.OK;
        }
        new ReassignmentMonitor(streams, output, client, options.timeout()).watch(targets);
        say(Quantities.count(targets.size(), "partition") + " moved", "moved");
        return ExitCode.OK;
    }

    public int status(Predicate<PartitionRef> chosen) {
        var ongoing = ongoing(chosen);
        var sizes = ReplicaSizes.ask(
                client, ongoing.stream().map(OngoingMove::partition).toList());
        var columns = new Columns<OngoingMove>()
                .partition(OngoingMove::partition)
                .column("ADDING", "adding", OngoingMove::adding, Reassigner::brokers)
                .column("REMOVING", "removing", OngoingMove::removing, Reassigner::brokers)
                .column(
                        "LEFT TO COPY",
                        "bytes_left",
                        move -> sizes.missingBytes(move.partition(), move.adding()),
                        Units::showSize);
        output.print(
                streams.out(),
                () -> ongoing.isEmpty() ? "nothing is being moved" : columns.table(ongoing),
                () -> columns.array(ongoing));
        return ExitCode.OK;
    }

    public int cancel(Predicate<PartitionRef> chosen) {
        var partitions = ongoing(chosen).stream().map(OngoingMove::partition).toList();
        if (partitions.isEmpty()) {
            say("nothing is being moved", "nothing to cancel");
            return ExitCode.OK;
        }
        var refused = client.reassignments().cancel(partitions);
        tell(refused);
        int left = partitions.size() - refused.size();
        say(Quantities.count(left, "partition") + " left where " + (left == 1 ? "it was" : "they were"), "cancelled");
        return refused.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private List<OngoingMove> ongoing(Predicate<PartitionRef> chosen) {
        return client.reassignments().ongoing().stream()
                .filter(move -> chosen.test(move.partition()))
                .toList();
    }

    private void tell(Map<PartitionRef, WeirlogException> refused) {
        refused.forEach((partition, why) -> streams.report(partition + ": " + why.getMessage()));
    }

    private void say(String text, String state) {
        output.print(streams.out(), () -> text, () -> Json.object("state", state));
    }

    // Text and JSON output.

    private static long bytes(ReplicaMove move, ReplicaSizes sizes) {
        return sizes.bytes(move.partition()) * move.adding().size();
    }

    private static Map<PartitionRef, Long> bytes(List<ReplicaMove> plan, ReplicaSizes sizes) {
        return plan.stream().collect(Collectors.toMap(ReplicaMove::partition, move -> bytes(move, sizes)));
    }

    private static long sum(Map<PartitionRef, Long> bytes) {
        return bytes.values().stream().mapToLong(Long::longValue).sum();
    }

    private static Columns<ReplicaMove> planColumns(ReplicaSizes sizes) {
        return new Columns<ReplicaMove>()
                .partition(ReplicaMove::partition)
                .column("FROM", "from", ReplicaMove::current, Reassigner::brokers)
                .column("TO", "to", ReplicaMove::target, Reassigner::brokers)
                .column("TO COPY", "bytes_to_copy", move -> bytes(move, sizes), Units::showSize);
    }

    private static String planText(List<ReplicaMove> plan, ReplicaSizes sizes) {
        var bytes = bytes(plan, sizes);
        var time = sizes.time(bytes)
                .map(duration -> ", at least " + Quantities.seconds(duration) + " as throttled")
                .orElse(", at full speed: the brokers have no throttle");
        return planColumns(sizes).table(plan) + System.lineSeparator() + Quantities.count(plan.size(), "partition")
                + ", " + Units.showSize(sum(bytes)) + " to copy" + time;
    }

    private static JsonObject planJson(List<ReplicaMove> plan, ReplicaSizes sizes) {
        var bytes = bytes(plan, sizes);
        var json = Json.object("moves", planColumns(sizes).array(plan));
        json.addProperty("bytes_to_copy", sum(bytes));
        sizes.time(bytes).ifPresent(time -> json.addProperty("seconds_min", time.toMillis() / 1_000.0));
        return json;
    }

    private static String brokers(List<BrokerId> brokers) {
        return brokers.isEmpty()
                ? "none"
                : brokers.stream().map(BrokerId::toString).collect(Collectors.joining(","));
    }
}
