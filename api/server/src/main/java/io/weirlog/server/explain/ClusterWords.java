package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.status.Vitals;
import io.weirlog.v1.FindingKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What is so with brokers and controllers, in words.
final class ClusterWords {
    private ClusterWords() {}

    static FindingText of(ClusterFinding finding) {
        return switch (finding) {
            case ClusterFinding.NoActiveController() ->
                new FindingText(
                        FindingKind.FINDING_KIND_NO_ACTIVE_CONTROLLER,
                        "no controller is active: topics cannot be changed, and no partition gets a new leader",
                        "no majority of the controllers is in touch with each other",
                        "Start the controllers that are down, and check that they reach each other on raft.port.",
                        List.of(Commands.weirlog("controller list")),
                        Map.of());
            case ClusterFinding.SilentControllers(var silent, var all) ->
                new FindingText(
                        FindingKind.FINDING_KIND_SILENT_CONTROLLERS,
                        silent.size() + " of " + all + " controllers do not answer the active one, or are far behind: "
                                + Words.names(silent),
                        "they are stopped or cut off, or their disks are slow",
                        "Start them again, or replace them. Without a majority the metadata cannot be changed.",
                        List.of(Commands.weirlog("controller list")),
                        Map.of());
            case ClusterFinding.OutOfService one -> outOfService(one);
            case ClusterFinding.Silent(var broker) ->
                new FindingText(
                        FindingKind.FINDING_KIND_BROKER_SILENT,
                        "broker " + broker + " is in service, and does not answer other brokers",
                        "it hangs, is overloaded, or the network between the brokers is cut",
                        "Look at its log and its processors. If it hangs, keep the output of"
                                + " `jcmd PID Thread.print`, and restart it.",
                        List.of(Commands.weirlog("broker describe", broker)),
                        about(broker));
            case ClusterFinding.DirectoryFailed(var broker, var directory, var _) ->
                new FindingText(
                        FindingKind.FINDING_KIND_DIRECTORY_FAILED,
                        "broker " + broker + " has lost a data directory: " + directory,
                        "reading or writing it has failed. Usually the disk is broken",
                        "Look for errors of the disk in the kernel's log, replace it, and restart the broker: it"
                                + " fetches what is missing. Or move its partitions to other brokers.",
                        List.of(evacuate(broker)),
                        about(broker, directory));
            case ClusterFinding.DirectoryLate one -> late(one);
            case ClusterFinding.DirectoryFull(var broker, var directory, var _, var topics) ->
                new FindingText(
                        FindingKind.FINDING_KIND_DIRECTORY_FULL,
                        "the disk under " + directory + " of broker " + broker
                                + " is full: appends to its partitions are refused",
                        "no more than disk.reserve is left",
                        "Make room: delete records, shorten retention.ms or retention.bytes of the largest topics, or"
                                + " move partitions to other brokers. Appends are taken again by themselves.",
                        Stream.concat(shortenRetention(topics).stream(), Stream.of(evacuate(broker)))
                                .toList(),
                        about(broker, directory));
            case ClusterFinding.GroupsLoading(var broker, var partitions, var _) ->
                new FindingText(
                        FindingKind.FINDING_KIND_GROUPS_LOADING,
                        "broker " + broker + " does not serve all consumer groups yet",
                        "it still reads " + Words.count(partitions, "partition") + " of __offsets",
                        "Wait. If it does not end, look for a slow disk, or a __offsets that is not compacted.",
                        List.of(Commands.weirlog("explain topic", InternalTopics.OFFSETS)),
                        about(broker));
            case ClusterFinding.ReplicasFlap(var broker, var replicas) ->
                new FindingText(
                        FindingKind.FINDING_KIND_REPLICAS_FLAP,
                        Words.count(replicas, "replica") + " of broker " + broker
                                + " leave the in-sync sets and join them again and again",
                        "its disk or network stalls for longer than replica.lag.time.max.ms, or its JVM pauses",
                        "Compare its disk, network and garbage collections with those of the other brokers.",
                        List.of(),
                        about(broker));
            case ClusterFinding.DirectoryFills(var broker, var room) -> fills(broker, room);
            case ClusterFinding.OpenFilesNearLimit(var broker, var open, var max) ->
                new FindingText(
                        FindingKind.FINDING_KIND_OPEN_FILES_NEAR_LIMIT,
                        "broker " + broker + " has " + open + " of " + max + " files open",
                        "each partition that is written, and each connection, takes one",
                        "Raise LimitNOFILE of the service, or `ulimit -n`, before appends are refused.",
                        List.of(),
                        about(broker));
            case ClusterFinding.HeapNearlyFull(var broker, var live, var max) ->
                new FindingText(
                        FindingKind.FINDING_KIND_HEAP_NEARLY_FULL,
                        "the heap of broker " + broker + " is nearly full: " + Words.size(live) + " of "
                                + Words.size(max) + " are in use after a collection",
                        "it has too many partitions, connections or requests for its memory",
                        "Raise -Xmx, or give it fewer of them. `jcmd PID GC.class_histogram` shows what fills it.",
                        List.of(),
                        about(broker));
            case ClusterFinding.ScrubOverdue(var broker, var directory, var days) ->
                new FindingText(
                        FindingKind.FINDING_KIND_SCRUB_OVERDUE,
                        "broker " + broker + " has not scrubbed all of " + directory + " for " + days + " days",
                        "the scrubber is too slow for that much data, or the disk has failed",
                        "Raise scrub.bytes.per.second.",
                        List.of(),
                        about(broker, directory));
            case ClusterFinding.CompactionFails(var broker, var logs) ->
                new FindingText(
                        FindingKind.FINDING_KIND_COMPACTION_FAILS,
                        "broker " + broker + " does not compact " + Words.count(logs, "log") + ": they grow",
                        "their compaction failed; it is tried again every 10 minutes",
                        "The log of the broker says why. Check with `weirlog log verify` whether the files are sound.",
                        List.of(),
                        about(broker));
            case ClusterFinding.PeersRefused(var broker, var inputs) ->
                new FindingText(
                        FindingKind.FINDING_KIND_PEERS_REFUSED,
                        "broker " + broker + " has refused messages of other brokers: "
                                + Words.names(new TreeMap<>(inputs).entrySet()),
                        "a version that does not fit, damage on the way, or a stranger on internal.port",
                        "The log of the broker names the sender.",
                        List.of(Commands.weirlog("cluster info")),
                        about(broker));
            case ClusterFinding.Restarts(var broker, var times, var _) ->
                new FindingText(
                        FindingKind.FINDING_KIND_BROKER_RESTARTS,
                        "broker " + broker + " has started " + times + " times within half an hour",
                        "it ends by itself, or something ends it: a probe that fails, or the lack of memory",
                        "Look at the last lines of its log before each start.",
                        List.of(),
                        about(broker));
            case ClusterFinding.VersionsDiffer(var nodes) ->
                new FindingText(
                        FindingKind.FINDING_KIND_VERSIONS_DIFFER,
                        "the nodes run several versions: "
                                + nodes.entrySet().stream()
                                        .map(entry -> entry.getKey() + " on " + Words.names(entry.getValue()))
                                        .collect(Collectors.joining("; ")),
                        "an upgrade is under way, or has stopped half-way",
                        "Go on with it, or go back.",
                        List.of(Commands.weirlog("cluster upgrade --dry-run")),
                        Map.of());
            case ClusterFinding.Needed needed -> needed(needed);
            case ClusterFinding.VoteNeeded(var broker, var silent) ->
                new FindingText(
                        FindingKind.FINDING_KIND_CONTROLLER_NEEDED,
                        "without node " + broker + " no majority of the controllers may be left",
                        silent.isEmpty()
                                ? "the active controller does not say how the others are doing"
                                : "these do not answer, or are far behind: " + Words.names(silent),
                        "Bring them back before you stop the node.",
                        List.of(Commands.weirlog("controller list")),
                        about(broker));
        };
    }

    private static FindingText late(ClusterFinding.DirectoryLate one) {
        return new FindingText(
                FindingKind.FINDING_KIND_DIRECTORY_LATE,
                "the disk under " + one.directory() + " of broker " + one.broker() + " hangs or is too slow",
                "a write or sync has waited " + one.delayMillis() + " ms, longer than disk.timeout.ms",
                "Look for a frozen file system, and for errors of the disk in the kernel's log. Replicas on faster"
                        + " disks serve meanwhile. The broker returns by itself once the disk answers in time.",
                List.of(Commands.weirlog("broker describe", one.broker())),
                about(one.broker(), one.directory()));
    }

    private static FindingText outOfService(ClusterFinding.OutOfService one) {
        return new FindingText(
                FindingKind.FINDING_KIND_BROKER_OUT_OF_SERVICE,
                "broker " + one.broker() + " is out of service"
                        + (one.lacking() == 0
                                ? ""
                                : ": " + Words.count(one.lacking(), "partition")
                                        + (one.lacking() == 1 ? " lacks" : " lack") + " its replica"),
                "it sends no heartbeats to the active controller: it is stopped, cut off or hangs, or it is still"
                        + " opening its partitions",
                "Start it, or look at the last lines of its log. While it starts, /readyz at its http.port says how"
                        + " far it is. If it is gone for good, move its partitions to other brokers, and have the cluster"
                        + " forget it.",
                List.of(evacuate(one.broker()), Commands.weirlog("broker unregister", one.broker())),
                about(one.broker()));
    }

    private static String evacuate(BrokerId broker) {
        return Commands.line("broker evacuate", List.of(broker), "--dry-run");
    }

    /// For the largest topic that users may alter.
    private static List<String> shortenRetention(List<String> topics) {
        return topics.stream()
                .filter(topic -> !InternalTopics.isReserved(topic))
                .limit(1)
                .map(topic -> Commands.line("topic alter", List.of(topic), "--config retention.ms=1d"))
                .toList();
    }

    private static FindingText fills(BrokerId broker, Vitals.Room room) {
        return new FindingText(
                FindingKind.FINDING_KIND_DIRECTORY_FILLS,
                "the disk under " + room.directory() + " of broker " + broker + " has " + Words.size(room.usableBytes())
                        + " of " + Words.size(room.totalBytes()) + " left" + enough(room.hoursToFull()),
                room.topics().isEmpty()
                        ? ""
                        : "the largest topics there are "
                                + room.topics().stream()
                                        .map(topic -> topic + " with "
                                                + Words.size(
                                                        room.largestTopics().getOrDefault(topic, 0L)))
                                        .collect(Collectors.joining(", ")),
                "Lower retention.ms or retention.bytes of the largest topics, delete records, or move partitions to"
                        + " other brokers. Space comes back file.delete.delay.ms later.",
                shortenRetention(room.topics()),
                about(broker, room.directory()));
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
            parts.add("nobody else could lead " + Words.names(needed.unavailable()));
        }
        if (!needed.underMinInSync().isEmpty()) {
            parts.add("too few replicas would be in sync of " + Words.names(needed.underMinInSync()));
        }
        var partitions = needed.unavailable().isEmpty() ? needed.underMinInSync() : needed.unavailable();
        var first = partitions.getFirst();
        return new FindingText(
                FindingKind.FINDING_KIND_BROKER_NEEDED,
                "broker " + needed.broker() + " should not be stopped now",
                String.join("; ", parts),
                "Wait until the other replicas are in sync. If they do not get there, see what keeps them from it."
                        + " Partitions with one replica need another one first.",
                List.of(Commands.weirlog("explain partition", first.topic(), first.partition())),
                about(needed.broker()));
    }

    private static Map<String, String> about(BrokerId broker) {
        return Map.of("broker_id", broker.toString());
    }

    private static Map<String, String> about(BrokerId broker, String directory) {
        return Map.of("broker_id", broker.toString(), "directory", directory);
    }
}
