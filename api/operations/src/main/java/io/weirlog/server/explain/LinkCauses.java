package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.LinkVitals;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.server.explain.finding.ClusterFinding;
import io.weirlog.server.status.BrokerReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the broken and slow links between brokers, and the demoted broker.
final class LinkCauses {
    private LinkCauses() {}

    static List<ClusterFinding> of(Snapshot snapshot) {
        var findings = new ArrayList<ClusterFinding>(links(snapshot));
        demoted(snapshot).map(ClusterFinding.Demoted::new).ifPresent(findings::add);
        return findings;
    }

    /// Returns the findings that keep others from the leaders of these partitions, or keep a replica out of sync.
    static List<ClusterFinding> ofPartitions(Snapshot snapshot, Stream<PartitionImage> partitions) {
        var all = partitions.toList();
        var demoted = demoted(snapshot)
                .filter(broker -> all.stream().anyMatch(one -> one.replicas().contains(broker)));
        var findings = new ArrayList<ClusterFinding>();
        links(snapshot).stream()
                .filter(link -> demoted.filter(link::touches).isPresent()
                        || all.stream().anyMatch(one -> one.leader().equals(Optional.of(link.to()))))
                .forEach(findings::add);
        demoted.map(ClusterFinding.Demoted::new).ifPresent(findings::add);
        return findings;
    }

    static Optional<BrokerId> demoted(Snapshot snapshot) {
        return snapshot.answers().reports().stream()
                .map(report -> report.vitals().links())
                .filter(LinkVitals::hasDemotedBrokerId)
                .map(links -> new BrokerId(links.getDemotedBrokerId()))
                .filter(snapshot::isInService)
                .findFirst();
    }

    /// Whether the broker is silent for no better reason than a broken link.
    static boolean explainsSilenceOf(Snapshot snapshot, BrokerId broker) {
        return links(snapshot).stream()
                .anyMatch(link -> link.isBroken() && link.to().equals(broker));
    }

    /// A link is broken only if its callee is known to run, and slow only if the active controller agrees.
    private static List<ClusterFinding.LinkLate> links(Snapshot snapshot) {
        var demoted = demoted(snapshot);
        return snapshot.answers().reports().stream()
                .flatMap(LinkCauses::links)
                .filter(link -> snapshot.isInService(link.to()))
                .filter(link -> link.isBroken()
                        ? snapshot.hasActiveController() || !snapshot.isSilent(link.to())
                        : demoted.filter(link::touches).isPresent())
                .toList();
    }

    private static Stream<ClusterFinding.LinkLate> links(BrokerReport report) {
        return report.vitals().links().getLinksList().stream()
                .map(link -> new ClusterFinding.LinkLate(
                        report.broker(),
                        new BrokerId(link.getBrokerId()),
                        link.getAddress(),
                        link.getBroken(),
                        link.getWaitMillis(),
                        link.getError()));
    }
}
