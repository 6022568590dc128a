package io.weirlog.server.explain;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.server.explain.finding.Finding;
import io.weirlog.server.explain.finding.PartitionFinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds out why appends to a partition are refused or slow.
public final class AppendCauses {
    private AppendCauses() {}

    /// Returns the current causes of refusals, then recent refusals, then the causes of slowness.
    public static List<Finding> of(Snapshot snapshot, TopicPartition id) {
        var leader = snapshot.image().partition(id).flatMap(PartitionImage::leader);
        var findings = new ArrayList<Finding>();
        leader.flatMap(broker -> PartitionCauses.fullDirectory(snapshot, id, broker)
                        .flatMap(directory -> snapshot.name(id)
                                .flatMap(name -> ClusterCauses.full(snapshot, broker, directory, name.topic()))))
                .ifPresent(findings::add);
        snapshot.name(id).ifPresent(name -> findings.addAll(QuotaCauses.of(snapshot, name.topic())));
        var partition = PartitionCauses.of(snapshot, id);
        partition.stream().filter(AppendCauses::refuses).forEach(findings::add);
        findings.addAll(LinkCauses.ofPartitions(snapshot, snapshot.image().partition(id).stream()));
        findings.addAll(SetupCauses.ofLeaders(snapshot.image(), snapshot.image().partition(id).stream()));
        snapshot.name(id).ifPresent(name -> {
            for (var report : snapshot.answers().reports()) {
                Optional.ofNullable(report.replicas().get(id))
                        .flatMap(replica -> replica.refused())
                        .map(refused -> new PartitionFinding.AppendsRefused(name, report.broker(), refused))
                        .ifPresent(findings::add);
            }
            findings.addAll(QuotaCauses.throttles(snapshot, QuotaKey.BYTES_WRITTEN_PER_SECOND, _ -> true));
            leader.ifPresent(broker -> snapshot.answers()
                    .replica(broker, id)
                    .flatMap(replica -> replica.slowest())
                    .map(slowest -> new PartitionFinding.AppendTimes(name, broker, slowest))
                    .ifPresent(findings::add));
        });
        partition.stream()
                .filter(finding -> !refuses(finding))
                .filter(AppendCauses::slows)
                .forEach(findings::add);
        return findings;
    }

    private static boolean refuses(PartitionFinding finding) {
        return PartitionCauses.isUnserved(finding) || finding instanceof PartitionFinding.TooFewInSync;
    }

    /// Only an out-of-sync replica counts. Blocked readers do not slow down writers.
    private static boolean slows(PartitionFinding finding) {
        return finding instanceof PartitionFinding.OutOfSync;
    }
}
