package io.weirlog.simulation.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.CheckHealthRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.v1.ReportSiteRequest;
import io.weirlog.v1.SiteState;
import io.weirlog.v1.TakeRequest;
import io.weirlog.v1.UpgradeClusterRequest;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the brokers make of their cluster's role and term, and how they guard the mirror's state.
@VirtualTime
@Tag("slow")
class SiteRolesTest {
    private static final String ORDERS = "orders";
    private static final Duration A_WHILE = TwoSites.INTERVAL.multipliedBy(4);

    private TwoSites sites;

    @BeforeEach
    void start() {
        sites = new TwoSites();
    }

    @AfterEach
    void close() {
        sites.close();
    }

    @Test
    void noClientWritesTheState() throws Exception {
        sites.a.createTopic(ORDERS, 1);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);

        var refusal = refusal(() -> sites.b.node(1).producer().append(junk().build()));

        assertEquals(ErrorReason.ERROR_REASON_POLICY_VIOLATION, refusal.getReason());
        sites.awaitCheckpoint(mirror);
    }

    @Test
    void aForeignRecordInTheStateStopsNeitherTheCopyNorAFailover() throws Exception {
        sites.a.createTopic(ORDERS, 1);
        var first = sites.follow();
        sites.awaitCheckpoint(first);
        first.close();
        long end = new StateLog(sites.site(sites.b)).read().end();
        var _ = sites.b
                .node(1)
                .producer()
                .append(junk().setExpectedBaseOffset(end).build());

        sites.a.node(1).append(ORDERS, 0, "later");
        assertEquals("standby", sites.status(sites.b).role());
        sites.awaitCheckpoint(sites.run(sites.a, sites.b));
        sites.promote(sites.b, true);

        assertEquals(List.of("later"), sites.b.node(1).values(ORDERS, 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReturningPrimaryClosesItself(boolean isToldByItsOwnMirror) throws Exception {
        var east = sites.a;
        failOver();
        east.start(1);

        var _ = isToldByItsOwnMirror ? sites.run(sites.b, east) : sites.run(east, sites.b);
        east.runFor(A_WHILE);

        assertNamesThePrimary(sites.b, () -> east.node(1).append(ORDERS, 0, "too late"));
        assertNamesThePrimary(sites.b, () -> east.node(1).admin().createTopic(SomeRequests.topicRequest("another", 1)));
        assertFalse(sites.status(east).problems().isEmpty());
        sites.b.node(1).append(ORDERS, 0, "two");
    }

    @Test
    void aStandbyRefusesNewTopics() throws Exception {
        sites.awaitCheckpoint(sites.follow());

        assertNamesThePrimary(
                sites.a, () -> sites.b.node(1).admin().createTopic(SomeRequests.topicRequest("stray", 1)));

        sites.b.node(1).create("weirlog-canary", 1);
        sites.b.node(1).append("weirlog-canary", 0, "probe");
    }

    @Test
    void aReturningPrimaryHandsOutNoJobAndOpensOnlyAfterADemotion() throws Exception {
        var east = sites.a;
        east.node(1).client().queues().create("mail");
        failOver();
        east.start(1);
        try (var _ = sites.run(east, sites.b)) {
            east.runFor(A_WHILE);
        }

        var take = TakeRequest.newBuilder().setQueue("mail").build();
        assertNamesThePrimary(
                sites.b,
                () -> QueueServiceGrpc.newBlockingStub(east.node(1).channel).take(take));
        var commit = SomeRequests.commitRequest("readers", ORDERS);
        assertNamesThePrimary(sites.b, () -> east.node(1).groups().commitOffsets(commit));
        var opening = SomeRequests.configRequest(ORDERS, "importing", "false");
        assertNamesThePrimary(sites.b, () -> east.node(1).admin().alterTopic(opening));
        sites.assertFails(() -> sites.promote(east, true), "has taken over in term 1");

        sites.demote(east);
        sites.promote(east, true);
        var _ = sites.run(east, sites.b);
        east.runFor(A_WHILE);
        assertEquals(List.of("PRIMARY 2", "DEMOTED 2"), roles());
    }

    @Test
    void anUndoneDemotionYieldsToTheSwitchThatItHasMissed() throws Exception {
        sites.a.createTopic(ORDERS, 1);
        try (var mirror = sites.follow()) {
            sites.awaitCheckpoint(mirror);
            assertEquals(List.of("PRIMARY 0", "STANDBY 0"), roles());
            assertEquals(
                    sites.a.node(1).image().clusterIdentity(), site(sites.a).pair());
            assertEquals(site(sites.a).pair(), site(sites.b).pair());
            sites.demote(sites.a);
            sites.awaitCheckpoint(mirror);
        }
        sites.promote(sites.b, true);
        sites.promote(sites.b, true);
        sites.promote(sites.a, true);
        assertEquals(List.of("PRIMARY 0", "PRIMARY 1"), roles());

        var _ = sites.run(sites.b, sites.a);
        sites.a.runFor(A_WHILE);

        assertEquals(List.of("DEMOTED 1", "PRIMARY 1"), roles());
    }

    @Test
    void anotherPairsPromotionClosesNothing() {
        var stranger = SiteState.newBuilder().setPair("0123456789abcdef").setTerm(9);
        var cluster = sites.a.node(1).cluster();

        var _ = cluster.reportSite(
                ReportSiteRequest.newBuilder().setSite(stranger).build());

        assertEquals(SiteImage.NONE, site(sites.a));
        var malformed =
                ReportSiteRequest.newBuilder().setSite(stranger.setTerm(-1)).build();
        assertEquals(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                refusal(() -> cluster.reportSite(malformed)).getReason());
    }

    /// Each site is raised while the mirror copies, and a failover works at each step.
    @ParameterizedTest
    @ValueSource(strings = {"", "a", "b", "ab"})
    void aPairIsRaisedInEitherOrder(String order) throws Exception {
        sites.close();
        sites = new TwoSites(
                new VirtualCluster(1, 1).withFeatureLevel(6), new VirtualCluster(1, 1).withFeatureLevel(6));
        sites.a.createTopic(ORDERS, 1);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        var copy = sites.b.node(1).describe(ORDERS).getTopicId();
        for (int step = 0; step < order.length(); step++) {
            raise(order.charAt(step) == 'a' ? sites.a : sites.b);
            sites.awaitCheckpoint(mirror);
        }
        assertEquals(
                order.contains("b") ? SiteImage.Role.STANDBY : SiteImage.Role.PRIMARY,
                site(sites.b).role());
        sites.a.node(1).append(ORDERS, 0, "one");
        sites.awaitCheckpoint(mirror);

        sites.promote(sites.b, true);

        sites.b.node(1).append(ORDERS, 0, "two");
        assertEquals(List.of("one", "two"), sites.b.node(1).committedValues(ORDERS, 0));
        assertEquals(copy, sites.b.node(1).describe(ORDERS).getTopicId());
        raise(sites.a);
        raise(sites.b);
        sites.a.runFor(A_WHILE);
        assertEquals(List.of("DEMOTED 1", "PRIMARY 1"), roles());
    }

    @Test
    void theNodesTellTheAgeOfTheRecoveryPointWithoutAMirror() throws Exception {
        var west = sites.b;
        sites.demote(west);
        west.runFor(Duration.ofSeconds(20));
        assertEquals(20, age(west), 2, "from the demotion");

        try (var mirror = sites.run(sites.a, west)) {
            sites.awaitCheckpoint(mirror);
            assertEquals(0, age(west), 3);
        }
        west.runFor(Duration.ofSeconds(70));

        assertEquals(70, age(west), 4);
        assertEquals(0, age(sites.a));
        var health = west.node(1).cluster().checkHealth(CheckHealthRequest.getDefaultInstance());
        assertTrue(health.toString().contains("recovery point is 7"), health::toString);
        sites.promote(west, true);
        assertEquals(0, age(west));
    }

    /// A scrape shows what the one before it has read.
    private static double age(VirtualCluster cluster) {
        var _ = cluster.node(1).metrics();
        cluster.runFor(Duration.ofMillis(200));
        return cluster.node(1)
                .samples("weirlog_cluster_recovery_point_age_seconds", "")
                .sum();
    }

    private static void raise(VirtualCluster cluster) {
        var _ = cluster.node(1).cluster().upgradeCluster(UpgradeClusterRequest.getDefaultInstance());
    }

    private static SiteImage site(VirtualCluster cluster) {
        return cluster.node(1).image().site();
    }

    private List<String> roles() {
        return Stream.of(site(sites.a), site(sites.b))
                .map(site -> site.role() + " " + site.term())
                .toList();
    }

    /// Leaves `a` killed, `b` promoted, and no mirror running.
    private void failOver() throws Exception {
        sites.a.createTopic(ORDERS, 1);
        sites.a.node(1).append(ORDERS, 0, "one");
        try (var mirror = sites.follow()) {
            sites.awaitCheckpoint(mirror);
        }
        sites.a.kill(1);
        sites.promote(sites.b, true);
    }

    private static AppendRequest.Builder junk() {
        var record = Record.newBuilder()
                .setKey(ByteString.copyFromUtf8("order-7"))
                .setValue(ByteString.copyFromUtf8("{\"amount\": 5}"));
        return SomeRequests.appendOf(MirrorState.TOPIC, 0, SomeRequests.listOf(record));
    }

    private static void assertNamesThePrimary(VirtualCluster primary, Executable call) {
        var refusal = refusal(call);
        assertTrue(Problems.isNotPrimary(refusal), refusal::toString);
        assertTrue(refusal.getMessage().contains(primary.node(1).clientAddress()), refusal::toString);
    }

    private static Problem refusal(Executable call) {
        return Problems.fromThrowable(assertThrows(StatusRuntimeException.class, call));
    }
}
