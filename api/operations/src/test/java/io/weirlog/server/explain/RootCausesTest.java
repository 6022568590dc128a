package io.weirlog.server.explain;

import static io.weirlog.server.explain.Scene.LATER;
import static io.weirlog.server.explain.Scene.ONE;
import static io.weirlog.server.explain.Scene.ORDERS;
import static io.weirlog.server.explain.Scene.THREE;
import static io.weirlog.server.explain.Scene.TWO;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.explain.finding.ClusterFinding;
import io.weirlog.server.explain.finding.PartitionFinding;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.server.explain.text.PartitionTexts;
import io.weirlog.server.status.FailedDirectory;
import io.weirlog.server.status.ReplicaReport.End;
import io.weirlog.v1.FindingSeverity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// One fault is one finding, with its consequences below it.
class RootCausesTest {
    private final Scene scene = new Scene(Map.of("min.insync.replicas", "3"));

    private static Explanation cluster(Snapshot snapshot) {
        return Explanations.cluster(snapshot, List.of(ORDERS), 0, List.of(), LATER);
    }

    private static Explanation topic(Snapshot snapshot) {
        return Explanations.topic(snapshot, snapshot.image().topic("orders").orElseThrow(), List.of(ORDERS), 0, LATER);
    }

    private static String outline(Explanation explanation) {
        return explanation.roots().stream()
                .map(root ->
                        root.severity() + " " + FindingTexts.of(root.finding()).kind()
                                + root.consequences().stream()
                                        .map(one -> FindingTexts.of(one).kind())
                                        .toList())
                .collect(Collectors.joining("; "))
                .replaceAll("FINDING_(KIND|SEVERITY)_", "");
    }

    @Test
    void aDeadNodeIsOneFinding() {
        var snapshot =
                scene.becomes(Optional.of(ONE), ONE, TWO).outOfService(THREE).snapshot(3);
        assertEquals("CRITICAL BROKER_OUT_OF_SERVICE[TOO_FEW_IN_SYNC, SILENT_CONTROLLERS]", outline(cluster(snapshot)));
        assertEquals("CRITICAL BROKER_OUT_OF_SERVICE[TOO_FEW_IN_SYNC, REPLICA_OUT_OF_SYNC]", outline(topic(snapshot)));
    }

    @ParameterizedTest
    @CsvSource({"false, FINDING_SEVERITY_CRITICAL", "true, FINDING_SEVERITY_WARNING"})
    void anExpiredAuthorityMayBeUnused(boolean isAuthority, FindingSeverity severity) {
        var expired = new ClusterFinding.CertificateEnds(Optional.empty(), isAuthority, List.of(ONE), LATER, true);
        assertEquals(severity, Severities.of(expired));
    }

    @Test
    void aNodeThatIsNotFencedYetIsOneFinding() {
        assertEquals(
                "CRITICAL BROKER_SILENT[REPLICA_OUT_OF_SYNC, SILENT_CONTROLLERS]",
                outline(cluster(scene.silent(ONE).snapshot(1))));
    }

    @Test
    void aDeadNodeComesFirstAndHidesNoOtherFault() {
        var snapshot = new Scene(Map.of("min.insync.replicas", "1"))
                .becomes(Optional.of(ONE), ONE)
                .outOfService(THREE)
                .snapshot(2, 3);
        assertEquals(
                "WARNING BROKER_OUT_OF_SERVICE[]; WARNING SILENT_CONTROLLERS[]; WARNING REPLICA_OUT_OF_SYNC[]",
                outline(cluster(snapshot)));
    }

    @ParameterizedTest
    @CsvSource({"kafka, kafka.port", "kafka-external, kafka.external.port"})
    void aLeaderLacksThePortForKafkasClients(String listener, String key) {
        var snapshot = scene.listens(TWO, listener).listens(THREE, listener).snapshot();
        for (var explained : List.of(
                cluster(snapshot),
                topic(snapshot),
                Explanations.partition(snapshot, ORDERS),
                Explanations.append(snapshot, ORDERS))) {
            assertEquals("WARNING LISTENER_MISSING[]", outline(explained));
            assertEquals(
                    "Set " + key + " on broker 1, and restart it.",
                    FindingTexts.of(explained.findings().getFirst()).remedy());
        }
        assertEquals(
                "",
                outline(topic(scene.becomes(Optional.of(TWO), ONE, TWO, THREE).snapshot())));
        assertEquals("", outline(cluster(scene.listens(ONE, listener).snapshot())));
    }

    @ParameterizedTest
    @CsvSource({
        "any words, true, true",
        "any words, false, false",
        "/disk1/orders-0/0.log: Input/output error, false, true",
        "/disk10/orders-0/0.log is damaged, false, false",
        "/mnt/disk1/orders-0/0.log is damaged, false, false"
    })
    void aFailedDiskExplainsOnlyItsOwnReplicas(String message, boolean withDirectory, boolean explained) {
        var snapshot = scene.snapshot();
        var disk = new ClusterFinding.DirectoryFailed(
                TWO, new FailedDirectory("/disk1", "Input/output error", false), Optional.empty(), Optional.empty());
        var replica = new PartitionFinding.OutOfSync(
                snapshot.name(ORDERS).orElseThrow(),
                TWO,
                false,
                Optional.empty(),
                new PartitionFinding.ReplicaTrouble.Failed(message, withDirectory ? End.DIRECTORY : End.REPAIR));
        assertEquals(
                explained,
                new RootCauses(snapshot.image(), List.of(disk, replica))
                        .of(replica)
                        .isPresent());
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void theHealthCheckNamesAnElectionOnlyWithACandidate(boolean hasCandidate) {
        var offline = new PartitionFinding.NoLeader(
                scene.snapshot().name(ORDERS).orElseThrow(),
                Optional.empty(),
                List.of(ONE),
                List.of(ONE),
                List.of(),
                Optional.of(TWO).filter(_ -> hasCandidate));
        assertEquals(hasCandidate, PartitionTexts.remedy(List.of(offline)).contains("--unclean"));
    }
}
