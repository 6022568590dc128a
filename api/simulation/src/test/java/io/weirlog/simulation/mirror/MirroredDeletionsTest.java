package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.TrashRestore;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.mirror.Mirror;
import io.weirlog.mirror.readers.DelayedJobs;
import io.weirlog.mirror.role.MirrorStatus;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.config.TopicKeys;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.ElectLeadersRequest;
import io.weirlog.v1.ElectionKind;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.PartitionRef;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.TrashEntry;
import io.weirlog.v1.UpgradeClusterRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a standby does when the primary deletes, erases, restores or loses records.
@Tag("slow")
@VirtualTime
@SuppressWarnings("NullAway.Init") // The clusters exist only in virtual time.
class MirroredDeletionsTest {
    private static final String ORDERS = "orders";

    private TwoSites sites;
    private VirtualNode a;
    private VirtualNode b;

    @AfterEach
    void stop() {
        sites.close();
    }

    private void start(VirtualCluster primary) {
        start(primary, new VirtualCluster(1, 1));
    }

    private void start(VirtualCluster primary, VirtualCluster standby) {
        sites = new TwoSites(primary, standby);
        a = sites.a.node(1);
        b = sites.b.node(1);
    }

    /// Returns a mirror that has copied three orders.
    private Mirror follow() throws Exception {
        start(new VirtualCluster(1, 1));
        return copyOrders();
    }

    private Mirror copyOrders() throws Exception {
        a.create(ORDERS, 1);
        a.append(ORDERS, 0, "one", "two", "three");
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        return mirror;
    }

    @Test
    void erasedRecordsLeaveTheCopyAndItsTrash() throws Exception {
        var mirror = follow();
        a.admin().deleteRecords(SomeRequests.deletionRequest(ORDERS, 2));
        sites.awaitCheckpoint(mirror);
        await(() -> trashed(b).equals(List.of(2L)));

        eraseBefore(1);
        sites.awaitCheckpoint(mirror);
        sites.b.runFor(TwoSites.INTERVAL);
        assertEquals(List.of(1L), trashed(b));

        a.client().trash().empty(ORDERS);
        sites.awaitCheckpoint(mirror);
        sites.b.runFor(TwoSites.INTERVAL);
        assertEquals(List.of(), trashed(b));
        assertEquals(2, firstOrderOfStandby());
    }

    @Test
    void aDeletedTopicGoesToTheTrashAndIsErasedWithItsOriginal() throws Exception {
        var mirror = follow();
        a.deleteTopic(ORDERS);
        sites.awaitCheckpoint(mirror);
        assertFalse(has(b, ORDERS));
        await(() -> trashed(b).equals(List.of(3L)));

        a.client().trash().empty(ORDERS);
        sites.awaitCheckpoint(mirror);
        assertEquals(List.of(), trashed(b));
        await(() -> sites.status(sites.b).topics().isEmpty());
    }

    @Test
    void anErasedTopicTakesItsDelayedJobsAlong() throws Exception {
        var mirror = follow();
        a.create("mail", 1);
        putForTomorrow(ORDERS);
        putForTomorrow("mail");
        sites.awaitCheckpoint(mirror);

        erase(ORDERS);
        sites.awaitCheckpoint(mirror);

        assertFalse(has(b, ORDERS));
        assertEquals(List.of(), trashed(b));
        assertEquals(1, DelayedJobs.count(new StateLog(sites.site(sites.b)).read()));
        sites.promote(sites.b, true);
    }

    @Test
    void aSwitchTakesTheLastDeletionsAlongAndTheNewPrimaryErasesAndRestoresThem() throws Exception {
        follow();
        a.create("secrets", 1);
        a.create("undone", 1);
        a.append("undone", 0, "kept");
        sites.a.runFor(TwoSites.INTERVAL.multipliedBy(3));
        a.deleteTopic("secrets");
        a.deleteTopic("undone");
        eraseBefore(2);
        sites.demote(sites.a);
        sites.promote(sites.b, false);
        assertFalse(has(b, "secrets"));
        assertEquals(2, firstOrderOfStandby());

        var back = sites.run(sites.b, sites.a);
        sites.awaitCheckpoint(back);
        b.client().trash().empty("secrets");
        restore(b, "undone");
        assertTrue(b.appendToLeader("undone", 0, "new").getFirst().hasAppended());
        sites.awaitCheckpoint(back);

        assertEquals(List.of(), a.client().trash().list("secrets").getEntriesList());
        assertEquals(List.of("kept", "new"), a.values("undone", 0));
    }

    @Test
    void aRestoredTopicIsCopiedAgainBeforeAnyPositionMoves() throws Exception {
        var mirror = follow();
        a.create("results", 1);
        a.append("results", 0, "of one");
        commit(1);
        sites.awaitCheckpoint(mirror);
        mirror.close();

        a.deleteTopic("results");
        restore(a, "results");
        a.append("results", 0, "of two", "of three");
        commit(3);
        mirror = sites.run(sites.a, sites.b);
        await(() -> position(b) == 3);

        assertEquals(List.of("of one", "of two", "of three"), b.values("results", 0));
        sites.awaitCheckpoint(mirror);
        assertEquals(1, b.client().trash().list("results").getEntries(0).getRecords());

        a.admin()
                .deleteRecords(SomeRequests.deletionRequest("results", 1).toBuilder()
                        .setErase(true)
                        .build());
        sites.awaitCheckpoint(mirror);
        assertEquals(List.of(), b.client().trash().list("results").getEntriesList());
    }

    @Test
    void aStoppedTopicHoldsBackTheRecoveryPointAndThePositionsButNoErasure() throws Exception {
        start(new VirtualCluster(3, 1));
        a.createOn(ORDERS, 1);
        a.append(ORDERS, 0, "one", "two", "three");
        commit(1);
        loseCopiedJobs();
        var mirror = sites.run(sites.a, sites.b);
        await(() -> stateOfJobs().equals("stopped"));
        var recoveryPoint = sites.status(sites.b).recoveryPoint();

        commit(3);
        a.append(ORDERS, 0, "four");
        a.admin().deleteRecords(SomeRequests.deletionRequest(ORDERS, 3));
        eraseBefore(1);
        sites.b.runFor(TwoSites.INTERVAL.multipliedBy(5));

        assertEquals(1, position(b));
        assertEquals(recoveryPoint, sites.status(sites.b).recoveryPoint());
        assertTrue(mirror.progress().problem().contains("jobs"), mirror.progress()::problem);
        assertEquals(1, firstOrderOfStandby());
        assertEquals(4, b.fetchAvailable(ORDERS, 0, 1).getHighWatermark());

        b.deleteTopic("jobs");
        sites.awaitCheckpoint(mirror);
        assertEquals(3, position(b));
    }

    @Test
    void aSourceThatHasLostRecordsAndDeletedTheTracesStopsTheCopy() throws Exception {
        start(new VirtualCluster(3, 1));
        loseCopiedJobs();
        sites.a.node(3).append("jobs", 0, "x", "y", "z");
        a.admin().deleteRecords(SomeRequests.deletionRequest("jobs", 4));
        sites.run(sites.a, sites.b);
        sites.b.runFor(TwoSites.INTERVAL.multipliedBy(8));

        assertEquals("stopped", stateOfJobs());
        assertEquals(List.of("kept", "lost", "also lost"), b.values("jobs", 0));
    }

    @Test
    void aSourceThatHasOnlyRestartedMayDeleteAllThatTheCopyHas() throws Exception {
        follow().close();
        sites.a.restart(1);
        sites.a.awaitServing();
        a = sites.a.node(1);
        a.append(ORDERS, 0, "four", "five");
        a.admin().deleteRecords(SomeRequests.deletionRequest(ORDERS, 4));

        sites.awaitCheckpoint(sites.run(sites.a, sites.b));

        assertEquals(
                List.of(new MirrorStatus.Topic(ORDERS, "following", "", 1)),
                sites.status(sites.b).topics());
    }

    @Test
    void aStandbyAtTheFormerLevelKeepsTheCopyOfADeletedTopic() throws Exception {
        sites = new TwoSites(new VirtualCluster(1, 1), new VirtualCluster(1, 1).withFeatureLevel(FeatureRange.FLOOR));
        a = sites.a.node(1);
        a.create("jobs", 1);
        a.append("jobs", 0, "one");
        sites.awaitCheckpoint(sites.follow());

        a.deleteTopic("jobs");
        await(() -> stateOfJobs().equals("orphaned"));
        restore(a, "jobs");
        await(() -> stateOfJobs().equals("stopped"));

        assertEquals(List.of("one"), sites.b.node(1).values("jobs", 0));
    }

    @Test
    void theRaiseDeletesNoOrphanAndNoStoppedCopy() throws Exception {
        start(withoutTrash(), new VirtualCluster(1, 1).withFeatureLevel(FeatureRange.FLOOR));
        for (var name : List.of("jobs", ORDERS)) {
            a.create(name, 1);
            a.append(name, 0, "one");
        }
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        a.deleteTopic("jobs");
        a.deleteTopic(ORDERS);
        a.create(ORDERS, 1);
        await(() -> states().equals(List.of("orphaned", "stopped")));
        mirror.close();

        raiseStandby();
        sites.run(sites.a, sites.b);
        sites.b.runFor(TwoSites.INTERVAL.multipliedBy(8));

        assertEquals(List.of("orphaned", "stopped"), states());
        assertEquals(List.of("one"), b.values("jobs", 0));
        assertEquals(List.of("one"), b.values(ORDERS, 0));
    }

    @Test
    void anOrphanFollowsOnlyAnErasure() throws Exception {
        start(new VirtualCluster(1, 1), new VirtualCluster(1, 1).withFeatureLevel(FeatureRange.FLOOR));
        var mirror = copyOrders();
        a.deleteTopic(ORDERS);
        await(() -> states().equals(List.of("orphaned")));

        raiseStandby();
        sites.b.runFor(TwoSites.INTERVAL.multipliedBy(8));
        assertTrue(has(b, ORDERS));

        a.client().trash().empty(ORDERS);
        sites.awaitCheckpoint(mirror);
        assertFalse(has(b, ORDERS));
        assertEquals(List.of(), trashed(b));
    }

    @Test
    void aPrimaryWithoutATrashErasesOnlyOnRequest() throws Exception {
        start(withoutTrash(), new VirtualCluster(1, 1));
        var mirror = copyOrders();
        a.create("secrets", 1);
        a.append("secrets", 0, "one");
        sites.awaitCheckpoint(mirror);

        a.deleteTopic(ORDERS);
        erase("secrets");
        sites.awaitCheckpoint(mirror);
        sites.awaitCheckpoint(mirror);

        assertFalse(has(b, ORDERS));
        assertEquals(List.of(3L), trashed(b));
        assertFalse(has(b, "secrets"));
        assertEquals(List.of(), b.client().trash().list("secrets").getEntriesList());
    }

    @Test
    void theEndOfThePrimarysTrashErasesNothing() throws Exception {
        start(new VirtualCluster(1, 1).with(TopicKeys.TRASH_KEEP_MS, "60000"), new VirtualCluster(1, 1));
        var mirror = copyOrders();
        a.deleteTopic(ORDERS);
        sites.awaitCheckpoint(mirror);

        sites.a.runFor(Duration.ofMinutes(2));
        await(() -> a.image().trash().deleted().isEmpty());
        sites.awaitCheckpoint(mirror);

        assertEquals(List.of(3L), trashed(b));
    }

    @Test
    void aDeletedTopicLosesOnlyItsErasedRecords() throws Exception {
        follow().close();
        eraseBefore(1);
        a.deleteTopic(ORDERS);

        var mirror = sites.run(sites.a, sites.b);
        sites.awaitCheckpoint(mirror);
        sites.awaitCheckpoint(mirror);

        assertEquals(List.of(2L), trashed(b));
    }

    @Test
    void theFormerCopyOfARestoredTopicLosesOnlyItsErasedRecordsUntilItIsCopiedAgain() throws Exception {
        follow().close();
        a.deleteTopic(ORDERS);
        restore(a, ORDERS);
        eraseBefore(1);

        var mirror = sites.run(sites.a, sites.b);
        sites.awaitCheckpoint(mirror);
        sites.awaitCheckpoint(mirror);
        assertEquals(List.of(2L), trashed(b));

        erase(ORDERS);
        sites.awaitCheckpoint(mirror);
        assertEquals(List.of(), trashed(b));
    }

    @Test
    void anErasureOfOneRecordLeavesADeletedCopyThatHasLostJobs() throws Exception {
        start(new VirtualCluster(3, 1));
        loseCopiedJobs();
        var mirror = sites.run(sites.a, sites.b);
        await(() -> stateOfJobs().equals("stopped"));
        b.deleteTopic("jobs");

        a.admin()
                .deleteRecords(SomeRequests.deletionRequest("jobs", 1).toBuilder()
                        .setErase(true)
                        .build());
        sites.awaitCheckpoint(mirror);
        sites.awaitCheckpoint(mirror);

        assertEquals(3, b.client().trash().list("jobs").getEntries(0).getRecords());
    }

    private static VirtualCluster withoutTrash() {
        return new VirtualCluster(1, 1).with(TopicKeys.TRASH_KEEP_MS, "0");
    }

    private void raiseStandby() {
        var _ = b.cluster().upgradeCluster(UpgradeClusterRequest.getDefaultInstance());
    }

    private void erase(String topic) {
        a.admin()
                .deleteTopic(DeleteTopicRequest.newBuilder()
                        .setName(topic)
                        .setErase(true)
                        .build());
    }

    private List<String> states() {
        return sites.status(sites.b).topics().stream()
                .map(MirrorStatus.Topic::state)
                .toList();
    }

    /// Elects a replica that lacks two copied jobs while no mirror runs.
    private void loseCopiedJobs() throws Exception {
        a.createOn("jobs", 2, 3);
        sites.a.node(2).append("jobs", 0, "kept");
        sites.a.stop(3);
        sites.a.node(2).append("jobs", 0, "lost", "also lost");
        try (var mirror = sites.follow()) {
            sites.awaitCheckpoint(mirror);
            sites.awaitCheckpoint(mirror);
        }
        sites.a.stop(2);
        sites.a.start(3);
        var request = ElectLeadersRequest.newBuilder()
                .setKind(ElectionKind.ELECTION_KIND_UNCLEAN)
                .addPartitions(PartitionRef.newBuilder().setTopic("jobs"));
        a.admin().electLeaders(request.build());
        sites.a.start(2);
        sites.a.awaitServing();
    }

    private String stateOfJobs() {
        return sites.status(sites.b).topics().getFirst().state();
    }

    private void eraseBefore(long offset) {
        var request = SomeRequests.deletionRequest(ORDERS, offset).toBuilder().setErase(true);
        assertFalse(a.admin().deleteRecords(request.build()).getResults(0).hasProblem());
    }

    private void putForTomorrow(String topic) {
        var delay = ProtoTimes.duration(Duration.ofDays(1));
        QueueServiceGrpc.newBlockingStub(a.channel)
                .put(SomeRequests.putRequest(topic, "job").toBuilder()
                        .setDelay(delay)
                        .build());
    }

    private static void restore(VirtualNode node, String topic) {
        node.client().trash().restore(TrashRestore.of(topic), Duration.ofMinutes(1), _ -> {});
    }

    private void commit(long offset) {
        await(() -> !a.groups()
                .commitOffsets(SomeRequests.commitRequest("workers", ORDERS, offset))
                .getResults(0)
                .hasProblem());
    }

    private static long position(VirtualNode node) {
        var request = FetchOffsetsRequest.newBuilder().setGroupId("workers");
        return node.groups().fetchOffsets(request.build()).getOffsetsList().stream()
                .mapToLong(CommittedOffset::getNextOffset)
                .sum();
    }

    private long firstOrderOfStandby() {
        var catalog = new Catalog(sites.site(sites.b), ORDERS::equals);
        return List.copyOf(catalog.extents(catalog.topics().values()).values())
                .getFirst()
                .starts()
                .getFirst();
    }

    private static boolean has(VirtualNode node, String topic) {
        return node.image().topic(topic).isPresent();
    }

    /// Returns how many orders each entry of the trash has.
    private static List<Long> trashed(VirtualNode node) {
        return node.client().trash().withRoutine().list(ORDERS).getEntriesList().stream()
                .map(TrashEntry::getRecords)
                .toList();
    }
}
