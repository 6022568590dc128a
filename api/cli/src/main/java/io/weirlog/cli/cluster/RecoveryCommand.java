package io.weirlog.cli.cluster;

import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.Recoveries;
import io.weirlog.client.RecoveryDescription;
import io.weirlog.client.WeirlogException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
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
                var outlook = client.recoveries().outlook();
                print(new RecoveryText(outlook)::status, () -> RecoveryJson.of(outlook));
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
                var before = readStatus(client.recoveries());
                var brokers = client.recoveries().skipAbsentBrokers();
                var skipped = new TreeSet<>(brokers.skipped());
                // Retry, because a lost broker counts as in service until its session ends.
                for (int pauses = 0; !brokers.awaited().isEmpty(); pauses++) {
                    if (pauses == PAUSES_MAX) {
                        throw new CommandFailed(
                                "the recovery still waits for " + RecoveryText.brokers(brokers.awaited())
                                        + ", and skips no broker in service: check that broker's log or stop it, and try again");
                    }
                    Thread.sleep(PAUSE);
                    brokers = client.recoveries().skipAbsentBrokers();
                    skipped.addAll(brokers.skipped());
                }
                // The answers also omit a broker that was fenced between a request and its commit.
                if (before.isPresent()) {
                    readStatus(client.recoveries()).stream()
                            .flatMap(after -> after.brokers().skipped().stream())
                            .filter(broker -> !before.get().brokers().skipped().contains(broker))
                            .forEach(skipped::add);
                }
                print(
                        () -> skipped.isEmpty()
                                ? "no recovery waits for a broker"
                                : "the recovery continues without " + RecoveryText.brokers(skipped),
                        () -> Json.object("skipped_brokers", Json.ids(skipped)));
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
                var chosen = Converters.brokerId(broker);
                boolean hadConflict = readStatus(client.recoveries()).stream()
                        .flatMap(status -> status.stopped().stream())
                        .filter(one -> one.reason() == RecoveryDescription.Reason.CONFLICT)
                        .anyMatch(one -> one.partition().equals(partition));
                boolean changed = client.recoveries().choose(partition, chosen) || hadConflict;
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
        @Parameters(
                paramLabel = "HISTORY",
                description = "The metadata lineage with whose logs the partitions" + " continue: 'current' or 'lost'.")
        private Recoveries.History kept = Recoveries.History.CURRENT;

        @Override
        public Integer call() throws CommandFailed {
            try (var client = bootstrap.client()) {
                var resumed = client.recoveries().choose(kept);
                var label = kept.name().toLowerCase(Locale.ROOT);
                print(
                        () -> resumed.isEmpty()
                                ? "no partition has resumed"
                                : "the logs of the " + label + " history stay in "
                                        + Quantities.count(resumed.size(), "partition")
                                        + "; the others are kept as strays",
                        () -> Json.object("resumed_partitions", new JsonPrimitive(resumed.size())));
                // The broker that answers may not have seen the choices yet.
                var left = client.recoveries().describe().stopped().stream()
                        .filter(one -> one.reason() == RecoveryDescription.Reason.CONFLICT)
                        .map(RecoveryDescription.Stopped::partition)
                        .filter(partition -> !resumed.contains(partition))
                        .findFirst();
                if (left.isPresent()) {
                    throw new CommandFailed(left.get() + " has no single log of the " + label
                            + " history on a running broker: see weirlog recovery status, and choose a broker");
                }
            }
            return ExitCode.OK;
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
                var text = new RecoveryText(client.recoveries().outlook());
                var recovery = text.recovery();
                if (recovery.open()) {
                    if (text.isBlocked() || (recovery.resumeReason().isPresent() && !skipResume)) {
                        throw new CommandFailed(
                                ("the recovery cannot end yet. " + text.next() + "\n" + text.archive()).strip());
                    }
                    confirmation.require(streams(), text.findings() + "\n\nEnd the recovery?", "changed");
                    // The metadata can be rolled back again while the prompt waits for an answer.
                    if (!client.recoveries().describe().cause().equals(recovery.cause())) {
                        throw new CommandFailed("the recovery has changed meanwhile: see weirlog recovery status");
                    }
                }
                // A broker that knows this recovery and finds none open has seen its end.
                boolean changed = recovery.open()
                        && (client.recoveries().end(skipResume)
                                || readStatus(client.recoveries())
                                        .filter(after ->
                                                !after.open() && after.cause().equals(recovery.cause()))
                                        .isPresent());
                print(
                        () -> changed ? "the recovery has ended" : "no recovery is open",
                        () -> Json.object("changed", new JsonPrimitive(changed)));
            }
            return ExitCode.OK;
        }
    }

    /// Returns the status for the wording of a result. A change must not fail because the status cannot be read.
    private static Optional<RecoveryDescription> readStatus(Recoveries recoveries) {
        try {
            return Optional.of(recoveries.describe());
        } catch (WeirlogException _) {
            return Optional.empty();
        }
    }
}
