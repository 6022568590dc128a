package io.weirlog.cli.cluster;

import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.Recoveries;
import io.weirlog.client.RecoveryDescription;
import io.weirlog.client.RecoveryDescription.Reason;
import io.weirlog.client.RecoveryDescription.Stopped;
import io.weirlog.common.BrokerId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Formats a recovery and its next step as text.
record RecoveryText(RecoveryDescription recovery, Optional<String> endRefusal) {
    private static final int SHOWN_MAX = 20;

    RecoveryText(Recoveries.Outlook outlook) {
        this(outlook.recovery(), outlook.endRefusal());
    }

    record Step(String advice, String command) {
        @Override
        public String toString() {
            return advice + ": " + command;
        }
    }

    /// Partitions can stay stopped after the recovery has ended.
    boolean needsOperator() {
        return recovery.open() || recovery.stoppedCount() > 0;
    }

    boolean isBlocked() {
        return !recovery.brokers().awaited().isEmpty()
                || !stopped(Reason.CONFLICT).isEmpty();
    }

    String status() {
        return needsOperator() ? findings() + "\n\n" + next() : headline();
    }

    String findings() {
        return join(
                "\n\n",
                headline(),
                found(),
                lost(),
                waiting(),
                conflicts(),
                archive(),
                recovery.open() ? ending() : "");
    }

    Step next() {
        var awaited = recovery.brokers().awaited();
        if (!awaited.isEmpty()) {
            return new Step("Start " + brokers(awaited) + ". If that is impossible", "weirlog recovery continue");
        }
        if (!stopped(Reason.CONFLICT).isEmpty()) {
            var first = stopped(Reason.CONFLICT).getFirst().partition();
            return new Step(
                    "Decide all conflicts with recovery choose-history, or choose a log for each",
                    command("weirlog recovery choose", first.toString(), "--broker ID"));
        }
        if (!stopped(Reason.WAITING).isEmpty()) {
            return new Step("The logs are being compared. If that lasts", "weirlog explain cluster");
        }
        if (!stopped(Reason.NO_LOG).isEmpty()) {
            var first = stopped(Reason.NO_LOG).getFirst().partition();
            return new Step(
                    "Start a broker that has the missing logs, or see how to go on without them",
                    command("weirlog explain partition", first.topic() + " " + first.partition(), ""));
        }
        if (endRefusal.isPresent()) {
            return new Step("Wait, because " + endRefusal.get() + ". Then", "weirlog recovery status");
        }
        if (recovery.resumeReason().isPresent()) {
            // The command leaves the folder, and takes only the heads of the topics that are archived by then.
            return new Step(
                    recovery.found().topics().isEmpty()
                            ? "Take the archived records of the lost history"
                            : "Set remote.storage.enable on each found topic to true or false, as it was. Then",
                    "weirlog archive resume --newer-heads");
        }
        return new Step("Repeat the lost changes, above all of retention and access. Then", "weirlog recovery end");
    }

    /// Builds a command line. Topic names need no quotes, but one that looks like an option must follow `--`.
    private static String command(String start, String names, String options) {
        return names.startsWith("-") ? join(" ", start, options, "--", names) : join(" ", start, names, options);
    }

    private String headline() {
        return recovery.cause()
                .map(cause -> recovery.open()
                        ? "A recovery has been open since " + cause.at() + ", because "
                                + (cause.forced()
                                        ? "metadata force-single was run."
                                        : "a node has seen newer metadata.")
                        : "no recovery is open; the last one began at " + cause.at())
                .orElse("no recovery is open");
    }

    private String found() {
        var found = recovery.found();
        return section(
                "Found on the brokers",
                Quantities.count(found.logs(), "log") + " that the metadata did not list",
                line("partitions", found.partitions()),
                line("topics, now with default configs and unlimited retention", found.topics()));
    }

    private String lost() {
        var skipped = recovery.brokers().skipped();
        return section(
                "Lost",
                "all changes of the metadata that the controllers had missed:",
                "  revoked tokens, deleted users, rules and topics, and old passwords and configs may be back",
                skipped.isEmpty() ? "" : "the records that exist only on " + brokers(skipped),
                line(
                        "partitions without a log",
                        stopped(Reason.NO_LOG).stream().map(Stopped::partition).toList()));
    }

    private String waiting() {
        return section(
                "Waiting",
                line("for brokers", recovery.brokers().awaited()),
                line(
                        Quantities.count(recovery.stoppedCount(), "partition") + " without a leader",
                        recovery.stopped().stream().map(Stopped::partition).toList()));
    }

    private String conflicts() {
        var conflicts = stopped(Reason.CONFLICT);
        var table = new TextTable("PARTITION", "BROKER", "HISTORY", "START", "END");
        conflicts.stream()
                .limit(SHOWN_MAX)
                .forEach(conflict -> conflict.logs()
                        .forEach(log -> table.row(
                                conflict.partition(),
                                log.broker(),
                                log.lostHistory() ? "lost" : "current",
                                Quantities.orDash(log.startOffset()),
                                Quantities.orDash(log.endOffset()))));
        return conflicts.isEmpty() ? "" : section("Conflicts", table.toString(), more(conflicts.size()));
    }

    String archive() {
        return recovery.resumeReason()
                .map(
                        reason -> section(
                                "Archive",
                                reason + ".",
                                "If archive resume cannot help, recovery end --skip-resume lets readers skip the lost history's records."))
                .orElse("");
    }

    private String ending() {
        var topics = recovery.expiring().stream()
                .limit(SHOWN_MAX)
                .map(topic -> "records of " + topic.topic() + ", by "
                        + listed(topic.configs().entrySet()));
        return section(
                "Ending the recovery deletes",
                topics.collect(Collectors.joining("\n")),
                more(recovery.expiringCount()),
                "expired offsets of groups, expired archive objects, and the logs of deleted topics");
    }

    private List<Stopped> stopped(Reason reason) {
        return recovery.stopped().stream().filter(one -> one.reason() == reason).toList();
    }

    static String brokers(Collection<BrokerId> ids) {
        return (ids.size() == 1 ? "broker " : "brokers ") + listed(ids);
    }

    private static String section(String title, String... lines) {
        var body = join("\n", lines);
        return body.isEmpty() ? "" : title + "\n" + body.indent(2).stripTrailing();
    }

    private static String line(String label, List<?> items) {
        return items.isEmpty() ? "" : label + ": " + listed(items);
    }

    private static String listed(Collection<?> items) {
        var shown = items.stream().limit(SHOWN_MAX).map(Object::toString);
        return join(", ", shown.collect(Collectors.joining(", ")), more(items.size()));
    }

    private static String more(int count) {
        return count > SHOWN_MAX ? "and more (see -o json)" : "";
    }

    private static String join(String separator, String... parts) {
        return Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining(separator));
    }
}
