package io.weirlog.server.health;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.explain.ClusterCauses;
import io.weirlog.server.explain.Snapshot;
import io.weirlog.server.explain.finding.ClusterFinding;
import io.weirlog.server.explain.finding.QueueFinding;
import io.weirlog.server.explain.text.QueueTexts;
import io.weirlog.server.queue.Queues;
import io.weirlog.server.queue.TopicHold;
import io.weirlog.server.security.CallRights;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/// Names the queues whose holds fill a disk or a quota, or keep records beyond their retention and so will do that.
public record HoldChecks(Queues queues, ClusterStateCollector collector) {
    private static final int FINDINGS_MAX = 10;

    /// Returns the notices of a health report.
    public CompletableFuture<List<String>> notices() {
        return find((_, _) -> true)
                .thenApply(found -> found.stream().map(QueueTexts::notice).toList());
    }

    /// Returns the worst findings about the queues and topics that the caller of the current call may describe.
    ///
    /// @param wanted tests the names of a queue and of a topic
    public CompletableFuture<List<QueueFinding.Holds>> find(BiPredicate<String, String> wanted) {
        var rights = CallRights.current();
        var visible = wanted.and((queue, topic) -> rights.sees(ResourceType.GROUP, queue) && rights.seesTopic(topic));
        return TopicHold.find(queues, collector.topics().image(), visible)
                .thenCompose(holds -> holds.isEmpty()
                        ? CompletableFuture.completedFuture(List.of())
                        : collector.take(List.of()).thenApply(snapshot -> findings(holds, snapshot)));
    }

    private List<QueueFinding.Holds> findings(List<TopicHold> holds, Snapshot snapshot) {
        var troubles = ClusterCauses.of(snapshot, collector.clock().instant());
        var filling = holds.stream()
                .flatMap(hold -> filled(hold.topic().name(), snapshot, troubles).stream()
                        .map(filled -> finding(hold, Optional.of(filled))));
        var overdue = holds.stream()
                .filter(hold -> hold.isOverdue()
                        && filled(hold.topic().name(), snapshot, troubles).isEmpty())
                .map(hold -> finding(hold, Optional.empty()));
        return Stream.concat(filling, overdue).limit(FINDINGS_MAX).toList();
    }

    private static QueueFinding.Holds finding(TopicHold hold, Optional<String> filled) {
        return new QueueFinding.Holds(hold.queue(), hold.topic().name(), hold.age(), filled);
    }

    /// Names a full quota that covers the topic, or a disk without room on which it is among the largest. If a broker
    /// reports no sizes, any replica there counts.
    private static Optional<String> filled(String topic, Snapshot snapshot, List<ClusterFinding> troubles) {
        var quotas = snapshot.fullQuotas().stream()
                .filter(full -> full.limit().topics().includes(topic))
                .map(full -> "the quota of topics " + full.limit().topics().pattern());
        var disks = troubles.stream().<String>mapMulti((trouble, names) -> {
            if (trouble instanceof ClusterFinding.DirectoryFull full
                    && (full.topics().isEmpty()
                            ? hasReplica(snapshot, topic, full.broker())
                            : full.topics().contains(topic))) {
                names.accept("a disk of broker " + full.broker());
            } else if (trouble instanceof ClusterFinding.DirectoryFills(var broker, var room)
                    && room.containsLargestTopics(topic)) {
                names.accept("a disk of broker " + broker);
            }
        });
        return Stream.concat(quotas, disks).findFirst();
    }

    private static boolean hasReplica(Snapshot snapshot, String topic, BrokerId broker) {
        return snapshot.image().topic(topic).stream()
                .flatMap(found -> found.partitions().stream())
                .anyMatch(partition -> partition.replicas().contains(broker));
    }
}
