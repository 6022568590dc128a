package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.replicas;
import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.ClusterSubject;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainResponse;
import io.weirlog.v1.Finding;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.PartitionSubject;
import io.weirlog.v1.Replicas;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A cluster with much that is wrong: one disk is lost, one is full, and a broker is gone. One call each names the
/// cause of what users see of it.
@Tag("slow")
@VirtualTime
class ExplainClusterTest {
    private static final int WELL = 1;
    private static final int LOST_A_DISK = 2;
    private static final int FULL = 3;
    private static final int GONE = 4;

    private VirtualCluster cluster;
    private Path lost;

    @BeforeEach
    void makeFaults() throws Exception {
        cluster = new VirtualCluster(4, 1);
        lost = cluster.addDataDirectory(LOST_A_DISK);
        cluster.start(WELL, LOST_A_DISK, FULL, GONE);
        // The directories get one partition each.
        create("spread", Map.of(), replicas(WELL, LOST_A_DISK), replicas(WELL, LOST_A_DISK));
        create("full", Map.of(), replicas(FULL));
        create("copied", Map.of(), replicas(WELL, FULL));
        create("lone", Map.of(), replicas(GONE));
        create("pair", Map.of("min.insync.replicas", "2"), replicas(WELL, GONE));
        cluster.stop(GONE);
        cluster.stop(FULL);
        cluster.stop(LOST_A_DISK);
        assertTrue(cluster.node(WELL).append("copied", 0, "a").getFirst().hasAppended());
        // Nothing can be read there.
        cluster.disk(LOST_A_DISK).rename(lost, Path.of("/away"));
        cluster.disk(LOST_A_DISK).openForWrite(lost).close();
        cluster.reportFreeBytes(FULL, () -> 0);
        cluster.start(LOST_A_DISK, FULL);
    }

    private void create(String topic, Map<String, String> configs, Replicas... partitions) {
        var _ = cluster.node(WELL).admin().createTopic(topicRequest(topic, configs, partitions));
    }

    private ExplainResponse explain(ExplainRequest.Builder request) {
        return cluster.node(WELL).explain(request);
    }

    private static PartitionSubject partition(String topic) {
        return PartitionSubject.newBuilder().setTopic(topic).build();
    }

    private Finding first(ExplainRequest.Builder request, FindingKind kind) {
        var explained = explain(request);
        assertTrue(explained.getFindingsCount() > 0, explained::toString);
        assertEquals(kind, explained.getFindings(0).getKind(), explained::toString);
        return explained.getFindings(0);
    }

    @Test
    void aPartitionHasNoLeaderSinceItsBrokerIsGone() {
        var finding =
                first(ExplainRequest.newBuilder().setPartition(partition("lone")), FindingKind.FINDING_KIND_NO_LEADER);
        assertTrue(finding.getCause().startsWith("Only broker 4 has all records"), finding::toString);
        assertTrue(finding.hasSince() && !finding.getSinceEarlier(), finding::toString);
        assertEquals(List.of("weirlog topic describe lone"), finding.getCommandsList(), "no replica could be elected");
    }

    @Test
    void appendsAreRefusedSinceAReplicaIsGone() {
        var finding = first(
                ExplainRequest.newBuilder().setAppend(partition("pair")), FindingKind.FINDING_KIND_TOO_FEW_IN_SYNC);
        assertEquals("It has 1 replica in sync, but min.insync.replicas is 2.", finding.getCause());
        assertTrue(finding.hasSince(), finding::toString);
    }

    @Test
    void appendsAreRefusedSinceTheDiskIsFull() {
        assertThrows(StatusRuntimeException.class, () -> cluster.node(WELL).append("full", 0, "a"));
        var finding = first(
                ExplainRequest.newBuilder().setAppend(partition("full")), FindingKind.FINDING_KIND_DIRECTORY_FULL);
        assertEquals("3", finding.getAboutOrThrow("broker_id"));
        assertEquals(
                List.of("weirlog topic describe full", "weirlog broker evacuate 3 --dry-run"),
                finding.getCommandsList());
    }

    /// The replica has stopped by itself, and says why.
    @Test
    void aReplicaIsBehindSinceItsDiskIsFull() {
        await(() -> first(
                        ExplainRequest.newBuilder().setPartition(partition("copied")),
                        FindingKind.FINDING_KIND_REPLICA_OUT_OF_SYNC)
                .getRemedy()
                .startsWith("Free disk space."));
    }

    @Test
    void replicasAreMissingSinceADiskIsLost() {
        // The replica on the other disk may still be catching up.
        await(() -> explain(ExplainRequest.newBuilder().setTopic("spread")).getFindingsCount() == 1);
        var finding =
                first(ExplainRequest.newBuilder().setTopic("spread"), FindingKind.FINDING_KIND_REPLICA_OUT_OF_SYNC);
        assertTrue(finding.getCause().contains(lost.toString()), finding::toString);
        var disk =
                first(ExplainRequest.newBuilder().setBrokerId(LOST_A_DISK), FindingKind.FINDING_KIND_DIRECTORY_FAILED);
        assertTrue(disk.getWhat().contains(lost.toString()), disk::toString);
    }

    @Test
    void aBrokerShouldNotBeStoppedSinceNobodyElseHasItsRecords() {
        var explained = explain(ExplainRequest.newBuilder().setBrokerId(FULL));
        var needed = explained.getFindingsList().stream()
                .filter(finding -> finding.getKind() == FindingKind.FINDING_KIND_BROKER_NEEDED)
                .findFirst();
        assertTrue(
                needed.filter(finding -> finding.getCause().equals("These partitions would go offline: full-0."))
                        .isPresent(),
                explained::toString);
    }

    @Test
    void allOfItIsWrongWithTheCluster() {
        var explained = explain(ExplainRequest.newBuilder().setCluster(ClusterSubject.getDefaultInstance()));
        var kinds = explained.getFindingsList().stream().map(Finding::getKind).toList();
        assertTrue(
                kinds.containsAll(List.of(
                        FindingKind.FINDING_KIND_NO_LEADER,
                        FindingKind.FINDING_KIND_DIRECTORY_FAILED,
                        FindingKind.FINDING_KIND_DIRECTORY_FULL,
                        FindingKind.FINDING_KIND_BROKER_OUT_OF_SERVICE,
                        FindingKind.FINDING_KIND_TOO_FEW_IN_SYNC)),
                explained::toString);
    }

    @Test
    void eachPartitionIsListedBelowItsCause() {
        var expected = Set.of(
                "lone: BROKER_OUT_OF_SERVICE",
                "pair: BROKER_OUT_OF_SERVICE",
                "copied: DIRECTORY_FULL",
                "spread: DIRECTORY_FAILED");
        await(() -> {
            var findings =
                    cluster.node(WELL).client().admin().explain().cluster().findings();
            return findings.stream()
                    .filter(one -> one.causedBy().isPresent())
                    .map(one -> one.about().get("topic") + ": "
                            + findings.get(one.causedBy().getAsInt()).kind())
                    .collect(Collectors.toSet())
                    .containsAll(expected);
        });
    }
}
