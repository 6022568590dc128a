package io.weirlog.simulation.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.Await;
import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.storage.v1.MirrorPause;
import io.weirlog.v1.Record;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A mirror after rehearsals, pauses and changed configs.
@Tag("slow")
@VirtualTime
class MirrorHistoriesTest {
    private static final Map<String, String> COMPACTED = Map.of(
            "cleanup.policy", "compact",
            "delete.retention.ms", "20000",
            "min.cleanable.dirty.ratio", "0",
            "segment.ms", "1000");

    @Test
    void aRehearsalAfterTwoSwitchesCopiesNothingAgain() throws Exception {
        try (var sites = new TwoSites()) {
            var a = sites.a.node(1);
            a.create("orders", 1);
            a.append("orders", 0, "one");
            var there = sites.follow();
            var back = sites.run(sites.b, sites.a);
            sites.awaitCheckpoint(there);
            sites.demote(sites.a);
            sites.promote(sites.b, false);
            sites.awaitCheckpoint(back);
            sites.demote(sites.b);
            sites.promote(sites.a, false);
            a.append("orders", 0, "two");
            sites.awaitCheckpoint(there);

            var mark = mark(sites);
            sites.rehearse(sites.b);
            sites.demote(sites.b);
            a.append("orders", 0, "three");
            sites.awaitCheckpoint(there);

            assertEquals(mark, mark(sites));
            assertEquals("", reason(sites));
            assertEquals(List.of("one", "two", "three"), sites.b.node(1).values("orders", 0));
        }
    }

    @Test
    void aFormerPrimaryWithMorePartitionsFollowsOnceTheSourceHasGrown() throws Exception {
        try (var sites = new TwoSites()) {
            var a = sites.a.node(1);
            var b = sites.b.node(1);
            a.create("orders", 1);
            a.append("orders", 0, "one");
            sites.awaitCheckpoint(sites.follow());
            sites.promote(sites.b, true);
            a.admin().createPartitions(SomeRequests.partitionsRequest("orders", 2));
            b.append("orders", 0, "two");
            sites.demote(sites.a);

            sites.run(sites.b, sites.a);
            sites.a.runFor(TwoSites.INTERVAL.multipliedBy(5));
            var reason =
                    String.valueOf(sites.status(sites.a).topics().getFirst().reason());
            assertTrue(reason.contains("It follows once the source's has as many"), reason);

            b.admin().createPartitions(SomeRequests.partitionsRequest("orders", 2));
            Await.await("the topic follows", () -> a.values("orders", 0).equals(List.of("one", "two")));
        }
    }

    @Test
    void aTombstoneThatExpiresBeforeARehearsalIsNoticed() throws Exception {
        try (var sites = new TwoSites()) {
            copyAKeyAndLoseItsTombstone(sites);
            sites.rehearse(sites.b);
            sites.demote(sites.b);

            sites.run(sites.a, sites.b);

            Await.await(() -> sites.status(sites.b).topics().stream()
                    .anyMatch(topic -> topic.reason().contains("that the source has deleted")));
        }
    }

    @Test
    void aTombstoneThatExpiresWhileItsTopicIsSkippedIsNoticed() throws Exception {
        try (var sites = new TwoSites()) {
            copyAKeyAndLoseItsTombstone(sites);
            var skipping = new MirrorOptions(_ -> true, OptionalInt.empty(), Map.of(), TwoSites.INTERVAL);
            try (var mirror = sites.run(sites.a, sites.b, skipping)) {
                sites.awaitCheckpoint(mirror);
                sites.awaitCheckpoint(mirror);
            }

            sites.run(sites.a, sites.b);

            Await.await(() -> sites.status(sites.b).topics().stream()
                    .anyMatch(topic -> topic.reason().contains("that the source has deleted")));
        }
    }

    private static void copyAKeyAndLoseItsTombstone(TwoSites sites) throws Exception {
        var a = sites.a.node(1);
        a.create("orders", 1, COMPACTED);
        append(a, key("gone").setValue(ByteString.copyFromUtf8("old")));
        try (var mirror = sites.follow()) {
            sites.awaitCheckpoint(mirror);
        }
        append(a, key("gone"));
        for (int round = 0; a.fetch("orders", 0, 0).getRecords().getRecords(0).getOffset() < 2; round++) {
            assertTrue(round < 30, "compaction keeps the tombstone");
            sites.a.runFor(Duration.ofSeconds(10));
            append(a, key("other").setValue(ByteString.copyFromUtf8("new")));
        }
    }

    @Test
    void aBatchIsCopiedAlthoughTheSourceHasLoweredItsLimit() throws Exception {
        try (var sites = new TwoSites()) {
            var a = sites.a.node(1);
            a.create("orders", 1);
            a.append("orders", 0, "x".repeat(5_000));
            a.admin().alterTopic(SomeRequests.configRequest("orders", "max.message.bytes", "1000"));

            sites.awaitCheckpoint(sites.follow());

            assertEquals(1, sites.b.node(1).values("orders", 0).size(), reason(sites));
        }
    }

    @Test
    void aBrokerThatLagsHidesNoNewTopic() {
        var cluster = new VirtualCluster(3, 1).startAll();
        var addresses = cluster.clientAddresses();
        try (var client = WeirlogClient.connect(addresses[1], addresses[2])) {
            cluster.cut(3, 1);
            cluster.node(1).admin().createTopic(SomeRequests.topicRequestOn("results", 1));
            var hasListed = new AtomicBoolean();
            var catalog = new Catalog(new Site(client), name -> {
                if (!hasListed.getAndSet(true)) {
                    cluster.kill(2);
                }
                return name.equals("results");
            });

            assertEquals(Set.of("results"), catalog.topics().keySet());
        }
    }

    @Test
    void aPartitionWithoutALeaderHoldsOnlyTheRecoveryPointBack() throws Exception {
        try (var sites = new TwoSites(new VirtualCluster(2, 1), new VirtualCluster(1, 1))) {
            var a = sites.a.node(1);
            a.admin().createTopic(SomeRequests.topicRequestOn("orders", 1));
            a.admin().createTopic(SomeRequests.topicRequestOn("results", 2));
            sites.a.awaitServing();
            var mirror = sites.follow();
            sites.awaitCheckpoint(mirror);

            sites.a.pause(2);
            long pausedMillis = System.currentTimeMillis();
            a.append("orders", 0, "one");
            sites.a.runFor(Duration.ofMinutes(2));

            assertEquals(List.of("one"), sites.b.node(1).values("orders", 0));
            assertTrue(mirror.progress().recoveryMillis().orElseThrow() <= pausedMillis);
            assertTrue(
                    mirror.progress().problem().contains("results"),
                    mirror.progress().problem());
            assertEquals(2, mirror.progress().topics().following());
            assertTrue(sites.notes.size() < 20, sites.notes.toString());
            sites.a.resume(2);
            sites.awaitCheckpoint(mirror);
        }
    }

    @Test
    void anIdleMirrorDescribesNoTopicAgain() throws Exception {
        try (var sites = new TwoSites()) {
            for (int number = 0; number < 10; number++) {
                sites.a.node(1).create("topic-" + number, 1);
            }
            sites.awaitCheckpoint(sites.follow());
            sites.a.runFor(Duration.ofSeconds(5));
            long before = sites.a.calls("DescribeTopic");

            sites.a.runFor(TwoSites.INTERVAL.multipliedBy(30));

            // Each reading asks only for a few internal topics.
            long calls = sites.a.calls("DescribeTopic") - before;
            assertTrue(calls <= 3 * 31, calls + " calls");
        }
    }

    @Test
    void aReadingNamesThePartitionThatItWaitsFor() throws Exception {
        // Such a standby takes no open transaction.
        try (var sites = new TwoSites(new VirtualCluster(1, 1), new VirtualCluster(1, 1).withFeatureLevel(6))) {
            var a = sites.a.node(1);
            a.create("orders", 1);
            var mirror = sites.follow();
            sites.awaitCheckpoint(mirror);
            var producer = a.transactions().initTransactions(SomeRequests.initRequest("payer"));
            a.producer()
                    .append(SomeRequests.transactionalAppend("orders", NodeCalls.records("paid"), "payer", producer));
            sites.notes.clear();

            sites.a.runFor(TwoSites.INTERVAL.multipliedBy(20));

            assertTrue(
                    mirror.progress().problem().contains("offset 0 of partition 0 of topic orders"),
                    sites.notes::toString);
            assertEquals(List.of(mirror.progress().problem()), sites.notes);
        }
    }

    @Test
    void aReaderNoticesANewStateTopicWithALongerLog() {
        try (var sites = new TwoSites()) {
            var reader = new StateLog(sites.site(sites.b));
            writePauses(sites, "old");
            assertEquals(Set.of("old"), reader.read().all(Kind.PAUSE).keySet());

            sites.b.node(1).deleteTopic(MirrorState.TOPIC);
            writePauses(sites, "first", "second");

            assertEquals(
                    Set.of("first", "second"), reader.read().all(Kind.PAUSE).keySet());
        }
    }

    private static void writePauses(TwoSites sites, String... queues) {
        var log = new StateLog(sites.site(sites.b));
        log.create();
        for (var queue : queues) {
            log.write(new Changes().put(Kind.PAUSE, queue, MirrorPause.getDefaultInstance()));
        }
    }

    private static String mark(TwoSites sites) {
        return new Catalog(sites.site(sites.b), "orders"::equals)
                .topics()
                .firstEntry()
                .getValue()
                .config("mirror");
    }

    private static Record.Builder key(String key) {
        return Record.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    private static void append(VirtualNode node, Record.Builder record) {
        node.producer().append(SomeRequests.appendRequest("orders", 0, SomeRequests.listOf(record)));
    }

    private static String reason(TwoSites sites) {
        return Objects.toString(sites.status(sites.b).topics().getFirst().reason(), "");
    }
}
