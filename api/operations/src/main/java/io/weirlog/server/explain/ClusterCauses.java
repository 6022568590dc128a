package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.server.explain.finding.ClusterFinding;
import io.weirlog.server.explain.finding.Finding;
import io.weirlog.server.explain.finding.PartitionName;
import io.weirlog.server.explain.finding.Since;
import io.weirlog.server.status.BrokerReport;
import io.weirlog.server.status.VitalsReader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Diagnoses the problems of brokers and controllers.
public final class ClusterCauses {
    /// Shorter loading is not reported, because groups load briefly after every leader change.
    private static final Duration LOADING_MIN = Duration.ofSeconds(5);

    private ClusterCauses() {}

    /// Returns the findings, the most severe first.
    ///
    /// @param now converts the durations that brokers report into instants
    public static List<ClusterFinding> of(Snapshot snapshot, Instant now) {
        var findings = new ArrayList<ClusterFinding>();
        if (!snapshot.hasActiveController()) {
            findings.add(
                    new ClusterFinding.NoActiveController(List.copyOf(new TreeMap<>(snapshot.contacts()).values())));
        }
        var reports = snapshot.answers().reports();
        reports.forEach(report -> findings.addAll(failed(report)));
        reports.forEach(report -> findings.addAll(late(report)));
        reports.forEach(report -> findings.addAll(full(report)));
        findings.addAll(failingReads(snapshot, _ -> true));
        findings.addAll(LinkCauses.of(snapshot));
        reports.forEach(report -> loading(report, now).ifPresent(findings::add));
        reports.forEach(report -> findings.addAll(VitalCauses.of(report)));
        findings.addAll(RoomCauses.of(snapshot));
        findings.addAll(VitalCauses.restarts(snapshot.times()));
        snapshot.silentInService().stream()
                .filter(broker -> !LinkCauses.explainsSilenceOf(snapshot, broker))
                .forEach(broker -> findings.add(new ClusterFinding.Silent(broker, snapshot.contactsOf(broker))));
        snapshot.flapping().forEach((broker, count) -> findings.add(new ClusterFinding.ReplicasFlap(broker, count)));
        var lacking = lacking(snapshot.image());
        snapshot.image().brokers().stream()
                .filter(BrokerImage::fenced)
                .map(broker -> new ClusterFinding.OutOfService(
                        broker.id(),
                        snapshot.times().outOfService(broker.id()),
                        lacking.getOrDefault(broker.id(), 0),
                        snapshot.contactsOf(broker.id()),
                        LinkCauses.lostRack(snapshot, broker)))
                .forEach(findings::add);
        snapshot.voters()
                .filter(voters -> !voters.silent().isEmpty())
                .map(voters -> new ClusterFinding.SilentControllers(
                        voters.silent(), voters.all().size(), snapshot.contactsOfVoters(voters.silent())))
                .ifPresent(findings::add);
        VitalCauses.versions(snapshot.nodes()).ifPresent(findings::add);
        findings.addAll(TlsCauses.certificates(snapshot, now));
        findings.addAll(TokenCauses.of(snapshot, now));
        TlsCauses.of(snapshot).ifPresent(findings::add);
        return findings;
    }

    /// Returns one broker's problems, followed by any reasons not to stop it.
    public static List<Finding> ofBroker(Snapshot snapshot, BrokerId broker, Instant now) {
        var findings = new ArrayList<Finding>();
        for (var finding : of(snapshot, now)) {
            if (broker(finding).equals(Optional.of(broker))
                    || (finding instanceof ClusterFinding.LinkLate link && link.touches(broker))
                    || finding instanceof ClusterFinding.NoActiveController) {
                findings.add(finding);
            }
        }
        var check = snapshot.image().canStop(broker);
        if (!check.isSafe()) {
            findings.add(new ClusterFinding.Needed(
                    broker,
                    check.unavailable().stream()
                            .flatMap(id -> snapshot.name(id).stream())
                            .toList(),
                    check.underMinInSync().stream()
                            .flatMap(id -> snapshot.name(id).stream())
                            .toList(),
                    Stream.concat(check.unavailable().stream(), check.underMinInSync().stream())
                            .filter(id -> hasNoSpare(snapshot.image(), id))
                            .flatMap(id -> snapshot.name(id).stream())
                            .toList()));
        }
        var silent = snapshot.voters().map(voters -> voters.againstStopOf(broker.value()));
        // If the active controller did not answer, assume that this stop could cost the quorum its majority.
        if (snapshot.hasActiveController() && !silent.equals(Optional.of(List.of()))) {
            var absent = silent.orElse(List.of());
            findings.add(new ClusterFinding.VoteNeeded(broker, absent, snapshot.contactsOfVoters(absent)));
        }
        return findings;
    }

    /// Returns whether all replicas are in sync and the partition needs each of them, so that waiting cannot help.
    private static boolean hasNoSpare(MetadataImage image, TopicPartition id) {
        return image.topic(id.topicId())
                .flatMap(topic -> topic.partition(id.partition())
                        .filter(partition -> partition.inSyncReplicas().containsAll(partition.replicas())
                                && partition.replicas().size() <= image.minInSync(topic, partition)))
                .isPresent();
    }

    /// Returns the brokers that cause some of these findings by being down or silent. The result counts no partitions,
    /// because the caller may know only one topic.
    static List<Finding> awayBehind(Snapshot snapshot, List<Finding> findings) {
        var away = new ArrayList<Finding>();
        for (var broker : snapshot.image().brokers()) {
            if (broker.fenced()) {
                away.add(new ClusterFinding.OutOfService(
                        broker.id(),
                        snapshot.times().outOfService(broker.id()),
                        0,
                        snapshot.contactsOf(broker.id()),
                        LinkCauses.lostRack(snapshot, broker)));
            } else if (snapshot.isSilent(broker.id()) && !LinkCauses.explainsSilenceOf(snapshot, broker.id())) {
                away.add(new ClusterFinding.Silent(broker.id(), snapshot.contactsOf(broker.id())));
            }
        }
        var causes = new RootCauses(snapshot.image(), away);
        return findings.stream()
                .flatMap(finding -> causes.of(finding).stream())
                .distinct()
                .toList();
    }

    private static Optional<BrokerId> broker(ClusterFinding finding) {
        return switch (finding) {
            case ClusterFinding.NoActiveController _,
                    ClusterFinding.SilentControllers _,
                    ClusterFinding.VersionsDiffer _,
                    ClusterFinding.CertificateEnds _,
                    ClusterFinding.TokenEnds _,
                    ClusterFinding.PlaintextAccepted _ -> Optional.empty();
            case ClusterFinding.ReadsFail one -> Optional.of(one.broker());
            case ClusterFinding.DirectoryFills one -> Optional.of(one.broker());
            case ClusterFinding.OpenFilesNearLimit one -> Optional.of(one.broker());
            case ClusterFinding.RoomRunsOut one -> Optional.of(one.node());
            case ClusterFinding.RegistryFills one -> Optional.of(one.broker());
            case ClusterFinding.ScrubOverdue one -> Optional.of(one.broker());
            case ClusterFinding.CompactionFails one -> Optional.of(one.broker());
            case ClusterFinding.PeersRefused one -> Optional.of(one.broker());
            case ClusterFinding.Restarts one -> Optional.of(one.broker());
            case ClusterFinding.OutOfService one -> Optional.of(one.broker());
            case ClusterFinding.Silent(var broker, var _) -> Optional.of(broker);
            case ClusterFinding.LinkLate one -> Optional.of(one.to());
            case ClusterFinding.Demoted one -> Optional.of(one.broker());
            case ClusterFinding.DirectoryFailed one -> Optional.of(one.broker());
            case ClusterFinding.DirectoryLate one -> Optional.of(one.broker());
            case ClusterFinding.DirectoryFull one -> Optional.of(one.broker());
            case ClusterFinding.GroupsLoading one -> Optional.of(one.broker());
            case ClusterFinding.ReplicasFlap(var broker, var _) -> Optional.of(broker);
            case ClusterFinding.Needed one -> Optional.of(one.broker());
            case ClusterFinding.VoteNeeded(var broker, var _, var _) -> Optional.of(broker);
        };
    }

    /// Returns a finding for each broker that cannot read some of the selected partitions.
    static List<ClusterFinding> failingReads(Snapshot snapshot, Predicate<PartitionName> selected) {
        var findings = new ArrayList<ClusterFinding>();
        for (var report : snapshot.answers().reports()) {
            var reasons = new LinkedHashMap<PartitionName, String>();
            report.clients()
                    .getUnreadableList()
                    .forEach(
                            one -> reasons.put(new PartitionName(one.getTopic(), one.getPartition()), one.getReason()));
            reasons.keySet().removeIf(selected.negate());
            if (!reasons.isEmpty()) {
                findings.add(new ClusterFinding.ReadsFail(
                        report.broker(),
                        List.copyOf(reasons.keySet()),
                        reasons.firstEntry().getValue()));
            }
        }
        return findings;
    }

    private static List<ClusterFinding> failed(BrokerReport report) {
        return report.failedDirectories().stream()
                .<ClusterFinding>map(failed -> new ClusterFinding.DirectoryFailed(
                        report.broker(),
                        failed,
                        since(report, failed.text()),
                        report.advice().stream()
                                .filter(one -> one.text().equals(failed.text()))
                                .findFirst()))
                .toList();
    }

    private static List<ClusterFinding.DirectoryLate> late(BrokerReport report) {
        return new TreeMap<>(report.vitals().getLateDirectoriesMap())
                .entrySet().stream()
                        .map(late -> new ClusterFinding.DirectoryLate(report.broker(), late.getKey(), late.getValue()))
                        .toList();
    }

    private static List<ClusterFinding.DirectoryFull> full(BrokerReport report) {
        // A failed disk has no free space either, which is not a second fault.
        return report.fullDirectories().stream()
                .filter(text -> report.failedDirectories().stream()
                        .noneMatch(failed -> failed.path().equals(text)))
                .map(text -> new ClusterFinding.DirectoryFull(
                        report.broker(),
                        text,
                        since(report, text),
                        report.vitals().getRoomsList().stream()
                                .filter(room -> room.getDirectory().equals(text))
                                .flatMap(room -> VitalsReader.topics(room).stream())
                                .toList()))
                .toList();
    }

    /// The finding about the full directory that has `folder` in it.
    ///
    /// @param topic the only topic that the finding names, because the caller need not know of others
    static Optional<ClusterFinding.DirectoryFull> full(
            Snapshot snapshot, BrokerId broker, String folder, String topic) {
        return snapshot.answers().of(broker).stream()
                .flatMap(report -> full(report).stream())
                .filter(finding -> isIn(folder, finding.directory()))
                .map(finding ->
                        new ClusterFinding.DirectoryFull(broker, finding.directory(), finding.since(), List.of(topic)))
                .findFirst();
    }

    static boolean isIn(String folder, String directory) {
        return Path.of(folder).startsWith(Path.of(directory));
    }

    private static Optional<Since> since(BrokerReport report, String directory) {
        return Optional.ofNullable(report.directoriesSince().get(directory)).map(Since::exactly);
    }

    private static Optional<ClusterFinding> loading(BrokerReport report, Instant now) {
        return report.loadingSince().compareTo(LOADING_MIN) < 0
                ? Optional.empty()
                : Optional.of(new ClusterFinding.GroupsLoading(
                        report.broker(),
                        report.loadingGroupPartitions(),
                        Optional.of(Since.exactly(now.minus(report.loadingSince())))));
    }

    /// How many partitions have a replica on each broker that is not in sync.
    private static Map<BrokerId, Integer> lacking(MetadataImage image) {
        var lacking = new HashMap<BrokerId, Integer>();
        for (var topic : image.topics()) {
            for (var partition : topic.partitions()) {
                if (PartitionCauses.isUnderReplicated(partition)) {
                    partition.settledReplicas().stream()
                            .filter(replica -> !partition.inSyncReplicas().contains(replica))
                            .forEach(replica -> lacking.merge(replica, 1, Integer::sum));
                }
            }
        }
        return lacking;
    }
}
