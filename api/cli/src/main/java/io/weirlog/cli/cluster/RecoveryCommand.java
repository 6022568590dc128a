package io.weirlog.cli.cluster;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.Calls;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.Uuids;
import io.weirlog.v1.ChooseLogRequest;
import io.weirlog.v1.ConflictingLog;
import io.weirlog.v1.ContinueRecoveryRequest;
import io.weirlog.v1.ContinueRecoveryResponse;
import io.weirlog.v1.DescribeRecoveryRequest;
import io.weirlog.v1.DescribeRecoveryResponse;
import io.weirlog.v1.EndRecoveryRequest;
import io.weirlog.v1.RecoveryServiceGrpc;
import io.weirlog.v1.StopReason;
import io.weirlog.v1.StoppedPartition;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The client repeats a request whose answer is late, and the repetition finds nothing left to change. So the
/// commands also read the status to tell what they have changed.
@Command(
        name = "recovery",
        description = "Recover from metadata that went back to an older state.",
        subcommands = {
            RecoveryCommand.Status.class,
            RecoveryCommand.Continue.class,
            RecoveryCommand.Choose.class,
            RecoveryCommand.ChooseHistory.class,
            RecoveryCommand.End.class
        })
public final class RecoveryCommand {
    @Command(
            name = "status",
            description = "Show what the cluster recovery has found, what is lost, and what to do" + " next.")
    static final class Status extends ClientCommand {
        @Override
        public Integer call() {
            try (var client = bootstrap.client()) {
                var recovery = status(client.calls());
                print(new RecoveryText(recovery)::status, () -> RecoveryJson.of(recovery));
            }
            return ExitCode.OK;
        }
    }

    @Command(
            name = "continue",
            description = {
                "Continue the recovery without the brokers that are down.",
                "Partitions resume without the records that only those brokers have."
            })
    static final class Continue extends ClientCommand {
        private static final Duration PAUSE = Duration.ofMillis(500);
        private static final int PAUSES_MAX = 60;

        @Override
        public Integer call() throws CommandFailed, InterruptedException {
            try (var client = bootstrap.client()) {
                var before = readStatus(client.calls());
                var brokers = skipAbsentBrokers(client.calls());
                var skipped = new TreeSet<>(brokers.getSkippedBrokerIdsList());
                // Retry, because a lost broker counts as in service until its session ends.
                for (int pauses = 0; !brokers.getAwaitedBrokerIdsList().isEmpty(); pauses++) {
                    if (pauses == PAUSES_MAX) {
                        throw new CommandFailed(
                                "the recovery still waits for "
                                        + RecoveryText.brokers(brokers.getAwaitedBrokerIdsList())
                                        + ", and skips no broker in service: check that broker's log or stop it, and try again");
                    }
                    Thread.sleep(PAUSE);
                    brokers = skipAbsentBrokers(client.calls());
                    skipped.addAll(brokers.getSkippedBrokerIdsList());
                }
                // The answers also omit a broker that was fenced between a request and its commit.
                if (before.isPresent()) {
                    readStatus(client.calls()).stream()
                            .flatMap(after -> after.getSkippedBrokerIdsList().stream())
                            .filter(broker ->
                                    !before.get().getSkippedBrokerIdsList().contains(broker))
                            .forEach(skipped::add);
                }
                print(
                        () -> skipped.isEmpty()
                                ? "no recovery waits for a broker"
                                : "the recovery continues without " + RecoveryText.brokers(skipped),
                        () -> Json.object("skipped_brokers", Json.array(skipped, JsonPrimitive::new)));
            }
            return ExitCode.OK;
        }
    }

    @Command(
            name = "choose",
            description = {
                "Resume a partition whose replicas have conflicting logs, by choosing one broker's log.",
                "The other brokers keep their logs as *.stray directories."
            })
    static final class Choose extends ClientCommand {
        private static final Pattern PARTITION = Pattern.compile("(.+)-(\\d{1,9})");

        @Parameters(paramLabel = "TOPIC-PARTITION", description = "The partition, such as orders-0.")
        private String name = "";

        @Option(
                names = "--broker",
                required = true,
                paramLabel = "ID",
                description = "The broker with whose log the" + " partition continues.")
        private int broker;

        @Override
        public Integer call() throws CommandFailed {
            var parts = PARTITION.matcher(name);
            if (!parts.matches()) {
                throw new CommandFailed(name + " is not a partition: name the topic and the number, as in orders-0");
            }
            var partition = new PartitionRef(parts.group(1), Integer.parseInt(parts.group(2)));
            try (var client = bootstrap.client()) {
                int chosen = Converters.brokerId(broker).value();
                boolean hadConflict = readStatus(client.calls()).stream()
                        .flatMap(status -> conflicts(status).stream())
                        .anyMatch(one -> RecoveryText.partition(one).equals(partition));
                boolean changed = choose(client.calls(), partition, chosen) || hadConflict;
                print(
                        () -> changed
                                ? name + " resumes with the log of broker " + broker + "; the others are kept as strays"
                                : "broker " + broker + " already leads " + name,
                        () -> Json.object("changed", new JsonPrimitive(changed)));
            }
            return ExitCode.OK;
        }
    }

    @Command(
            name = "choose-history",
            description = {
                "Resume all partitions whose replicas have conflicting logs, by choosing the logs of one"
                        + " metadata lineage.",
                "The other brokers keep their logs as *.stray directories."
            })
    static final class ChooseHistory extends ClientCommand {
        enum History {
            CURRENT,
            LOST
        }

        @Parameters(
                paramLabel = "HISTORY",
                description = "The metadata lineage with whose logs the partitions" + " continue: 'current' or 'lost'.")
        private History kept = History.CURRENT;

        @Override
        public Integer call() throws CommandFailed {
            try (var client = bootstrap.client()) {
                var resumed = chooseAll(client.calls());
                var label = kept.name().toLowerCase(Locale.ROOT);
                print(
                        () -> resumed.isEmpty()
                                ? "no partition has resumed"
                                : "the logs of the " + label + " history stay in "
                                        + Quantities.count(resumed.size(), "partition")
                                        + "; the others are kept as strays",
                        () -> Json.object("resumed_partitions", new JsonPrimitive(resumed.size())));
                // The broker that answers may not have seen the choices yet.
                var left = conflicts(status(client.calls())).stream()
                        .map(RecoveryText::partition)
                        .filter(partition -> !resumed.contains(partition))
                        .findFirst();
                if (left.isPresent()) {
                    throw new CommandFailed(left.get() + " has no single log of the " + label
                            + " history on a running broker: see weirlog recovery status, and choose a broker");
                }
            }
            return ExitCode.OK;
        }

        /// Returns the partitions that have resumed.
        private Set<PartitionRef> chooseAll(Calls calls) {
            var resumed = new HashSet<PartitionRef>();
            // A status lists a limited number of conflicts.
            for (int before = -1; resumed.size() > before; ) {
                before = resumed.size();
                for (var conflict : conflicts(status(calls))) {
                    var partition = RecoveryText.partition(conflict);
                    var best = bestLog(conflict.getLogsList());
                    if (best.isPresent() && resumed.add(partition)) {
                        choose(calls, partition, best.get().getBrokerId());
                    }
                }
            }
            return resumed;
        }

        /// Returns empty if no running broker has a log of the kept history, or all logs count as that history.
        private Optional<ConflictingLog> bestLog(List<ConflictingLog> logs) {
            boolean isLost = kept == History.LOST;
            return logs.stream()
                    .filter(log -> log.getMostComplete() && log.getLostHistory() == isLost)
                    .filter(_ -> logs.stream().anyMatch(other -> other.getLostHistory() != isLost))
                    .findFirst();
        }
    }

    @Command(
            name = "end",
            description = "End the recovery. Afterwards, retention and compaction resume deleting" + " records.")
    static final class End extends ClientCommand {
        @Option(
                names = "--skip-resume",
                description = "End the recovery even though you have not run `archive resume`. Readers may then skip"
                        + " the records that the lost metadata lineage has archived.")
        private boolean skipResume;

        @Mixin
        private final Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() throws CommandFailed {
            try (var client = bootstrap.client()) {
                var text = new RecoveryText(status(client.calls()));
                var recovery = text.recovery();
                if (recovery.getOpen()) {
                    if (text.isBlocked() || (text.needsResume() && !skipResume)) {
                        throw new CommandFailed(
                                ("the recovery cannot end yet. " + text.next() + "\n" + text.archive()).strip());
                    }
                    confirmation.require(streams(), text.findings() + "\n\nEnd the recovery?", "changed");
                    // The metadata can be rolled back again while the prompt waits for an answer.
                    if (!isSame(status(client.calls()), recovery)) {
                        throw new CommandFailed("the recovery has changed meanwhile: see weirlog recovery status");
                    }
                }
                var end = EndRecoveryRequest.newBuilder()
                        .setRequestId(newRequestId())
                        .setSkipResume(skipResume);
                // A broker that knows this recovery and finds none open has seen its end.
                boolean changed = recovery.getOpen()
                        && (client.calls()
                                        .call(RecoveryServiceGrpc.getEndRecoveryMethod(), end.build())
                                        .getChanged()
                                || readStatus(client.calls())
                                        .filter(after -> !after.getOpen() && isSame(after, recovery))
                                        .isPresent());
                print(
                        () -> changed ? "the recovery has ended" : "no recovery is open",
                        () -> Json.object("changed", new JsonPrimitive(changed)));
            }
            return ExitCode.OK;
        }
    }

    private static DescribeRecoveryResponse status(Calls calls) {
        return calls.call(
                RecoveryServiceGrpc.getDescribeRecoveryMethod(), DescribeRecoveryRequest.getDefaultInstance());
    }

    private static List<StoppedPartition> conflicts(DescribeRecoveryResponse status) {
        return new RecoveryText(status).stopped(StopReason.STOP_REASON_CONFLICT);
    }

    private static boolean isSame(DescribeRecoveryResponse one, DescribeRecoveryResponse other) {
        return one.getOpenTime().equals(other.getOpenTime())
                && one.getForced() == other.getForced()
                && one.getFormerIndex() == other.getFormerIndex()
                && one.getSeenIndex() == other.getSeenIndex();
    }

    private static ContinueRecoveryResponse skipAbsentBrokers(Calls calls) {
        var request = ContinueRecoveryRequest.newBuilder().setRequestId(newRequestId());
        return calls.call(RecoveryServiceGrpc.getContinueRecoveryMethod(), request.build());
    }

    /// Returns false if the broker was the leader already.
    private static boolean choose(Calls calls, PartitionRef partition, int broker) {
        var request = ChooseLogRequest.newBuilder()
                .setRequestId(newRequestId())
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setBrokerId(broker);
        return calls.call(RecoveryServiceGrpc.getChooseLogMethod(), request.build())
                .getChanged();
    }

    private static ByteString newRequestId() {
        return Uuids.bytes(UUID.randomUUID());
    }

    /// Returns the status for the wording of a result. A change must not fail because the status cannot be read.
    private static Optional<DescribeRecoveryResponse> readStatus(Calls calls) {
        try {
            return Optional.of(status(calls));
        } catch (WeirlogException _) {
            return Optional.empty();
        }
    }
}
