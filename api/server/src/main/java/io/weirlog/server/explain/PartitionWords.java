package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.server.explain.PartitionFinding.ReplicaTrouble;
import io.weirlog.server.metrics.SlowestAppends.Slowest;
import io.weirlog.server.status.LogEnd;
import io.weirlog.v1.FindingKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What is so with partitions, in words.
public final class PartitionWords {
    private static final String BRING_BACK = "Start the missing brokers again. If they are gone for good, elect one of"
            + " those that are there, and lose what only others have";

    /// For partitions without a leader, whatever their topics.
    public static final String ELECT = BRING_BACK + ": weirlog topic elect-leaders TOPIC --unclean";

    private PartitionWords() {}

    static FindingText of(PartitionFinding finding) {
        return switch (finding) {
            case PartitionFinding.NoLeader one -> noLeader(one);
            case PartitionFinding.TooFewInSync(var partition, var _, var inSync, var needed) ->
                new FindingText(
                        FindingKind.FINDING_KIND_TOO_FEW_IN_SYNC,
                        partition + " refuses appends with acks=all",
                        Words.count(inSync, "replica") + " in sync, min.insync.replicas is " + needed,
                        "Bring the missing replicas back.",
                        List.of(Commands.weirlog("topic describe", partition.topic())),
                        about(partition));
            case PartitionFinding.OutOfSync one -> outOfSync(one);
            case PartitionFinding.Damaged one -> DamageWords.of(one);
            case PartitionFinding.ReadersHeldBack held -> heldBack(held);
            case PartitionFinding.AppendsRefused(var partition, var broker, var refusals) ->
                new FindingText(
                        FindingKind.FINDING_KIND_APPENDS_REFUSED,
                        "broker " + broker + " has refused " + Words.count(refusals.count(), "append") + " to "
                                + partition + ", the last one at " + refusals.last(),
                        refusals.message(),
                        "The message says what to do. Clients try again by themselves where that can help.",
                        List.of(),
                        Map.of(
                                "topic", partition.topic(),
                                "partition", Integer.toString(partition.partition()),
                                "broker_id", broker.toString(),
                                "reason", refusals.reason()));
            case PartitionFinding.AppendTimes(var partition, var broker, var slowest) ->
                appendTimes(partition, broker, slowest);
        };
    }

    private static FindingText noLeader(PartitionFinding.NoLeader one) {
        var name = one.partition();
        var logs = logs(one);
        return new FindingText(
                FindingKind.FINDING_KIND_NO_LEADER,
                name + " has no leader: nobody can write to it or read from it",
                reason(one) + (logs.isEmpty() ? "" : ". Of those that are there, " + String.join("; ", logs)),
                BRING_BACK + ".",
                List.of(Commands.line(
                        "topic elect-leaders",
                        List.of(name.topic()),
                        "--partition " + name.partition() + " --unclean")),
                about(name));
    }

    /// Why a partition has no leader.
    public static String reason(PartitionFinding.NoLeader one) {
        return switch (one.complete().size()) {
            case 0 ->
                "no replica is certain to have all its records: those that had them lost power before these were"
                        + " synced, or lost a disk";
            case 1 -> "only broker " + one.complete().getFirst() + " has all its records, and is out of service";
            default -> "only brokers " + Words.names(one.complete()) + " have all its records, and are out of service";
        };
    }

    /// Of each replica that could lead, what would be lost.
    public static List<String> logs(PartitionFinding.NoLeader one) {
        var lines = new ArrayList<String>();
        for (var log : one.logs()) {
            lines.add("broker " + log.broker() + " ends at offset " + log.endOffset()
                    + loss(log, one.logs().getFirst())
                    + (one.elected().equals(Optional.of(log.broker())) ? "; an unclean election would take it" : ""));
        }
        return lines;
    }

    private static String loss(LogEnd log, LogEnd fullest) {
        long lacking = log.lacksOf(fullest);
        return lacking == 0
                ? ""
                : ", without " + Words.count(lacking, "record") + " that broker " + fullest.broker() + " has";
    }

    private static FindingText outOfSync(PartitionFinding.OutOfSync one) {
        var about = Map.of(
                "topic", one.partition().topic(),
                "partition", Integer.toString(one.partition().partition()),
                "broker_id", one.replica().toString());
        return new FindingText(
                FindingKind.FINDING_KIND_REPLICA_OUT_OF_SYNC,
                one.leads()
                        ? "nobody can write to " + one.partition() + " or read from it: broker " + one.replica()
                                + " leads it, and does not serve it"
                        : "the replica of " + one.partition() + " on broker " + one.replica() + " is not in sync",
                cause(one.trouble()),
                remedy(one.trouble()),
                List.of(Commands.weirlog("explain broker", one.replica())),
                about);
    }

    private static String cause(ReplicaTrouble trouble) {
        return switch (trouble) {
            case ReplicaTrouble.OutOfService() -> "the broker is out of service";
            case ReplicaTrouble.Silent() -> "the broker does not answer";
            case ReplicaTrouble.Opening() -> "its log is being opened";
            case ReplicaTrouble.Failed(var message) -> "the replica is out of service: " + message;
            case ReplicaTrouble.DiskFull(var message) -> message;
            case ReplicaTrouble.Behind(var lag) ->
                "it lacks " + Words.count(lag.records(), "record") + ", and has not been caught up for "
                        + Words.time(Duration.ofMillis(lag.millis()));
            case ReplicaTrouble.Unknown() -> "";
        };
    }

    private static String remedy(ReplicaTrouble trouble) {
        return switch (trouble) {
            case ReplicaTrouble.OutOfService(), ReplicaTrouble.Silent() ->
                "Bring the broker back, or move its partitions to others.";
            case ReplicaTrouble.Opening() ->
                "Wait. After a crash the end of the log is checked. If it takes long, the disk is slow.";
            case ReplicaTrouble.Failed(var _) ->
                "Look for the reason in the log of the broker. If the disk is broken, replace it. Then restart the"
                        + " broker: it fetches what is missing from the other replicas.";
            case ReplicaTrouble.DiskFull(var _) -> "Make room on the disk. The replica goes on by itself then.";
            case ReplicaTrouble.Behind(var _) ->
                "After a restart, wait: it gets less. If it does not, the broker's disk, processor or network is too"
                        + " slow for what it gets.";
            case ReplicaTrouble.Unknown() -> "Ask again in a moment. If it stays so, look at the log of the broker.";
        };
    }

    private static FindingText heldBack(PartitionFinding.ReadersHeldBack held) {
        var id = held.transactionalId();
        var abortHere = Commands.abortIn(held.partition(), held.producerId());
        return new FindingText(
                FindingKind.FINDING_KIND_READERS_HELD_BACK,
                "readers of committed records get no further than offset " + held.startOffset() + " of "
                        + held.partition(),
                "a transaction of "
                        + id.map(name -> "transactional id '" + name + "' (producer " + held.producerId() + ")")
                                .orElse("producer " + held.producerId())
                        + " is open since there",
                "It ends by itself after its timeout. If its producer is gone, abort it. If it stays open after an"
                        + " unclean election, its marker is lost: abort it in this partition, by its producer id.",
                id.map(name -> List.of(
                                Commands.weirlog("explain transaction", name),
                                Commands.weirlog("transaction abort", name),
                                abortHere))
                        .orElseGet(() -> List.of(Commands.weirlog("transaction list"), abortHere)),
                id.map(name -> Map.of(
                                "topic", held.partition().topic(),
                                "partition", Integer.toString(held.partition().partition()),
                                "transactional_id", name))
                        .orElseGet(() -> about(held.partition())));
    }

    /// Each stage with what makes it long.
    private record Stage(String name, Duration time, String meaning) {}

    private static FindingText appendTimes(PartitionName partition, BrokerId broker, Slowest slowest) {
        var stages = List.of(
                new Stage("queue", slowest.queue(), "there are more appends than the processors or the disk can take"),
                new Stage("append", slowest.append(), "the disk is slow, or full of other writes"),
                new Stage(
                        "replicate",
                        slowest.replicate(),
                        "a sync here or on a follower is slow, or the network between them"),
                new Stage("respond", slowest.respond(), "the client does not read its answers"));
        var longest = stages.stream().max(Comparator.comparing(Stage::time)).orElseThrow();
        return new FindingText(
                FindingKind.FINDING_KIND_APPEND_TIMES,
                "the slowest append to " + partition + " of the last minutes took " + Words.time(slowest.total())
                        + (slowest.client().isEmpty() ? "" : ", from " + slowest.client()),
                String.join(
                        ", ",
                        stages.stream()
                                .map(stage -> stage.name() + " " + Words.time(stage.time()))
                                .toList()),
                "Most of it was `" + longest.name() + "`. If that is too long: " + longest.meaning() + ".",
                List.of(Commands.weirlog("explain broker", broker)),
                about(partition));
    }

    private static Map<String, String> about(PartitionName partition) {
        return Map.of("topic", partition.topic(), "partition", Integer.toString(partition.partition()));
    }
}
