package io.weirlog.simulation.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.weirlog.mirror.core.CopiedTopic;
import io.weirlog.mirror.readers.Readers;
import io.weirlog.mirror.role.RoleChangeFailed;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.backup.PackedReader;
import io.weirlog.server.backup.ReaderSurvey;
import io.weirlog.server.backup.ServiceCalls;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.DeleteGroupRequest;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.wire.MirrorMark;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The offsets of groups in a standby.
@VirtualTime
@Tag("slow")
@SuppressWarnings("NullAway.Init") // The clusters exist only in virtual time.
class MirroredGroupsTest {
    private TwoSites sites;
    private VirtualNode a;
    private VirtualNode b;

    @BeforeEach
    void start() {
        sites = new TwoSites();
        a = sites.a.node(1);
        b = sites.b.node(1);
        a.create("orders", 1);
        a.write("orders", 0, 0, 10);
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    @Test
    void everyOffsetFollowsWithItsNoteAndWithoutItsEpoch() throws Exception {
        commit(a, "zero", 0);
        commit(a, "lagging", 1);
        commit(a, "", 4);
        commit(a, "odd id\n/" + "x".repeat(300), 5);
        var noted = SomeRequests.commitRequest("noted", "orders", 10).toBuilder();
        noted.getOffsetsBuilder(0)
                .setNote("state")
                .setLeaderEpoch(a.describe("orders").getPartitions(0).getLeaderEpoch());
        a.groups().commitOffsets(noted.build());
        a.admin().deleteRecords(SomeRequests.deletionRequest("orders", 3));

        sites.awaitCheckpoint(sites.follow());

        assertEquals(List.of(0L), offsets(b, "zero"));
        assertEquals(List.of(1L), offsets(b, "lagging"));
        assertEquals(List.of(4L), offsets(b, ""));
        assertEquals(List.of(5L), offsets(b, "odd id\n/" + "x".repeat(300)));
        assertEquals("state", committed(b, "noted").getFirst().getNote());
        assertFalse(committed(b, "noted").getFirst().hasLeaderEpoch());

        sites.promote(sites.b, true);
        assertEquals(List.of(3L), offsets(b, "lagging"), "before the start, a reset policy could skip records");
        assertEquals(List.of(10L), offsets(b, "noted"));
    }

    @Test
    void anOffsetWaitsForTheCopyAndNeverExceedsIt() throws Exception {
        commit(a, "billing", 2);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        var topics = copied();
        a.write("orders", 0, 10, 15);
        commit(a, "billing", 15);

        assertEquals(List.of(), store(sites.site(sites.b), topics));

        assertEquals(List.of(10L), offsets(b, "billing"));
    }

    @Test
    void aRestartedMirrorMendsWhatHasChangedInEitherCluster() throws Exception {
        List.of("moved", "rewound", "tampered", "deleted").forEach(group -> commit(a, group, 5));
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        assertEquals(List.of(5L), offsets(b, "deleted"));
        mirror.close();
        commit(a, "moved", 7);
        commit(a, "rewound", 1);
        commitAsMirror(SomeRequests.commitRequest("tampered", "orders", 9));
        a.groups()
                .deleteGroup(
                        DeleteGroupRequest.newBuilder().setGroupId("deleted").build());

        sites.awaitCheckpoint(sites.run(sites.a, sites.b));

        assertEquals(List.of(7L), offsets(b, "moved"));
        assertEquals(List.of(1L), offsets(b, "rewound"));
        assertEquals(List.of(5L), offsets(b, "tampered"));
        assertEquals(List.of(), offsets(b, "deleted"));
    }

    @Test
    void anUnchangedOffsetIsRenewedAfterAnHour() throws Exception {
        commit(a, "idle", 5);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        var first = committed(b, "idle").getFirst().getCommitTime();
        sites.awaitCheckpoint(mirror);
        assertEquals(first, committed(b, "idle").getFirst().getCommitTime());
        mirror.close();

        sites.b.stepClock(1, Duration.ofMinutes(-61));
        commitAsMirror(SomeRequests.commitRequest("idle", "orders", 5));
        sites.b.stepClock(1, Duration.ofMinutes(61));
        assertTrue(committed(b, "idle").getFirst().getCommitTime().getSeconds() < first.getSeconds() - 3_600);

        sites.awaitCheckpoint(sites.run(sites.a, sites.b));

        assertTrue(committed(b, "idle").getFirst().getCommitTime().getSeconds() >= first.getSeconds());
    }

    @Test
    void aGroupWithMembersInAStandbyBelowLevelSevenFailsTheStatus() throws Exception {
        sites.close();
        sites = new TwoSites(new VirtualCluster(1, 1), new VirtualCluster(1, 1).withFeatureLevel(6));
        a = sites.a.node(1);
        b = sites.b.node(1);
        a.create("orders", 1);
        a.write("orders", 0, 0, 10);
        commit(a, "busy", 2);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        var join = HeartbeatRequest.newBuilder().setGroupId("busy");
        join.getSubscriptionBuilder().addTopics("orders");
        b.groups().heartbeat(join.build());

        commit(a, "busy", 6);
        commit(a, "other", 7);
        sites.awaitCheckpoint(mirror);

        var problems = sites.status(sites.b).problems();
        assertTrue(problems.toString().contains("group 'busy' has 1 members"), problems::toString);
        assertEquals(List.of(2L), offsets(b, "busy"));
        assertEquals(List.of(7L), offsets(b, "other"));
    }

    @Test
    void aRefusedGroupFailsAloneAndIsNamed() throws Exception {
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        var topics = copied();
        var position = CheckpointPosition.newBuilder()
                .setTopicId(topics.getFirst().sourceId())
                .setOffset(3);
        var good = CheckpointReader.newBuilder()
                .setName("good")
                .addPositions(position)
                .build();
        var bad = CheckpointReader.newBuilder()
                .setName("bad")
                .addPositions(position.setNote("x".repeat(5_000)))
                .build();
        var site = sites.site(sites.b);

        var refused = Readers.store(site, log(site), List.of(PackedReader.of(bad), PackedReader.of(good)), topics);

        assertEquals(List.of("bad (offset metadata has at most 4096 bytes: shorten it from 5000)"), refused);
        assertEquals(List.of(3L), offsets(b, "good"));
    }

    @Test
    void aGroupThatHasGivenWayReadsFromTheStartInTheStandbyToo() throws Exception {
        commit(a, "idle", 3);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        var idle = CheckpointReader.newBuilder().setName("idle").setHasGivenWay(true);
        var site = sites.site(sites.b);

        Readers.store(site, log(site), List.of(PackedReader.of(idle.build())), copied());

        assertEquals(List.of(0L), offsets(b, "idle"));
    }

    @Test
    void aRefusedGroupIsAProblemAndStopsAPlannedSwitch() throws Exception {
        var mirror = sites.follow();
        sites.demote(sites.a);
        sites.awaitCheckpoint(mirror);
        mirror.close();
        var log = log(sites.site(sites.b));
        var checkpoint = log.state().get(Kind.CHECKPOINT).orElseThrow().toBuilder()
                .setBegunOffset(Long.MAX_VALUE)
                .addRefusedGroups("bad (full)");
        log.write(new Changes().put(Kind.CHECKPOINT, checkpoint.build()));

        var failure = assertThrows(RoleChangeFailed.class, () -> sites.promote(sites.b, false));

        assertTrue(failure.toString().contains("bad (full)"), failure::toString);
        assertTrue(sites.status(sites.b).problems().toString().contains("bad (full)"));
    }

    @Test
    void aCheckpointFromBeforeAGrowthKeepsTheOffsetsInTheAddedPartitions() throws Exception {
        commit(a, "billing", 2);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        var topics = copied();
        var readers = Readers.survey(sites.site(sites.a), MirrorState.EMPTY);
        a.admin().createPartitions(SomeRequests.partitionsRequest("orders", 2));
        sites.a.awaitServing();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        var added = SomeRequests.commitRequest("billing", "orders", 0).toBuilder();
        added.getOffsetsBuilder(0).setPartition(1);
        commitAsMirror(added.build());
        var site = sites.site(sites.b);

        Readers.store(site, log(site), readers, topics);

        assertEquals(List.of(2L, 0L), offsets(b, "billing"));
    }

    @Test
    void aLateProcessChangesNoOffsetOfAPromotedTopic() throws Exception {
        commit(a, "billing", 2);
        sites.awaitCheckpoint(sites.follow());
        var topics = copied();
        sites.promote(sites.b, true);
        commit(b, "billing", 3);
        commit(b, "young", 4);
        commit(a, "billing", 9);

        assertEquals(2, store(sites.site(sites.b), topics).size());

        assertEquals(List.of(3L), offsets(b, "billing"));
        assertEquals(List.of(4L), offsets(b, "young"));
    }

    @Test
    void aGroupYoungerThanTheCheckpointHasNoOffset() throws Exception {
        commit(a, "old", 2);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        commit(a, "young", 9);

        sites.promote(sites.b, true);

        assertEquals(List.of(2L), offsets(b, "old"));
        assertEquals(List.of(), offsets(b, "young"));
    }

    /// Virtual time makes concurrent calls one after another, so the test counts the round trips.
    @Test
    void aGroupTakesThreeRoundTrips() throws Exception {
        var mirror = sites.follow();
        IntStream.range(0, 100).forEach(number -> commit(a, "g" + number, 1));
        sites.awaitCheckpoint(mirror);
        mirror.close();
        var topics = copied();
        IntStream.range(0, 100).forEach(number -> commit(a, "g" + number, 2));
        var trips = new AtomicInteger();
        var source = new ServiceCalls(counting(a.channel, trips), Duration.ofSeconds(5), Duration.ZERO, () -> false);
        var target = new Site(b.client(), () -> trips.incrementAndGet() < 0);

        Readers.store(target, log(target), new ReaderSurvey(source, ReaderSurvey.Purpose.MIRROR).all(), topics);

        assertTrue(trips.get() < 310, trips::toString);
        assertEquals(List.of(2L), offsets(b, "g99"));
    }

    private static Channel counting(Channel channel, AtomicInteger calls) {
        return new Channel() {
            @Override
            public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
                calls.incrementAndGet();
                return channel.newCall(method, options);
            }

            @Override
            public String authority() {
                return channel.authority();
            }
        };
    }

    /// Returns the copy with the ends that it has now.
    private List<CopiedTopic> copied() {
        var catalog = new Catalog(sites.site(sites.b), "orders"::equals);
        var copy = catalog.topics().firstEntry().getValue();
        var extent = catalog.extents(List.of(copy)).values().iterator().next();
        return List.of(new CopiedTopic(a.describe("orders").getTopicId(), 0, copy, extent));
    }

    private List<String> store(Site target, List<CopiedTopic> topics) {
        return Readers.store(target, log(target), Readers.survey(sites.site(sites.a), MirrorState.EMPTY), topics);
    }

    private static StateLog log(Site site) {
        return new StateLog(site, new StateLog(site).read());
    }

    private static void commit(VirtualNode node, String group, long offset) {
        var request =
                SomeRequests.commitRequest(group, "orders", offset).toBuilder().setAnyGroupId(true);
        var result = node.groups().commitOffsets(request.build()).getResults(0);
        assertFalse(result.hasProblem(), result::toString);
    }

    private void commitAsMirror(CommitOffsetsRequest request) {
        var mark = b.image().topic("orders").orElseThrow().configs().getOrDefault(MirrorMark.CONFIG, "");
        var result = b.groups()
                .commitOffsets(request.toBuilder().putIfMirror("orders", mark).build())
                .getResults(0);
        assertFalse(result.hasProblem(), result::toString);
    }

    private static List<CommittedOffset> committed(VirtualNode node, String group) {
        return node.groups()
                .fetchOffsets(FetchOffsetsRequest.newBuilder()
                        .setGroupId(group)
                        .setAnyGroupId(true)
                        .build())
                .getOffsetsList();
    }

    private static List<Long> offsets(VirtualNode node, String group) {
        return committed(node, group).stream()
                .map(CommittedOffset::getNextOffset)
                .toList();
    }
}
