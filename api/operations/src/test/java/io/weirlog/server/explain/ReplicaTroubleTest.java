package io.weirlog.server.explain;

import static io.weirlog.server.explain.Scene.LATER;
import static io.weirlog.server.explain.Scene.ONE;
import static io.weirlog.server.explain.Scene.ORDERS;
import static io.weirlog.server.explain.Scene.THREE;
import static io.weirlog.server.explain.Scene.TWO;
import static io.weirlog.server.explain.Scene.inService;
import static io.weirlog.server.explain.Scene.out;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.OffsetRange;
import io.weirlog.replication.partition.ReplicaDamage;
import io.weirlog.server.explain.finding.Finding;
import io.weirlog.server.explain.text.ClusterTexts;
import io.weirlog.server.explain.text.DamageTexts;
import io.weirlog.server.explain.text.FindingText;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.server.peer.Contact;
import io.weirlog.server.status.ReplicaReport;
import io.weirlog.server.status.ReplicaReport.End;
import io.weirlog.v1.FindingKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Why a replica serves nothing, and that what to do fits it.
class ReplicaTroubleTest {
    private final Scene scene = new Scene(Map.of());

    private List<FindingText> found() {
        return Explanations.partition(scene.snapshot(), ORDERS).findings().stream()
                .map(FindingTexts::of)
                .toList();
    }

    @Test
    void damageNamesTheAddressOfAReplicaThatCouldNotBeAsked() {
        var offsets = List.of(OffsetRange.of(4, 6));
        var damage = new ReplicaDamage(offsets, offsets, List.of(TWO));
        scene.says(THREE, inService(Optional.empty(), Map.of(), Optional.empty(), damage));
        var contacts = Map.of(TWO, new Contact(TWO, "node-2:7172", "Connection refused"));
        var line = DamageTexts.line(
                PartitionCauses.damaged(scene.snapshot().withContacts(contacts)).getFirst());
        assertTrue(line.endsWith("No answer came from broker 2 (node 2 at node-2:7172: Connection refused)."), line);
    }

    @Test
    void aFullDiskIsNotABrokenOne() {
        scene.becomes(Optional.of(ONE), ONE, TWO)
                .says(THREE, out(End.ROOM, "its disk is full: it resumes once there is room"));
        var told = found().getFirst();
        assertEquals("its disk is full: it resumes once there is room", told.cause());
        assertEquals("Free disk space. Replication then resumes automatically.", told.remedy());
    }

    /// As each replica of a new topic does.
    @Test
    void aFollowerInSyncMayOpenItsLog() {
        scene.says(THREE, out(End.OPENING, "its log is being opened"));
        assertEquals(List.of(), found());
    }

    @Test
    void aLeaderThatOpensItsLogKeepsAllWaiting() {
        scene.says(ONE, out(End.OPENING, "its log is being opened"));
        var told = found().getFirst();
        assertTrue(told.what().startsWith("Partition orders-0 is unavailable"), told::what);
        assertTrue(told.remedy().startsWith("Wait."), told::remedy);
    }

    /// All replicas are in sync, as the metadata see it.
    @Test
    void aLeaderThatDoesNotAnswerIsTold() {
        scene.silent(ONE);
        var told = found().getFirst();
        assertTrue(told.what().startsWith("Partition orders-0 is unavailable"), told::what);
        assertEquals("The broker does not answer.", told.cause());
        assertEquals(
                told,
                FindingTexts.of(
                        Explanations.append(scene.snapshot(), ORDERS).findings().getFirst()));
        // Of a follower that is too busy to answer there is nothing to tell.
        assertEquals(1, found().size(), found()::toString);
    }

    /// It gave no answer, and was taken out of service before the others had given theirs.
    @Test
    void aLeaderIsReplacedWhileTheOthersAreAsked() {
        scene.silent(ONE).becomes(Optional.of(TWO), TWO, THREE).outOfService(ONE);
        assertEquals(
                List.of("The broker is down."),
                found().stream().map(FindingText::cause).toList());
        assertEquals(
                List.of(FindingKind.FINDING_KIND_BROKER_OUT_OF_SERVICE),
                Explanations.cluster(scene.snapshot(), List.of(ORDERS), 0, List.of(), LATER).findings().stream()
                        .map(finding -> FindingTexts.of(finding).kind())
                        .toList());
    }

    /// The controllers leave the leadership where the records are.
    @Test
    void theOnlyReplicaIsOnALostDisk() {
        scene.becomes(Optional.of(ONE), ONE).says(ONE, out(End.DIRECTORY, "its data directory has failed"));
        var told = found().getFirst();
        assertTrue(told.what().contains("its leader, broker 1, does not serve it"), told::what);
        assertEquals("The replica is offline: its data directory has failed", told.cause());
        assertTrue(told.remedy().startsWith("Keep the disk"), told::remedy);
    }

    /// The test spells out the reason, because released brokers send these words.
    @Test
    void aDiskWithAJournalThatCannotBeReplayedIsKept() {
        var reason = "its journal cannot be replayed: java.io.IOException: No space left on device";
        var replica = out(End.JOURNAL, "its data directory /data/b is offline: " + reason);
        scene.becomes(Optional.of(ONE), ONE, TWO).says(THREE, List.of(), List.of("/data/b: " + reason), replica);
        var disk = Explanations.broker(scene.snapshot(), THREE, List.of(), 0, LATER)
                .findings()
                .getFirst();
        assertEquals(ClusterTexts.KEEP_THE_JOURNAL, FindingTexts.of(disk).remedy());
        assertEquals(ClusterTexts.KEEP_THE_JOURNAL, found().getFirst().remedy());
    }

    /// Records have the times that their producer gives them, also such that have not come yet.
    @Test
    void aTransactionIsAtWorkIfItsProducerAppendsNow() {
        assertEquals(List.of(), heldBack(LATER.minusSeconds(5)));
        assertEquals(1, heldBack(LATER.plusSeconds(86_400)).size());
        assertEquals(1, heldBack(LATER.minusSeconds(60)).size());
    }

    private static List<Finding> heldBack(Instant appended) {
        var open = Optional.of(new ReplicaReport.OpenTransaction(7, 99, appended));
        var scene = new Scene(Map.of()).says(ONE, inService(Optional.empty(), Map.of(), open, ReplicaDamage.NONE));
        var topic = scene.snapshot().image().topic("orders").orElseThrow();
        return Explanations.topic(scene.snapshot(), topic, List.of(ORDERS), 0, LATER)
                .findings();
    }
}
