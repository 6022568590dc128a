package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.OffsetGaps;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.TopicAudience;
import io.weirlog.mirror.role.Failback;
import io.weirlog.mirror.role.RoleChangeFailed;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.QueueServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The way back after a failover from `a` to `b`.
@Tag("slow")
@VirtualTime
@SuppressWarnings("NullAway.Init")
class FailbackTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private TwoSites sites;
    private VirtualNode a;
    private VirtualNode b;

    private void start() {
        start(new VirtualCluster(1, 1));
    }

    private void start(VirtualCluster first) {
        sites = new TwoSites(first, new VirtualCluster(1, 1));
        a = sites.a.node(1);
        b = sites.b.node(1);
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    @Test
    void savesTheTailOfEveryPartitionAndCopiesNothingAgain() throws Exception {
        start();
        a.create("orders", 24);
        IntStream.range(0, 24).forEach(number -> a.append("orders", number, "copied"));
        copy();
        IntStream.range(0, 24).forEach(number -> a.append("orders", number, "lost " + number, "too"));
        var id = a.describe("orders").getTopicId();
        sites.promote(sites.b, true);
        b.append("orders", 23, "new");
        sites.assertFails(
                () -> new Failback(sites.site(sites.b), sites.site(sites.a), TIMEOUT, Set.of()).run(_ -> {}),
                "Exchange the two");
        var plan = failback().plan();

        failback().run(sites.notes::add);

        var saved = savedName("orders");
        for (int number = 0; number < 24; number++) {
            var range = "the offsets 1 to 2 of partition " + number + " of topic 'orders'";
            assertTrue(plan.contains("Moves " + range + " to topic '" + saved + "' of the primary."), plan::toString);
            assertTrue(sites.notes.contains("saved " + range + " in topic '" + saved + "'"), sites.notes::toString);
            assertEquals(List.of("lost " + number, "too"), NodeCalls.values(b.fetch(saved, number, 1)));
        }
        assertEquals(List.of(), failback().plan());
        sites.awaitCheckpoint(sites.run(sites.b, sites.a));
        assertEquals(id, a.describe("orders").getTopicId());
        assertEquals(List.of("copied", "new"), a.committedValues("orders", 23));
    }

    @Test
    void aTopicThatNoCutMakesACopyIsSavedAndCopiedAgain() throws Exception {
        start();
        a.create("table", 1, Map.of("cleanup.policy", "compact"));
        a.create("grown", 1);
        appendKeyed("copied");
        copy();
        appendKeyed("lost");
        a.admin().createPartitions(SomeRequests.partitionsRequest("grown", 2));
        a.append("grown", 1, "wide");
        a.create("young", 1);
        a.append("young", 0, "first");
        sites.promote(sites.b, true);

        failback().run(sites.notes::add);

        assertEquals(List.of("lost"), NodeCalls.values(b.fetch(savedName("table"), 0, 1)));
        assertEquals(List.of("wide"), b.values(savedName("grown"), 1));
        assertEquals(List.of("first"), b.values(savedName("young"), 0));
        sites.awaitCheckpoint(sites.run(sites.b, sites.a));
        assertEquals(List.of("copied"), a.committedValues("table", 0));
        assertTrue(a.image().topic("young").isEmpty());
        assertEquals(List.of(), sites.status(sites.a).problems());
    }

    @Test
    void noDelayedJobRunsInBothSitesAndNoneIsLost() throws Exception {
        start();
        a.create("mail", 1);
        a.create("grown", 1);
        put("mail", 15, "due in b");
        put("mail", 60, "due in a");
        put("grown", 60, "of a deleted topic");
        copy();
        put("mail", 16, "not copied");
        a.admin().createPartitions(SomeRequests.partitionsRequest("grown", 2));
        sites.promote(sites.b, true);
        sites.demote(sites.a);
        var back = sites.run(sites.b, sites.a);
        await(() -> sites.status(sites.a).topics().stream()
                .anyMatch(topic -> topic.name().equals("mail") && topic.reason().contains("weirlog mirror failback")));

        failback().run(sites.notes::add);

        assertTrue(sites.notes.contains("put 1 delayed job into topic 'mail'"), sites.notes::toString);
        await(() -> b.committedValues("mail", 0).size() == 2);
        sites.awaitCheckpoint(back);
        sites.demote(sites.b);
        sites.promote(sites.a, false);
        // The jobs that `a` still has for its deleted topic must not stop another switch.
        sites.awaitCheckpoint(sites.run(sites.a, sites.b));
        sites.demote(sites.a);
        sites.promote(sites.b, false);
        sites.b.runFor(Duration.ofSeconds(60));
        assertEquals(List.of("due in b", "not copied", "due in a"), b.committedValues("mail", 0));
        assertEquals(List.of("of a deleted topic"), b.committedValues("grown", 0));
    }

    @Test
    void anOverdueJobThatIsPostponedDuringTheFailbackIsHandedOverOnce() throws Exception {
        start();
        a.create("mail", 1);
        copy();
        sites.promote(sites.b, true);
        // In each second of the failback, one of them is postponed in the closed topic, and enters its step again.
        var jobs = IntStream.range(10, 50).mapToObj(Integer::toString).toList();
        jobs.forEach(job -> put("mail", Integer.parseInt(job), job));
        sites.demote(sites.a);

        sites.a.runAtDistance(Duration.ofMillis(100), () -> failback().run(sites.notes::add));

        assertTrue(sites.notes.contains("put 40 delayed jobs into topic 'mail'"), sites.notes::toString);
        sites.b.runFor(Duration.ofSeconds(50));
        assertEquals(jobs, b.committedValues("mail", 0).stream().sorted().toList());
    }

    @Test
    void savesOnlyTheTransactionThatTheFailoverHasAbortedAndLeavesNoneOpen() throws Exception {
        start();
        a.create("ledger", 1);
        var early = a.transactions().initTransactions(SomeRequests.initRequest("early"));
        var late = a.transactions().initTransactions(SomeRequests.initRequest("late"));
        a.producer().append(SomeRequests.transactionalAppend("ledger", NodeCalls.records("kept"), "early", early));
        a.producer().append(SomeRequests.transactionalAppend("ledger", NodeCalls.records("lost"), "late", late));
        a.append("ledger", 0, "plain");
        a.transactions()
                .endTransaction(
                        SomeRequests.commitTransaction("early", early.getProducerId(), early.getProducerEpoch()));
        copy();
        a.transactions()
                .endTransaction(SomeRequests.commitTransaction("late", late.getProducerId(), late.getProducerEpoch()));
        var id = a.describe("ledger").getTopicId();
        sites.promote(sites.b, true);
        b.append("ledger", 0, "new");

        failback().run(sites.notes::add);

        assertEquals(List.of("lost"), NodeCalls.values(b.fetch(savedName("ledger"), 0, 1)));
        sites.awaitCheckpoint(sites.run(sites.b, sites.a));
        assertEquals(List.of("kept", "plain", "new"), a.committedValues("ledger", 0));
        assertEquals(id, a.describe("ledger").getTopicId());
    }

    @Test
    void aTailThatOnlyTheArchiveHasIsSavedAndItsTopicIsCopiedAgain() throws Exception {
        start(new VirtualCluster(1, 1).withArchive(new FaultyStore()).with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "1000"));
        await(() -> a.image().archivePrefix().isPresent());
        a.create("orders", 1, Map.of("local.retention.bytes", "1", "segment.ms", "1000"));
        a.append("orders", 0, "copied");
        copy();
        for (var value : List.of("lost", "too")) {
            sites.a.runFor(Duration.ofSeconds(3));
            a.append("orders", 0, value);
        }
        await(() -> a.replicas("orders").getFirst().getLogStartOffset() > 1);
        var id = a.describe("orders").getTopicId();
        sites.promote(sites.b, true);
        b.append("orders", 0, "new");

        failback().run(sites.notes::add);

        assertEquals(List.of("lost", "too"), NodeCalls.values(b.fetch(savedName("orders"), 0, 1)));
        assertTrue(
                sites.notes.contains("deleted topic 'orders' here, because its archive has records after the fork"),
                sites.notes::toString);
        sites.awaitCheckpoint(sites.run(sites.b, sites.a));
        assertNotEquals(id, a.describe("orders").getTopicId());
        assertEquals(List.of("copied", "new"), TwoSites.allValues(a, "orders"));
        assertEquals(List.of(), sites.status(sites.a).problems());
    }

    @Test
    void aFailbackThatIsKilledLaterAndLaterLosesAndDoublesNothing() throws Exception {
        start();
        a.create("mail", 1);
        a.append("mail", 0, "copied");
        put("mail", 600, "taken");
        copy();
        a.append("mail", 0, "lost");
        put("mail", 1_200, "not copied");
        a.create("young", 1);
        a.append("young", 0, "first");
        sites.promote(sites.b, true);
        sites.demote(sites.a);

        int calls = 0;
        while (!failsBackWithin(calls)) {
            calls += 5;
            assertTrue(calls < 1_000, sites.notes::toString);
        }

        assertTrue(calls > 20, "calls: " + calls);
        assertEquals(List.of("lost"), saved(b, "mail", 1));
        assertEquals(List.of("first"), saved(b, "young", 0));
        assertEquals(List.of(), failback().plan());
        // Jobs that are overdue together come in any order.
        sites.b.stepClock(1, Duration.ofSeconds(610));
        await(() -> b.committedValues("mail", 0).size() >= 2);
        sites.b.stepClock(1, Duration.ofMinutes(10));
        await(() -> b.committedValues("mail", 0).size() >= 3);
        sites.awaitCheckpoint(sites.run(sites.b, sites.a));
        assertEquals(List.of("copied", "taken", "not copied"), a.committedValues("mail", 0));
    }

    private boolean failsBackWithin(int calls) {
        var left = new AtomicInteger(calls);
        BooleanSupplier isKilled = () -> left.decrementAndGet() < 0;
        try (var former = WeirlogClient.connect(sites.a.clientAddresses());
                var primary = WeirlogClient.connect(sites.b.clientAddresses())) {
            new Failback(new Site(former, isKilled), new Site(primary, isKilled), TIMEOUT, Set.of()).run(_ -> {});
            return true;
        } catch (RoleChangeFailed e) {
            assertTrue(left.get() < 0, e::getMessage);
            return false;
        }
    }

    @Test
    void aSecondFailbackInOneTermSavesItsTailInAnotherTopic() throws Exception {
        start();
        a.create("orders", 1);
        copy();
        a.append("orders", 0, "first");
        sites.promote(sites.b, true);
        failback().run(sites.notes::add);
        try (var back = sites.run(sites.b, sites.a)) {
            sites.awaitCheckpoint(back);
        }
        sites.promote(sites.a, true);
        long offset = a.describe("orders").getPartitions(0).getHighWatermark();
        a.append("orders", 0, "second");
        sites.demote(sites.a);

        failback().run(sites.notes::add);

        assertEquals(List.of("first"), b.values("tail-1.orders", 0));
        assertEquals(List.of("second"), NodeCalls.values(b.fetch("tail-1-2.orders", 0, offset)));
    }

    @Test
    void savesATailWhoseLogBeginsInsideAGap() throws Exception {
        start();
        a.create("orders", 1);
        copy();
        sites.promote(sites.b, true);
        b.append("orders", 0, "new");
        b.admin().deleteRecords(SomeRequests.deletionRequest("orders", 60));
        sites.demote(sites.b);

        new Failback(sites.site(sites.b), sites.site(sites.a), TIMEOUT, Set.of()).run(sites.notes::add);

        assertEquals(List.of("new"), saved(a, "orders", OffsetGaps.UNIT));
    }

    @Test
    void aSavedTailHasNoReaderThatEitherSiteKeepsFromItsTopic() throws Exception {
        start();
        a.create("salaries", 1);
        copy();
        a.append("salaries", 0, "lost");
        add(a, reading("eve", "salaries").setDeny(true));
        sites.promote(sites.b, true);
        List.of("ann", "eve", "max").forEach(user -> add(b, reading(user, "*")));
        add(b, reading("max", "sal").setPrefix(true).setDeny(true));
        add(b, reading("tom", "t").setPrefix(true));
        add(b, reading("auditor", "tail-").setPrefix(true));

        failback().run(sites.notes::add);

        var readers = new TopicAudience(b.image().access(), Operation.READ, savedName("salaries"))
                .beyond(new TopicAudience(AccessImage.EMPTY, Operation.READ, "none"));
        assertEquals(List.of("ann", "auditor"), readers.sorted().toList());
    }

    private static AclRule.Builder reading(String user, String topic) {
        return AclRule.newBuilder()
                .setResourceType(AclResourceType.ACL_RESOURCE_TYPE_TOPIC)
                .setResource(topic)
                .setPrincipal(user)
                .setOperation(AclOperation.ACL_OPERATION_READ);
    }

    private static void add(VirtualNode node, AclRule.Builder rule) {
        AccessServiceGrpc.newBlockingStub(node.channel)
                .alterRules(AlterRulesRequest.newBuilder()
                        .addAdd(rule)
                        .setForce(true)
                        .build());
    }

    /// Returns the records from this offset on in all saved tails of the topic.
    private static List<String> saved(VirtualNode primary, String topic, long from) {
        return primary.admin().listTopics(ListTopicsRequest.getDefaultInstance()).getTopicsList().stream()
                .map(one -> one.getName())
                .filter(name -> name.endsWith("." + topic))
                .flatMap(name -> NodeCalls.values(primary.fetch(name, 0, from)).stream())
                .toList();
    }

    @Test
    void refusesAClusterThatWasNeverTheOtherSite() {
        start();
        a.create("orders", 1);

        sites.assertFails(() -> failback().run(_ -> {}), "neither cluster has been the other's standby");

        a.append("orders", 0, "still open");
    }

    private void copy() throws Exception {
        try (var mirror = sites.follow()) {
            sites.awaitCheckpoint(mirror);
        }
    }

    private Failback failback() {
        return new Failback(sites.site(sites.a), sites.site(sites.b), TIMEOUT, Set.of());
    }

    private String savedName(String topic) {
        return "tail-" + b.image().site().term() + "." + topic;
    }

    private void appendKeyed(String value) {
        var record = io.weirlog.v1.Record.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .setValue(ByteString.copyFromUtf8(value));
        a.producer().append(SomeRequests.appendRequest("table", 0, SomeRequests.listOf(record)));
    }

    private void put(String topic, int seconds, String value) {
        var request = SomeRequests.putRequest(topic, value).toBuilder().setDelay(ProtoTimes.duration(seconds * 1_000L));
        QueueServiceGrpc.newBlockingStub(a.channel).put(request.build());
    }
}
