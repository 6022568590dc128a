package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.TrashRestore;
import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.readers.DelayedJobs;
import io.weirlog.mirror.role.Demotion;
import io.weirlog.mirror.role.MirrorStatus;
import io.weirlog.mirror.role.Remedies;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.server.request.ProblemException;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.storage.v1.MirrorDelays;
import io.weirlog.storage.v1.MirrorEnds;
import io.weirlog.storage.v1.MirrorParcels;
import io.weirlog.storage.v1.MirrorPuts;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.RecordList;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Delayed jobs in a standby's state, and after its promotion.
@VirtualTime
@Tag("slow")
@SuppressWarnings("NullAway.Init") // The clusters exist only in virtual time.
class MirroredDelaysTest {
    private TwoSites sites;
    private VirtualNode a;
    private VirtualNode b;

    @BeforeEach
    void start() {
        sites = new TwoSites();
        a = sites.a.node(1);
        b = sites.b.node(1);
        a.create("mail", 1);
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    @Test
    void aPlannedSwitchAndTheWayBackDeliverEachJobOnce() throws Exception {
        var mirror = sites.follow();
        var back = sites.run(sites.b, sites.a);
        put(a, 2, "before");
        put(a, 45, "between");
        put(a, 150, "after");
        await(() -> delivered(a).contains("before"));
        sites.awaitCheckpoint(mirror);

        sites.demote(sites.a);
        sites.promote(sites.b, false);
        sites.b.runFor(Duration.ofSeconds(50));
        put(b, 110, "new");
        sites.awaitCheckpoint(back);
        assertEquals(List.of("before", "between"), delivered(b));
        assertEquals(List.of("before", "between"), delivered(a));

        sites.demote(sites.b);
        sites.promote(sites.a, false);
        sites.a.runFor(Duration.ofSeconds(130));
        sites.awaitCheckpoint(mirror);

        assertEquals(List.of("before", "between", "after", "new"), delivered(a));
        assertEquals(delivered(a), delivered(b));
        assertEquals(Map.of(), log().state().all(Kind.PARCELS));
    }

    @Test
    void threeSwitchesNeitherLoseNorDoubleAJob() throws Exception {
        var forth = sites.follow();
        var back = sites.run(sites.b, sites.a);
        var due = Instant.now().plusSeconds(100);
        for (int round = 0; round < 3; round++) {
            var primary = round == 1 ? sites.b : sites.a;
            put(primary.node(1), "mail", due.plusSeconds(5L * round), "job " + round);
            sites.awaitCheckpoint(round == 1 ? back : forth);
            sites.demote(primary);
            sites.promote(round == 1 ? sites.a : sites.b, false);
        }

        sites.b.runFor(Duration.between(Instant.now(), due.plusSeconds(15)));

        assertEquals(List.of("job 0", "job 1", "job 2"), delivered(b));
    }

    @Test
    void aFailoverDeliversOverdueJobsInOrderAndNoneEarly() throws Exception {
        var mirror = sites.follow();
        put(a, 1, "copied");
        put(a, 40, "third");
        put(a, 12, "first");
        put(a, 20, "second");
        put(a, 100, "later");
        await(() -> delivered(a).contains("copied"));
        sites.awaitCheckpoint(mirror);
        sites.awaitCheckpoint(mirror);
        assertEquals(4, DelayedJobs.count(log().state()));
        sites.a.kill(1);
        sites.b.runFor(Duration.ofSeconds(50));

        sites.promote(sites.b, true);

        assertEquals(List.of("copied", "first", "second", "third"), delivered(b));
        sites.b.runFor(Duration.ofMinutes(1));
        assertEquals(List.of("copied", "first", "second", "third", "later"), delivered(b));
    }

    @Test
    void jobsFollowTheirTopicFromTheTrashButNotToANewOne() throws Exception {
        a.create("other", 1);
        put(a, 60, "restored");
        put(a, "other", Instant.now().plusSeconds(60), "gone");
        a.deleteTopic("mail");
        a.deleteTopic("other");
        a.client().trash().restore(TrashRestore.of("mail"), Duration.ofMinutes(1), _ -> {});
        a.create("other", 1);
        sites.awaitCheckpoint(sites.follow());

        sites.assertFails(() -> sites.promote(sites.b, true), "keeping 1 delayed job of topic 'other'");
        sites.promote(sites.b, true, new Remedies(Set.of(), true));
        sites.b.runFor(Duration.ofSeconds(70));

        assertEquals(List.of("restored"), delivered(b));
        assertEquals(List.of(), b.committedValues("other", 0));
        assertEquals(Map.of(), log().state().all(Kind.PARCELS));
        assertEquals(List.of(), sites.status(sites.b).problems());
    }

    @Test
    void jobsWithoutACopyWaitForATopicWithTheirName() throws Exception {
        put(a, 30, "kept");
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        // A promotion would create the topic as long as its entry is pending.
        await(() -> log().state().get(Kind.TOPIC, "mail").orElseThrow().getPendingConfigsCount() == 0);
        mirror.close();
        b.deleteTopic("mail");

        sites.assertFails(() -> sites.promote(sites.b, true), "--put-jobs mail", "--accept-loss");
        b.create("mail", 1);
        sites.assertFails(() -> sites.promote(sites.b, true), "--put-jobs mail");
        sites.promote(sites.b, true, new Remedies(Set.of("mail"), false));

        sites.b.runFor(Duration.ofSeconds(40));
        assertEquals(List.of("kept"), delivered(b));
    }

    @Test
    void aPlannedSwitchKeepsARefusedJobUntilARepetitionPutsIt() throws Exception {
        var large = "x".repeat(5_000);
        put(a, 40, large);
        put(a, 45, "small");
        sites.demote(sites.b);
        var limit = Map.of("max.message.bytes", "2048");
        sites.awaitCheckpoint(sites.run(
                sites.a, sites.b, new MirrorOptions(_ -> false, OptionalInt.empty(), limit, TwoSites.INTERVAL)));
        sites.demote(sites.a);

        for (int attempt = 0; attempt < 2; attempt++) {
            sites.assertFails(
                    () -> sites.promote(sites.b, false),
                    "keeping 1 delayed job of topic 'mail'",
                    "has not taken over 1 delayed job");
        }
        sites.assertFails(() -> sites.demote(sites.b), "the promotion is unfinished");
        b.admin().alterTopic(SomeRequests.configRequest("mail", "max.message.bytes", "100000"));
        sites.b.awaitServing();
        sites.promote(sites.b, false);

        sites.b.runFor(Duration.ofSeconds(50));
        assertEquals(List.of(large, "small"), delivered(b));
        assertEquals(Map.of(), log().state().all(Kind.PARCELS));
    }

    @Test
    void aFullQuotaHoldsBackOnlyTheJobsOfItsTopics() throws Exception {
        a.create("free", 1);
        a.append("mail", 0, "x".repeat(1_000));
        put(a, 20, "overdue 1");
        put(a, 21, "overdue 2");
        put(a, 150, "later");
        put(a, "free", Instant.now().plusSeconds(150), "free");
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        b.limitStoredBytes("mail", 1);
        sites.b.runFor(Duration.ofSeconds(40));

        sites.assertFails(() -> sites.promote(sites.b, true), "keeping 3 delayed jobs of topic 'mail'", "quota");
        b.limitStoredBytes("mail", 1_000_000);
        sites.b.runFor(Duration.ofSeconds(20));
        sites.promote(sites.b, true);

        sites.b.runFor(Duration.ofSeconds(100));
        assertEquals(List.of("x".repeat(1_000), "overdue 1", "overdue 2", "later"), delivered(b));
        assertEquals(List.of("free"), b.committedValues("free", 0));
    }

    @Test
    void aDemotionNeedsTheOperatorsWordForASilentBroker() throws Exception {
        var cluster = new VirtualCluster(2, 1).startAll();
        cluster.createTopic("mail", 1);
        put(cluster.node(1), 3_000, "first");
        cluster.pause(2);
        cluster.runFor(Duration.ofSeconds(30));
        var site = new Site(cluster.node(1).client());
        var timeout = Duration.ofMinutes(1);

        sites.assertFails(() -> new Demotion(site, timeout).run(_ -> {}), "--without-broker 2");

        assertEquals(List.of(), MirrorStatus.read(site, timeout).problems(), "nothing is changed");
        new Demotion(site, timeout, Set.of(2)).run(_ -> {});
        assertEquals("demoted", MirrorStatus.read(site, timeout).role());
        cluster.resume(2);
    }

    @Test
    void entriesGrowWithTheIndexUntilItIsFull() {
        log().create();
        var log = log();
        IntConsumer fill = count -> {
            var changes = new Changes();
            IntStream.range(log.state().count(Kind.PARCELS), count)
                    .forEach(number -> changes.put(Kind.PARCELS, "99/" + number, MirrorParcels.getDefaultInstance()));
            log.write(changes);
        };
        var source = sites.site(sites.a);
        fill.accept(4_096);
        IntStream.range(0, 4).forEach(_ -> put(a, 3_000, "x".repeat(10_000)));

        DelayedJobs.copyNew(source, log, _ -> true);
        assertEquals(4_097, log.state().count(Kind.PARCELS));

        var large = log.state().stream(Kind.PARCELS).findFirst().orElseThrow().getKey();
        var removals = new Changes();
        log.state().all(Kind.PARCELS).tailMap("99/").keySet().forEach(name -> removals.remove(Kind.PARCELS, name));
        log.write(removals);
        put(a, 3_000, "later");
        DelayedJobs.copyNew(source, log, _ -> true);
        assertEquals(4, log.parcels(large).size(), "a kill between two writes would lose parcels that change entries");

        fill.accept(32_768);
        var failure = assertThrows(ProblemException.class, () -> DelayedJobs.copyNew(source, log, _ -> true));
        assertTrue(failure.toString().contains("--skip-topic"), failure::toString);
    }

    @Test
    void jobsOfATopicFromTheTrashGoToItsNewCopy() throws Exception {
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        a.deleteTopic("mail");
        a.client().trash().restore(TrashRestore.of("mail"), Duration.ofMinutes(1), _ -> {});
        put(a, 30, "new");
        sites.awaitCheckpoint(mirror);

        sites.promote(sites.b, true);
        sites.b.runFor(Duration.ofSeconds(40));

        assertEquals(List.of("new"), delivered(b));
    }

    @Test
    void aStartNeverPassesAJobWhoseDelayedResultIsNotStored() throws Exception {
        a.write("mail", 0, 0, 2);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        a.create("trigger", 1);
        put(a, "trigger", Instant.now().plusSeconds(3_000), "trigger");
        var listings = new AtomicInteger();
        // The options are asked about each scanned parcel and each listed topic. So the worker ends after a scan.
        Predicate<String> working = topic -> {
            if (topic.equals("mail") && stored().contains("trigger") && listings.getAndIncrement() == 0) {
                put(a, 3_000, "result");
                a.admin().deleteRecords(SomeRequests.deletionRequest("mail", 1));
            }
            return false;
        };
        sites.run(sites.a, sites.b, new MirrorOptions(working, OptionalInt.empty(), Map.of(), TwoSites.INTERVAL));
        var catalog = new Catalog(sites.site(sites.b), "mail"::equals);

        await(() -> catalog.extents(catalog.topics().values()).values().stream()
                .anyMatch(one -> one.starts().getFirst() == 1));

        assertEquals(List.of("result", "trigger"), stored());
    }

    @Test
    void aRepetitionSkipsNoJobInPlaceOfThoseOfADeletedTopic() {
        var log = promotedWith(List.of("put", "left"), _ -> 5);
        var entry =
                log.state().get(Kind.PARCELS, "00/1").orElseThrow().toBuilder().addAllParcels(log.parcels("00/1"));
        entry.getParcelsBuilder(0)
                .getParcelBuilder()
                .setTopic("gone")
                .setTopicId(b.describe("mail").getTopicId());
        var progress = MirrorPuts.newBuilder().setDueMillis(5).setCount(1).setNowMillis(9);
        log.write(new Changes()
                .put(Kind.PARCELS, "00/1", entry.build())
                .put(
                        Kind.DELAYS,
                        "put",
                        MirrorDelays.newBuilder().setPuts(progress).build()));
        var site = sites.site(sites.b);

        DelayedJobs.putAll(site, log, new Catalog(site, "mail"::equals).topics().values(), List.of());

        assertEquals(List.of("left"), delivered(b));
    }

    @Test
    void aScanGoesOnAfterARestartAndCatchesUpWithASkippedTopic() {
        a.create("skipped", 1);
        put(a, "skipped", Instant.now().plusSeconds(1_000), "skipped");
        log().create();
        var source = sites.site(sites.a);
        for (int number = 0; number < 5; number++) {
            put(a, 1_000, "job " + number);
            DelayedJobs.copyNew(source, log(), "mail"::equals);
        }
        var log = log();
        long end = log.state().end();
        DelayedJobs.copyNew(source, log, "mail"::equals);

        assertEquals(end, log.state().end(), "an idle scan writes nothing");
        assertEquals(1, log.state().all(Kind.PARCELS).size());
        assertEquals(List.of("job 0", "job 1", "job 2", "job 3", "job 4"), stored());

        DelayedJobs.copyNew(source, log, _ -> true);
        assertTrue(stored().contains("skipped"));
    }

    @Test
    void neitherATruncationNorANewTopicOfStepsLosesAJob() {
        log().create();
        b.create("mail", 1);
        put(a, 3_000, "lost 1");
        put(a, 3_000, "lost 2");
        checkpoint(sites.a);

        // The other cluster's shorter log stands for a truncated one.
        put(b, 3_000, "kept");
        var log = log();
        var progress = log.state().get(Kind.DELAYS).orElseThrow().toBuilder();
        log.write(new Changes()
                .put(
                        Kind.DELAYS,
                        progress.setTopicId(b.describe(InternalTopics.DELAYED).getTopicId())
                                .build()));
        checkpoint(sites.b);
        assertEquals(List.of("kept", "lost 1", "lost 2"), stored());

        put(a, 3_000, "new");
        checkpoint(sites.a);
        assertEquals(
                List.of("kept", "lost 1", "lost 2", "new"),
                stored().stream().distinct().toList());
    }

    @Test
    void aJobThatSurvivesATruncationIsStoredOnce() {
        log().create();
        put(a, 3_000, "survivor");
        checkpoint(sites.a);
        var log = log();
        var progress = log.state().get(Kind.DELAYS).orElseThrow().toBuilder();
        progress.getStepsBuilderList().forEach(step -> step.setEnd(step.getEnd() + 5));
        log.write(new Changes().put(Kind.DELAYS, progress.build()));

        checkpoint(sites.a);

        assertEquals(List.of("survivor"), stored());
    }

    @Test
    void putsThatAreKilledAgainAndAgainKeepTheOrderAndDoubleNothing() throws Exception {
        var due = Instant.now().plusSeconds(100);
        var values = IntStream.range(0, 4_500).mapToObj(Integer::toString).toList();
        var log = promotedWith(values, number -> number < 4_400 ? 1 + number / 3_000 : due.toEpochMilli() + number);
        var topics = new Catalog(sites.site(sites.b), "mail"::equals).topics().values();

        for (int calls = 0; DelayedJobs.count(log.state()) > 0; calls += 1 + calls) {
            var left = new AtomicInteger(calls);
            try {
                DelayedJobs.putAll(new Site(b.client(), () -> left.getAndDecrement() <= 0), log, topics, List.of());
            } catch (ProblemException e) {
                assertEquals("the call has ended", e.problem().getMessage());
            }
        }
        sites.b.runFor(Duration.ofMinutes(2));

        var delivered = delivered(b);
        assertEquals(values.subList(0, 4_400), delivered.subList(0, 4_400));
        assertEquals(
                values,
                delivered.stream()
                        .sorted(Comparator.comparingInt(Integer::parseInt))
                        .toList());
    }

    @Test
    void aRefusedJobFailsAloneAndOutlastsAKillAtEachCall() {
        var large = "x".repeat(5_000);
        var log = promotedWith(List.of("one", large, "three"), number -> 1 + number);
        b.admin().alterTopic(SomeRequests.configRequest("mail", "max.message.bytes", "2048"));
        b.admin().alterTopic(SomeRequests.configRequest("mail", "compression.type", "uncompressed"));
        sites.b.awaitServing();
        var site = sites.site(sites.b);
        var topics = new Catalog(site, "mail"::equals).topics().values();

        var kept = List.<DelayedJobs.Kept>of();
        for (int calls = 0; kept.isEmpty(); calls++) {
            assertTrue(calls < 100, "no call names the job");
            var left = new AtomicInteger(calls);
            var dying = new Site(b.client(), () -> left.getAndDecrement() <= 0);
            try {
                kept = DelayedJobs.putAll(dying, new StateLog(dying, log.read()), topics, List.of());
            } catch (ProblemException e) {
                assertEquals("the call has ended", e.problem().getMessage());
            }
        }

        assertEquals(List.of(1L), kept.stream().map(DelayedJobs.Kept::jobs).toList());
        assertEquals(List.of("one", "three"), delivered(b));
        b.admin().alterTopic(SomeRequests.configRequest("mail", "max.message.bytes", "100000"));
        sites.b.awaitServing();
        assertEquals(List.of(), DelayedJobs.putAll(site, log(), topics, List.of()));
        assertEquals(List.of("one", "three", large), delivered(b));
    }

    /// Returns a state that has each job in two steps, and one more of a void generation.
    private StateLog promotedWith(List<String> values, IntToLongFunction dueMillis) {
        b.create("mail", 1);
        var id = a.describe("mail").getTopicId();
        var entry = MirrorParcels.newBuilder().setEnd(values.size() + 1).setRecordCount(values.size());
        for (int number = 0; number <= values.size(); number++) {
            boolean isVoid = number == values.size();
            entry.addParcelsBuilder()
                    .setOffset(number)
                    .getParcelBuilder()
                    .setId(number)
                    .setTopic("mail")
                    .setTopicId(id)
                    .setRecordCount(1)
                    .setBatchBytes(20)
                    .setGeneration(isVoid ? 0 : 1)
                    .setDueMillis(dueMillis.applyAsLong(number))
                    .setRecords(VirtualNode.records(isVoid ? "void" : values.get(number))
                            .toByteString());
        }
        log().create();
        var log = log();
        log.write(new Changes()
                // The topic's entry lags behind the checkpoint.
                .put(
                        Kind.TOPIC,
                        "mail",
                        MirroredTopic.newBuilder().setSourceTopicId(id).build())
                .put(
                        Kind.ENDS,
                        "mail",
                        MirrorEnds.newBuilder()
                                .setTopicId(b.describe("mail").getTopicId())
                                .setSourceTopicId(id)
                                .setSourceGeneration(1)
                                .build())
                .put(Kind.PARCELS, "00/1", entry.build())
                .put(Kind.PARCELS, "01/2", entry.setStep(1).build()));
        return log;
    }

    private void checkpoint(VirtualCluster source) {
        var log = log();
        DelayedJobs.settle(log, DelayedJobs.copyNew(sites.site(source), log, _ -> true));
    }

    private StateLog log() {
        var site = new Site(b.client());
        return new StateLog(site, new StateLog(site).read());
    }

    private List<String> stored() {
        var log = log();
        return log.state().all(Kind.PARCELS).keySet().stream()
                .flatMap(name -> log.parcels(name).stream())
                .map(one -> assertDoesNotThrow(
                        () -> RecordList.parseFrom(one.getParcel().getRecords())))
                .map(records -> records.getRecords(0).getValue().toStringUtf8())
                .sorted()
                .toList();
    }

    private static void put(VirtualNode node, int seconds, String value) {
        put(node, "mail", Instant.now().plusSeconds(seconds), value);
    }

    private static void put(VirtualNode node, String topic, Instant due, String value) {
        var request = SomeRequests.putRequest(topic, value).toBuilder().setDueTime(ProtoTimes.timestamp(due));
        QueueServiceGrpc.newBlockingStub(node.channel).put(request.build());
    }

    private static List<String> delivered(VirtualNode node) {
        return node.committedValues("mail", 0);
    }
}
