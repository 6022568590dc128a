package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.mirror.Mirror;
import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.role.MirrorStatus;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.TopicSummary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which clusters and topics a mirror follows, and which process does the work.
@VirtualTime
@SuppressWarnings("NullAway.Init") // The clusters exist only in virtual time.
class MirrorTopicsTest {
    private TwoSites sites;
    private VirtualNode a;
    private VirtualNode b;

    @BeforeEach
    void start() {
        sites = new TwoSites();
        a = sites.a.node(1);
        b = sites.b.node(1);
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    @Test
    void topicsPartitionsAndConfigsFollow() throws Exception {
        a.create("orders", 1, Map.of("retention.ms", "5000000", "segment.ms", "7000000"));
        a.create("local-a", 1);
        a.append("orders", 0, "one");
        sites.demote(sites.b);
        var options = new MirrorOptions(
                name -> name.startsWith("local-"), OptionalInt.of(1), Map.of("segment.ms", "1h"), TwoSites.INTERVAL);
        var mirror = sites.run(sites.a, sites.b, options);
        sites.awaitCheckpoint(mirror);
        assertEquals("5000000", config(b, "orders", "retention.ms"));

        a.admin().createPartitions(SomeRequests.partitionsRequest("orders", 2));
        a.admin().alterTopic(SomeRequests.configRequest("orders", "retention.ms", "6000000"));
        sites.a.awaitServing();
        a.append("orders", 1, "two");
        sites.awaitCheckpoint(mirror);

        assertEquals(List.of("one"), b.values("orders", 0));
        assertEquals(List.of("two"), b.values("orders", 1));
        assertEquals("6000000", config(b, "orders", "retention.ms"));
        assertEquals("3600000", config(b, "orders", "segment.ms"));
        assertEquals(List.of("orders", MirrorState.TOPIC), topics(b));
    }

    @Test
    void theWayBackCopiesNothingAgain() throws Exception {
        a.create("orders", 1);
        a.append("orders", 0, "one");
        var id = a.describe("orders").getTopicId();
        sites.awaitCheckpoint(sites.follow());
        var back = sites.run(sites.b, sites.a);

        sites.demote(sites.a);
        sites.promote(sites.b, false);
        b.append("orders", 0, "two");
        sites.awaitCheckpoint(back);

        assertEquals(List.of("one", "two"), a.values("orders", 0));
        assertEquals(id, a.describe("orders").getTopicId());
    }

    @Test
    void aFormerPrimaryKeepsItsRecordsBeyondTheFork() throws Exception {
        a.create("orders", 1);
        a.create("quiet", 1);
        a.append("orders", 0, "one");
        try (var mirror = sites.follow()) {
            sites.awaitCheckpoint(mirror);
        }
        a.append("orders", 0, "only in a", "also only in a");
        sites.promote(sites.b, true);
        b.append("orders", 0, "x", "y", "z");
        b.append("quiet", 0, "new");

        sites.demote(sites.a);
        sites.run(sites.b, sites.a);
        sites.a.runFor(TwoSites.INTERVAL.multipliedBy(5));

        var stopped = awaitStopped("orders");
        assertTrue(stopped.reason().contains("1 to 2 of partition 0"), stopped.reason());
        assertEquals(List.of("one", "only in a", "also only in a"), a.values("orders", 0));
        assertEquals(List.of("new"), a.values("quiet", 0));
    }

    @Test
    void aFormerPrimaryThatHasDeletedMoreThanTheSourceStopsUntilTheSourceHasToo() throws Exception {
        a.create("input", 1);
        a.append("input", 0, "one", "two");
        try (var mirror = sites.follow()) {
            sites.awaitCheckpoint(mirror);
        }
        var _ = a.admin().deleteRecords(SomeRequests.deletionRequest("input", 2));
        sites.promote(sites.b, true);

        sites.demote(sites.a);
        sites.run(sites.b, sites.a);
        var reason = awaitStopped("input").reason();
        assertTrue(reason.contains("has deleted the offsets 0 to 1 of partition 0"), reason);

        var _ = b.admin().deleteRecords(SomeRequests.deletionRequest("input", 2));
        await(() -> topic(sites.a, "input").orElseThrow().state().equals("following"));
    }

    @Test
    void nothingIsWrittenToAPrimary() {
        a.create("orders", 1);
        var mirror = sites.run(sites.a, sites.b);
        await(() -> mirror.progress().problem().contains("the target is a primary"));
        assertEquals(List.of(), topics(b));
    }

    @Test
    void oneClusterOnBothSidesIsRefused() {
        assertEquals(
                "the source and the target are the same cluster",
                sites.run(sites.a, sites.a).refusal().join());
    }

    @Test
    void aTargetWithTopicsOfItsOwnIsRefusedBeforeAnyWrite() throws Exception {
        a.create("orders", 1);
        b.create("own", 1);
        sites.demote(sites.b);
        long end = b.fetchAvailable(MirrorState.TOPIC, 0, 0).getHighWatermark();

        assertTrue(sites.run(sites.a, sites.b).refusal().join().contains("such as own"));

        assertEquals(List.of("own", MirrorState.TOPIC), topics(b));
        assertEquals(end, b.fetchAvailable(MirrorState.TOPIC, 0, 0).getHighWatermark());
    }

    @Test
    void anUnknownConfigIsRefused() throws Exception {
        sites.demote(sites.b);
        var options = new MirrorOptions(_ -> false, OptionalInt.empty(), Map.of("retention", "1"), TwoSites.INTERVAL);
        assertTrue(sites.run(sites.a, sites.b, options).refusal().join().contains("retention"));
        assertEquals("demoted", sites.status(sites.b).role());
    }

    @Test
    void aSecondProcessWaitsUntilTheFirstStops() throws Exception {
        a.create("orders", 1);
        sites.demote(sites.b);
        var target = sites.site(sites.b);
        var first = new Mirror(sites.site(sites.a), target, MirrorOptions.every(TwoSites.INTERVAL), _ -> {});
        sites.awaitCheckpoint(first);
        var second = sites.run(sites.a, sites.b);
        sites.b.runFor(TwoSites.INTERVAL.multipliedBy(10));
        assertFalse(second.progress().isCopying());

        first.close();
        a.append("orders", 0, "one");
        sites.awaitCheckpoint(second);
        assertEquals(List.of("one"), b.values("orders", 0));
    }

    private MirrorStatus.Topic awaitStopped(String name) {
        await(() -> topic(sites.a, name)
                .filter(one -> one.state().equals("stopped"))
                .isPresent());
        return topic(sites.a, name).orElseThrow();
    }

    private Optional<MirrorStatus.Topic> topic(VirtualCluster cluster, String name) {
        return sites.status(cluster).topics().stream()
                .filter(one -> one.name().equals(name))
                .findFirst();
    }

    private static List<String> topics(VirtualNode node) {
        return node.admin().listTopics(ListTopicsRequest.getDefaultInstance()).getTopicsList().stream()
                .map(TopicSummary::getName)
                .filter(name -> !name.startsWith("__"))
                .toList();
    }

    private static String config(VirtualNode node, String topic, String key) {
        return node.describe(topic).getConfigsList().stream()
                .filter(config -> config.getKey().equals(key))
                .findFirst()
                .orElseThrow()
                .getValue();
    }
}
