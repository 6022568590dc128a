package io.weirlog.server.explain.text;

import io.weirlog.common.BrokerId;
import io.weirlog.common.ShellCommand;
import io.weirlog.internal.v1.DirectoryRoom;
import io.weirlog.memory.HeapAccount;
import io.weirlog.replication.directory.DirectoryAdvice;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.config.Units;
import io.weirlog.server.explain.finding.ClusterFinding;
import io.weirlog.server.peer.Contact;
import io.weirlog.server.status.EmptyControllers;
import io.weirlog.server.status.FailedDirectory;
import io.weirlog.server.status.VitalsReader;
import io.weirlog.v1.FindingKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The texts of findings about brokers and controllers.
public final class ClusterTexts {
    /// The journal may have the only copy of records, so a new disk must not be the first advice.
    public static final String KEEP_THE_JOURNAL =
            "Keep the disk: the journal may have the only copy of acknowledged records."
                    + " Remove the cause, and restart the broker.";

    private ClusterTexts() {}

    static FindingText of(ClusterFinding finding) {
        return switch (finding) {
            case ClusterFinding.NoActiveController(var contacts) ->
                new FindingText(
                        FindingKind.FINDING_KIND_NO_ACTIVE_CONTROLLER,
                        "No controller is active. Topics cannot be changed, and no leaders are elected.",
                        "The controllers cannot form a majority" + Contact.suffix(contacts) + ".",
                        "Start the controllers that are down, and check that they reach each other on raft.port.",
                        List.of("weirlog controller list"),
                        Map.of());
            case ClusterFinding.SilentControllers(var silent, var all, var contacts) ->
                unlessEmpty(
                        contacts,
                        new FindingText(
                                FindingKind.FINDING_KIND_SILENT_CONTROLLERS,
                                silent.size() + " of " + all + " controllers are unreachable or far behind: "
                                        + FindingTexts.names(silent) + ".",
                                "They are stopped or cut off from the active controller, or their disks are slow"
                                        + Contact.suffix(contacts) + ".",
                                "Start them again, or replace them. If one runs with an empty disk or an older copy, its"
                                        + " log says what it needs. Without a majority"
                                        + " the metadata cannot be changed.",
                                List.of("weirlog controller list"),
                                Map.of()));
            case ClusterFinding.OutOfService one -> unlessEmpty(one.contacts(), outOfService(one));
            case ClusterFinding.Silent(var broker, var contacts) ->
                unlessEmpty(
                        contacts,
                        new FindingText(
                                FindingKind.FINDING_KIND_BROKER_SILENT,
                                "Broker " + broker + " is not fenced, but does not answer other brokers.",
                                "It hangs or is overloaded, or the network between the brokers is down"
                                        + Contact.suffix(contacts) + ".",
                                "Check firewalls and internal.advertised.host, then its log and its CPU load. If it hangs,"
                                        + " save the output of `jcmd PID Thread.print`, and restart it.",
                                List.of(ShellCommand.format("weirlog broker describe %s", broker)),
                                about(broker)));
            case ClusterFinding.DirectoryFailed one
            when one.advice().isPresent() ->
                withRemedy(one.broker(), one.advice().get());
            case ClusterFinding.DirectoryFailed(var broker, var directory, var _, var _) -> failed(broker, directory);
            case ClusterFinding.DirectoryLate one -> late(one);
            case ClusterFinding.LinkLate one -> link(one);
            case ClusterFinding.Demoted one -> demoted(one);
            case ClusterFinding.DirectoryFull(var broker, var directory, var _, var topics) ->
                new FindingText(
                        FindingKind.FINDING_KIND_DIRECTORY_FULL,
                        "The disk under " + directory + " of broker " + broker
                                + " is full. Appends to its partitions are refused.",
                        "Free space has fallen to disk.reserve.",
                        "Check what fills the disk: other programs may share it. If topics do, lower their"
                                + " retention.ms or retention.bytes, or move partitions to other brokers. Appends"
                                + " then resume automatically.",
                        Stream.concat(describeLargest(topics).stream(), Stream.of(evacuate(broker)))
                                .toList(),
                        about(broker, directory));
            case ClusterFinding.GroupsLoading(var broker, var partitions, var _) ->
                new FindingText(
                        FindingKind.FINDING_KIND_GROUPS_LOADING,
                        "Broker " + broker + " does not serve all consumer groups yet.",
                        "It is still loading " + FindingTexts.count(partitions, "partition") + " of __offsets.",
                        "Wait. If loading does not finish, check for a slow disk, and that __offsets is compacted.",
                        List.of(ShellCommand.format("weirlog explain topic %s", InternalTopics.OFFSETS)),
                        about(broker));
            case ClusterFinding.ReplicasFlap(var broker, var replicas) ->
                new FindingText(
                        FindingKind.FINDING_KIND_REPLICAS_FLAP,
                        "Broker " + broker + " has " + FindingTexts.count(replicas, "replica")
                                + " repeatedly leaving and rejoining the in-sync replicas.",
                        "Its disk or network stalls for longer than replica.lag.time.max.ms, or its JVM pauses.",
                        "Compare its disk, network and garbage collections with those of the other brokers.",
                        List.of(),
                        about(broker));
            case ClusterFinding.DirectoryFills(var broker, var room) -> fills(broker, room);
            case ClusterFinding.OpenFilesNearLimit(var broker, var open, var max) ->
                new FindingText(
                        FindingKind.FINDING_KIND_OPEN_FILES_NEAR_LIMIT,
                        "Broker " + broker + " has " + open + " of " + max + " files open.",
                        "Each active partition and each connection uses a file descriptor.",
                        "Raise LimitNOFILE of the service, or `ulimit -n`, before appends are refused.",
                        List.of(),
                        about(broker));
            case ClusterFinding.RoomRunsOut(var node, var room) ->
                new FindingText(
                        room.getKey().equals(HeapAccount.Use.FILES_KEY)
                                ? FindingKind.FINDING_KIND_OPEN_FILES_NEAR_LIMIT
                                : FindingKind.FINDING_KIND_HEAP_NEARLY_FULL,
                        "Node " + node + " has used " + room.getUsedPercent() + " % of the room that " + room.getKey()
                                + " gives it.",
                        "A full node serves the state that it has, and refuses more.",
                        "Make room on that node: " + room.getAdvice() + ".",
                        List.of(),
                        about(node));
            case ClusterFinding.ScrubOverdue(var broker, var directory, var days) ->
                new FindingText(
                        FindingKind.FINDING_KIND_SCRUB_OVERDUE,
                        "Broker " + broker + " has not finished scrubbing " + directory + " for " + days + " days.",
                        "The scrubber is too slow for that much data, or the disk has failed.",
                        "Raise scrub.bytes.per.second.",
                        List.of(),
                        about(broker, directory));
            case ClusterFinding.RegistryFills(var broker, var registry) -> QuotaTexts.of(registry, about(broker));
            case ClusterFinding.CompactionFails(var broker, var logs) ->
                new FindingText(
                        FindingKind.FINDING_KIND_COMPACTION_FAILS,
                        "Broker " + broker + " cannot compact " + FindingTexts.count(logs, "log")
                                + ", so disk use grows.",
                        "Compaction failed. It is retried every 10 minutes.",
                        "The broker's log gives the reason. Check the files with `weirlog log verify`.",
                        List.of(),
                        about(broker));
            case ClusterFinding.PeersRefused(var broker, var inputs) ->
                new FindingText(
                        FindingKind.FINDING_KIND_PEERS_REFUSED,
                        "Broker " + broker + " has rejected messages from other brokers: "
                                + FindingTexts.names(new TreeMap<>(inputs).entrySet()) + ".",
                        "A version mismatch, a corrupt message, or an unknown client on internal.port.",
                        "The broker's log names the sender.",
                        List.of("weirlog cluster info"),
                        about(broker));
            case ClusterFinding.Restarts(var broker, var times, var _) ->
                new FindingText(
                        FindingKind.FINDING_KIND_BROKER_RESTARTS,
                        "Broker " + broker + " has started " + times + " times within half an hour.",
                        "It crashes or is killed, for example after a failed probe or for lack of memory.",
                        "Look at the last lines of its log before each start.",
                        List.of(),
                        about(broker));
            case ClusterFinding.VersionsDiffer(var nodes) ->
                new FindingText(
                        FindingKind.FINDING_KIND_VERSIONS_DIFFER,
                        "The nodes run different versions: "
                                + nodes.entrySet().stream()
                                        .map(entry -> entry.getKey() + " on " + FindingTexts.names(entry.getValue()))
                                        .collect(Collectors.joining("; ", "", ".")),
                        "A rolling upgrade is in progress, or has stopped halfway.",
                        "Finish the upgrade, or roll it back.",
                        List.of("weirlog cluster upgrade --dry-run"),
                        Map.of());
            case ClusterFinding.PlaintextAccepted one -> TlsTexts.text(one);
            case ClusterFinding.TokenEnds one -> TlsTexts.text(one);
            case ClusterFinding.CertificateEnds one -> TlsTexts.text(one);
            case ClusterFinding.ReadsFail one -> DamageTexts.of(one);
            case ClusterFinding.Needed needed -> needed(needed);
            case ClusterFinding.VoteNeeded(var broker, var silent, var contacts) ->
                new FindingText(
                        FindingKind.FINDING_KIND_CONTROLLER_NEEDED,
                        "Stopping node " + broker + " may leave the controllers without a majority.",
                        silent.isEmpty()
                                ? "The active controller did not report the state of the others."
                                : "These controllers are unreachable or far behind: " + FindingTexts.names(silent)
                                        + Contact.suffix(contacts) + ".",
                        "Bring them back before you stop the node.",
                        List.of("weirlog controller list"),
                        about(broker));
        };
    }

    /// Replaces the advice about a missing node if that node runs with an empty disk. It needs no evacuation.
    private static FindingText unlessEmpty(List<Contact> contacts, FindingText usual) {
        var empty = EmptyControllers.among(contacts);
        if (empty.isEmpty()) {
            return usual;
        }
        var node = empty.getFirst();
        return new FindingText(
                usual.kind(),
                usual.what(),
                "Node " + node + " runs, but has lost its metadata. It must not vote with an empty disk, so it waits.",
                EmptyControllers.remedy(node),
                List.of("weirlog controller list"),
                usual.about());
    }

    private static FindingText failed(BrokerId broker, FailedDirectory directory) {
        var remedy = directory.journalNotReplayed()
                ? KEEP_THE_JOURNAL
                : "Check the kernel log for disk errors. Repair or replace the disk, and restart the broker: it"
                        + " fetches the records that other replicas have. Or move its partitions to other brokers."
                        + " Keep the old disk if a partition has no other complete replica.";
        return new FindingText(
                FindingKind.FINDING_KIND_DIRECTORY_FAILED,
                "Data directory " + directory.path() + " of broker " + broker + " is offline.",
                "The broker cannot use it: " + directory.reason() + ".",
                remedy,
                List.of(evacuate(broker)),
                about(broker, directory.text()));
    }

    /// The broker names the remedy for a directory that is missing, or that holds a second copy of a log.
    private static FindingText withRemedy(BrokerId broker, DirectoryAdvice advice) {
        return new FindingText(
                FindingKind.FINDING_KIND_DIRECTORY_FAILED,
                "Data directory " + advice.directory() + " of broker " + broker + " keeps replicas offline.",
                advice.directory() + ": " + advice.cause() + ".",
                advice.remedy(),
                List.of("weirlog disk list"),
                about(broker, advice.text()));
    }

    private static FindingText late(ClusterFinding.DirectoryLate one) {
        return new FindingText(
                FindingKind.FINDING_KIND_DIRECTORY_LATE,
                "The disk under " + one.directory() + " of broker " + one.broker() + " hangs or is too slow.",
                "A read, write or sync has waited " + one.delayMillis() + " ms, longer than disk.timeout.ms.",
                "Check for a frozen file system, and for disk errors in the kernel log. In-sync replicas on faster"
                        + " disks serve meanwhile, and a partition without one waits. The broker recovers"
                        + " automatically once the disk responds in time.",
                List.of(ShellCommand.format("weirlog broker describe %s", one.broker())),
                about(one.broker(), one.directory()));
    }

    private static FindingText link(ClusterFinding.LinkLate one) {
        var callee = "broker " + one.to() + " at " + one.address();
        var about = Map.of(
                "broker_id", one.to().toString(), "from_broker_id", one.from().toString(), "address", one.address());
        if (!one.isBroken()) {
            return new FindingText(
                    FindingKind.FINDING_KIND_LINK_LATE,
                    "The calls of broker " + one.from() + " to " + callee + " are slow.",
                    "In the last seconds, answers have taken " + one.waitMillis() + " ms or longer on average.",
                    "Check broker " + one.to() + " for a CPU limit, swapping and long garbage collections, and the"
                            + " network between the two for lost packets.",
                    List.of(ShellCommand.format("weirlog broker describe %s", one.to())),
                    about);
        }
        if (one.racks().isPresent()) {
            return racksApart(one, one.racks().get(), about);
        }
        return new FindingText(
                FindingKind.FINDING_KIND_LINK_LATE,
                "Broker " + one.from() + " cannot reach " + callee + ".",
                "Its probes have had no answer for " + FindingTexts.time(Duration.ofMillis(one.waitMillis()))
                        + ", although broker " + one.to() + " is in service."
                        + (one.error().isEmpty() ? "" : " The last error was: " + one.error() + "."),
                "Connect to " + one.address() + " from the machine of broker " + one.from() + ". Check firewalls,"
                        + " network policies and routes, and internal.advertised.host of broker " + one.to()
                        + ". The brokers reconnect by themselves.",
                List.of(ShellCommand.format("weirlog broker describe %s", one.to())),
                about);
    }

    private static FindingText racksApart(
            ClusterFinding.LinkLate one, ClusterFinding.LinkLate.Racks racks, Map<String, String> link) {
        var about = new TreeMap<>(link);
        about.putAll(Map.of("from_rack", racks.from(), "rack", racks.to()));
        return new FindingText(
                FindingKind.FINDING_KIND_LINK_LATE,
                "Rack " + racks.from() + " cannot reach rack " + racks.to() + ".",
                "Most probes between their brokers get no answer, although the brokers are in service. For example,"
                        + " broker " + one.from() + " has waited "
                        + FindingTexts.time(Duration.ofMillis(one.waitMillis()))
                        + " for broker " + one.to() + " at " + one.address() + "."
                        + (one.error().isEmpty() ? "" : " The last error was: " + one.error() + "."),
                "Check the cables, switches, firewalls and routes between the two racks. The brokers reconnect by"
                        + " themselves.",
                List.of(ShellCommand.format("weirlog broker describe %s", one.to())),
                about);
    }

    private static FindingText demoted(ClusterFinding.Demoted one) {
        return new FindingText(
                FindingKind.FINDING_KIND_BROKER_DEMOTED,
                "Broker " + one.broker() + " is demoted: it leads only what no other broker can.",
                one.flaps()
                        ? "It flaps: it was fenced twice in a short time, without a restart."
                        : "It is or was slow, or at one end of a broken link.",
                (one.flaps()
                                ? "Check it for long garbage collections, swapping and a CPU limit, and check its network"
                                        + " link to the active controller."
                                : "Repair any link that is reported.")
                        + " The demotion ends by itself once the broker's links have been good for a while, which takes"
                        + " longer after each relapse.",
                List.of(ShellCommand.format("weirlog explain broker %s", one.broker())),
                about(one.broker()));
    }

    private static FindingText outOfService(ClusterFinding.OutOfService one) {
        return new FindingText(
                        FindingKind.FINDING_KIND_BROKER_OUT_OF_SERVICE,
                        "Broker " + one.broker() + " is down."
                                + (one.lacking() == 0
                                        ? ""
                                        : " " + FindingTexts.count(one.lacking(), "partition")
                                                + (one.lacking() == 1 ? " is" : " are") + " under-replicated."),
                        "It is fenced because the active controller receives no heartbeats from it. It is stopped,"
                                + " unreachable, hanging, or still opening its partitions"
                                + Contact.suffix(one.contacts()) + "."
                                + one.lostRack()
                                        .map(rack -> " " + lostRack(rack))
                                        .orElse(""),
                        "Start it, or look at the last lines of its log. While it starts, /readyz on its http.port shows the"
                                + " progress. If it is permanently gone, move its partitions to other brokers and unregister"
                                + " it.",
                        List.of(
                                ShellCommand.format("weirlog broker describe %s", one.broker()),
                                evacuate(one.broker())),
                        about(one.broker()))
                .withDestructive(
                        ShellCommand.format("weirlog broker unregister %s", one.broker()),
                        "This removes the broker from the cluster. Use it only if the broker will not return.");
    }

    public static String lostRack(ClusterFinding.LostRack rack) {
        var link = "its network link to "
                + rack.controllerRack()
                        .map(other -> "rack " + other + ", which has ")
                        .orElse("")
                + "the active controller.";
        return "All brokers of rack " + rack.name()
                + (rack.runs()
                        ? " are fenced, but they run: unless they have just started, check "
                        : " are down or cut off: check its power, and ")
                + link;
    }

    private static String evacuate(BrokerId broker) {
        return ShellCommand.format("weirlog broker evacuate %s --dry-run", broker);
    }

    /// Shows the size and retention of the largest topic that users may alter. Only they know what may be deleted.
    private static List<String> describeLargest(List<String> topics) {
        return topics.stream()
                .filter(topic -> !InternalTopics.isInternal(topic))
                .limit(1)
                .map(topic -> ShellCommand.format("weirlog topic describe %s", topic))
                .toList();
    }

    private static FindingText fills(BrokerId broker, DirectoryRoom room) {
        var topics = VitalsReader.topics(room);
        return new FindingText(
                FindingKind.FINDING_KIND_DIRECTORY_FILLS,
                "The disk under " + room.getDirectory() + " of broker " + broker + " has "
                        + Units.showSize(room.getUsableBytes()) + " of " + Units.showSize(room.getTotalBytes())
                        + " left"
                        + enough(room.getHoursToFull()) + ".",
                topics.isEmpty()
                        ? ""
                        : "The largest topics there are "
                                + topics.stream()
                                        .map(topic -> topic + " with "
                                                + Units.showSize(room.getLargestTopicsMap()
                                                        .getOrDefault(topic, 0L)))
                                        .collect(Collectors.joining(", ", "", ".")),
                "Check what fills the disk: other programs may share it. If topics do, lower their retention.ms or"
                        + " retention.bytes, or move partitions to other brokers. Space is freed after"
                        + " file.delete.delay.ms.",
                describeLargest(topics),
                about(broker, room.getDirectory()));
    }

    private static String enough(double hours) {
        if (Double.isInfinite(hours)) {
            return "";
        }
        return ", enough for " + (hours < 1 ? "less than an hour" : Math.round(hours) + " h");
    }

    private static FindingText needed(ClusterFinding.Needed needed) {
        var parts = new ArrayList<String>();
        if (!needed.unavailable().isEmpty()) {
            parts.add("These partitions would go offline: " + FindingTexts.names(needed.unavailable()) + ".");
        }
        if (!needed.underMinInSync().isEmpty()) {
            parts.add("These partitions would fall below min.insync.replicas: "
                    + FindingTexts.names(needed.underMinInSync()) + ".");
        }
        var partitions = needed.unavailable().isEmpty() ? needed.underMinInSync() : needed.unavailable();
        var first = partitions.getFirst();
        var remedies = new ArrayList<String>();
        if (needed.withoutSpare().size()
                < needed.unavailable().size() + needed.underMinInSync().size()) {
            remedies.add("Wait until the other replicas are in sync. If they do not catch up, find out why.");
        }
        if (!needed.withoutSpare().isEmpty()) {
            remedies.add("These partitions have no replica to spare: " + FindingTexts.names(needed.withoutSpare())
                    + ". Add a replica on another broker first, or accept their outage during the stop.");
        }
        return new FindingText(
                FindingKind.FINDING_KIND_BROKER_NEEDED,
                "Broker " + needed.broker() + " should not be stopped now.",
                String.join(" ", parts),
                String.join(" ", remedies),
                List.of(ShellCommand.format("weirlog explain partition %s %s", first.topic(), first.partition())),
                about(needed.broker()));
    }

    private static Map<String, String> about(BrokerId broker) {
        return Map.of("broker_id", broker.toString());
    }

    private static Map<String, String> about(BrokerId broker, String directory) {
        return Map.of("broker_id", broker.toString(), "directory", directory);
    }
}
