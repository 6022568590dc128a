package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.PartitionRef;
import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.readers.Readers;
import io.weirlog.mirror.readers.StandbyReaders;
import io.weirlog.mirror.role.Remedies;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.Positions;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.server.request.ProblemException;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DeleteQueueRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.SettleRequest;
import io.weirlog.v1.TakeRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The settings and positions of queues after a promotion.
@VirtualTime
@Tag("slow")
@SuppressWarnings("NullAway.Init") // The clusters exist only in virtual time.
class MirroredQueuesTest {
    private TwoSites sites;
    private VirtualNode a;
    private VirtualNode b;

    /// The queue that the helpers for jobs work on.
    private String queueName = "q";

    @BeforeEach
    void start() {
        sites = new TwoSites();
        a = sites.a.node(1);
        b = sites.b.node(1);
        a.create("mail", 1);
        a.create("dead", 1);
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    @Test
    void aPlannedSwitchKeepsSettingsJobsAndDeadLetters() throws Exception {
        a.create("urgent", 1);
        var settings = QueueSettings.newBuilder()
                .setDeadTopic("dead")
                .setMaxAttempts(7)
                .setOrderByKey(true)
                .setStart(Positions.LATEST);
        queues(a)
                .createQueue(creation("q", settings)
                        .addTopics(QueueTopic.newBuilder().setTopic("urgent").setPriority(5))
                        .build());
        queues(a)
                .createQueue(creation(
                                "held",
                                QueueSettings.newBuilder().setPaused(true).setHold(false))
                        .build());
        var configs = QueueSettings.newBuilder()
                .putShareConfigs(ConfigQueues.MARK, ConfigQueues.MARK_CONFIGS)
                .putShareConfigs("key", "value");
        queues(a).createQueue(creation("group", configs).clearTopics().build());
        a.groups().commitOffsets(SomeRequests.commitRequest("group", "mail", 0));
        a.append("mail", 0, "done", "dead", "leased", "ready");
        settle(a, take(a, 1), JobOutcome.JOB_OUTCOME_DONE);
        settle(a, take(a, 1), JobOutcome.JOB_OUTCOME_BURY);
        await(() -> describe(a, "q").getSummary().getFigures().getDead() == 1);
        assertEquals(List.of("leased"), values(take(a, 1)));
        var before =
                Stream.of("q", "held", "group").map(name -> definition(a, name)).toList();
        sites.follow();

        switchTo(sites.b, sites.a);

        assertEquals(
                before,
                Stream.of("q", "held", "group").map(name -> definition(b, name)).toList());
        assertEquals(
                List.of(true, false),
                Stream.of("q", "held")
                        .map(name -> describe(b, name).getSummary().getHolds())
                        .toList());
        assertEquals(List.of("leased", "ready"), finishAll(b));
        assertEquals(1, kick(b));
        assertEquals(List.of("dead"), finishAll(b));
        assertPaused(sites.a);
    }

    @Test
    void theFormerPrimarysQueueTakesOverWhatHasChanged() throws Exception {
        a.create("old", 1);
        var settings = QueueSettings.newBuilder().putShareConfigs("key", "value");
        queues(a)
                .createQueue(creation("q", settings)
                        .addTopics(QueueTopic.newBuilder().setTopic("old"))
                        .build());
        queues(a).createQueue(creation("surplus", QueueSettings.newBuilder()).build());
        a.admin().alterTopic(SomeRequests.configRequest("mail", "retention.queue", "q"));
        a.append("mail", 0, "one", "two", "three");
        assertEquals(3, take(a, 3).size());
        sites.follow();
        sites.run(sites.b, sites.a);
        switchTo(sites.b, sites.a);
        b.client().queues().seek("q", Map.of(new PartitionRef("mail", 0), 0L));
        var changed = QueueSettings.newBuilder()
                .setOrderByKey(true)
                .setMaxAttempts(3)
                .setDeadTopic("dead")
                .putShareConfigs("key", "");
        queues(b)
                .alterQueue(AlterQueueRequest.newBuilder()
                        .setQueue("q")
                        .addRemoveTopics("old")
                        .setSettings(changed)
                        .build());
        queues(b)
                .deleteQueue(DeleteQueueRequest.newBuilder().setQueue("surplus").build());
        settle(b, take(b, 1), JobOutcome.JOB_OUTCOME_DONE);
        b.append("mail", 0, "four");
        var before = definition(b, "q");

        switchTo(sites.a, sites.b);

        assertEquals(before, definition(a, "q"));
        assertEquals(
                1, queues(a).listQueues(ListQueuesRequest.getDefaultInstance()).getQueuesCount());
        sites.a.runFor(Duration.ofSeconds(12));
        assertEquals(List.of("two", "three", "four"), finishAll(a));
    }

    @Test
    void aQueueThatAFailoverHasLeftBehindSurvivesTheFailback() throws Exception {
        a.append("mail", 0, "one");
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        queues(a).createQueue(creation("q", QueueSettings.newBuilder()).build());
        sites.promote(sites.b, true);
        sites.demote(sites.a);
        sites.run(sites.b, sites.a);

        switchTo(sites.a, sites.b);

        assertEquals(List.of("one"), finishAll(a));
    }

    @Test
    void aForcedPromotionRepeatsWorkAndReadsLaterPartitionsFromTheirStart() throws Exception {
        queues(a)
                .createQueue(creation("q", QueueSettings.newBuilder().setStart(Positions.LATEST))
                        .build());
        a.append("mail", 0, "early", "late");
        settle(a, take(a, 1), JobOutcome.JOB_OUTCOME_DONE);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        var stored =
                new StateLog(sites.site(sites.b)).read().get(Kind.QUEUE, "q").orElseThrow();
        a.admin().createPartitions(SomeRequests.partitionsRequest("mail", 2));
        sites.a.awaitServing();
        a.append("mail", 1, "grown");
        assertEquals(2, finishAll(a).size());
        sites.awaitCheckpoint(mirror);
        mirror.close();
        // The records have arrived, but their checkpoint has not.
        log(sites.site(sites.b)).write(new Changes().put(Kind.QUEUE, "q", stored));

        sites.promote(sites.b, true);

        assertEquals(Set.of("late", "grown"), Set.copyOf(finishAll(b)));
    }

    @Test
    void retentionSparesTheRecordsFromBeforeTheQueueBegan() throws Exception {
        a.append("mail", 0, "unseen");
        queues(a)
                .createQueue(creation("q", QueueSettings.newBuilder().setStart(Positions.LATEST))
                        .build());
        a.append("mail", 0, "done", "ready");
        settle(a, take(a, 1), JobOutcome.JOB_OUTCOME_DONE);
        a.admin().alterTopic(SomeRequests.configRequest("mail", "retention.queue", "q"));
        sites.follow();

        switchTo(sites.b, sites.a);

        assertEquals(List.of("ready"), finishAll(b));
        sites.b.runFor(Duration.ofSeconds(12));
        assertEquals(List.of("unseen", "done", "ready"), b.values("mail", 0));
    }

    @Test
    void aKickInASourceBelowLevelSevenIsNamedAndCanBeRepeated() throws Exception {
        sites.close();
        sites = new TwoSites(new VirtualCluster(1, 1).withFeatureLevel(6), new VirtualCluster(1, 1));
        a = sites.a.node(1);
        b = sites.b.node(1);
        a.create("mail", 1);
        a.create("dead", 1);
        queueName = "mail; echo twice";
        queues(a)
                .createQueue(creation(queueName, QueueSettings.newBuilder().setDeadTopic("dead"))
                        .build());
        a.append("mail", 0, "finished", "leased", "ready");
        settle(a, take(a, 3), JobOutcome.JOB_OUTCOME_BURY);
        await(() -> describe(a, queueName).getSummary().getFigures().getDead() == 3);
        assertEquals(3, kick(a));
        settle(a, take(a, 1), JobOutcome.JOB_OUTCOME_DONE);
        assertEquals(1, take(a, 1).size());
        sites.awaitCheckpoint(sites.follow());

        sites.assertFails(
                () -> sites.promote(sites.b, true),
                "queue 'mail; echo twice' had 2 unfinished jobs from a kick",
                "weirlog queue kick 'mail; echo twice'",
                "the cluster is promoted");

        assertEquals(List.of(), sites.status(sites.b).problems());
        assertEquals(2, kick(b));
        assertEquals(List.of("leased", "ready"), finishAll(b));
    }

    @Test
    void anUndoneDemotionKeepsTheOpenJobsAndTheOperatorsPause() throws Exception {
        queues(a).createQueue(creation("q", QueueSettings.newBuilder()).build());
        queues(a)
                .createQueue(creation("held", QueueSettings.newBuilder().setPaused(true))
                        .build());
        a.append("mail", 0, "leased", "done", "ready");
        take(a, 1);
        settle(a, take(a, 1), JobOutcome.JOB_OUTCOME_DONE);

        sites.demote(sites.a);
        assertPaused(sites.a);
        sites.promote(sites.a, true);

        assertEquals(List.of("ready"), finishAll(a));
        assertTrue(describe(a, "held").getSettings().getPaused());
    }

    @Test
    void aQueueWhoseDeadTopicIsNotMirroredGetsANewOne() throws Exception {
        queues(a)
                .createQueue(creation("q", QueueSettings.newBuilder().setDeadTopic("dead"))
                        .build());
        a.append("mail", 0, "done", "ready");
        settle(a, take(a, 1), JobOutcome.JOB_OUTCOME_DONE);
        followWithout("dead");

        sites.promote(sites.b, true);
        b.append("mail", 0, "new");

        assertTrue(b.image().topic("dead").isPresent());
        assertEquals(definition(a, "q"), definition(b, "q"));
        assertEquals(List.of("ready", "new"), finishAll(b));
    }

    @Test
    void aRepetitionDoesNotRewindAQueueThatWasResumedByHand() throws Exception {
        // Only the last call of the setup names the start, so the queue already has its topics.
        followWithInvalid(settings -> settings.getStartBuilder().setOffset(0));
        sites.assertFails(() -> sites.promote(sites.b, true), "queue 'q'");
        b.client().queues().resume("q");
        assertEquals(List.of("one"), finishAll(b));

        sites.promote(sites.b, true);

        b.append("mail", 0, "two");
        assertEquals(List.of("two"), finishAll(b));
    }

    @Test
    void aRefusedQueueKeepsThePromotionUnfinishedUntilItIsGivenUp() throws Exception {
        followWithInvalid(settings -> settings.setMaxAttempts(-1));

        for (int attempt = 0; attempt < 2; attempt++) {
            sites.assertFails(
                    () -> sites.promote(sites.b, true), "has not taken over queue 'q'", "the promotion is unfinished");
        }
        sites.promote(sites.b, true, new Remedies(Set.of(), true));

        assertEquals(List.of(), sites.status(sites.b).problems());
    }

    @Test
    void aQueueThatLacksATopicFailsTheCommand() throws Exception {
        queues(a).createQueue(creation("q", QueueSettings.newBuilder()).build());
        followWithout("mail");

        sites.assertFails(
                () -> sites.promote(sites.b, true), "weirlog queue alter q --topic mail=0", "the cluster is promoted");
    }

    @Test
    void aPromotionBelowLevelSevenDoesNotDeclineTheDeadTopicThatTheRaiseGives() throws Exception {
        try (var older = new TwoSites(
                new VirtualCluster(1, 1).withFeatureLevel(6), new VirtualCluster(1, 1).withFeatureLevel(6))) {
            older.a.node(1).create("mail", 1);
            queues(older.a.node(1))
                    .createQueue(creation("q", QueueSettings.newBuilder().setDeadTopic(""))
                            .build());
            older.awaitCheckpoint(older.follow());
            older.demote(older.a);
            older.promote(older.b, false);

            var node = older.b.node(1);
            node.client().admin().upgradeCluster(OptionalInt.empty(), false, Map.of());
            assertEquals("q.dead", describe(node, "q").getSettings().getDeadTopic());
        }
    }

    /// Mirrors a queue with one job, and spoils the settings that the standby has stored for it.
    private void followWithInvalid(Consumer<QueueSettings.Builder> change) throws Exception {
        queues(a).createQueue(creation("q", QueueSettings.newBuilder()).build());
        a.append("mail", 0, "one");
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        var log = log(sites.site(sites.b));
        var stored = log.state().get(Kind.QUEUE, "q").orElseThrow().toBuilder();
        change.accept(stored.getQueueSettingsBuilder());
        log.write(new Changes().put(Kind.QUEUE, "q", stored.build()));
    }

    private void followWithout(String topic) throws Exception {
        sites.demote(sites.b);
        sites.awaitCheckpoint(sites.run(
                sites.a, sites.b, new MirrorOptions(topic::equals, OptionalInt.empty(), Map.of(), TwoSites.INTERVAL)));
    }

    @Test
    void inAStoppedTopicAQueueKeepsItsPositionAndAYoungerOneGetsItsBeginning() throws Exception {
        queues(a).createQueue(creation("q", QueueSettings.newBuilder()).build());
        a.append("mail", 0, "one", "two", "three");
        settle(a, take(a, 1), JobOutcome.JOB_OUTCOME_DONE);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        finishAll(a);
        queues(a)
                .createQueue(creation("young", QueueSettings.newBuilder().setStart(Positions.LATEST))
                        .build());
        await(() -> describe(a, "young").getPartitions(0).getFirstOffset() == 3);
        var site = sites.site(sites.b);
        var log = log(site);
        var readers = Readers.survey(sites.site(sites.a), MirrorState.EMPTY);

        Readers.store(site, log, readers, List.of());

        assertEquals(
                List.of(1L, 3L),
                log.state().all(Kind.QUEUE).values().stream()
                        .map(queue -> queue.getPositions(0).getOffset())
                        .toList());
        var copy = b.describe("mail").getTopicId();
        log.state()
                .all(Kind.QUEUE)
                .values()
                .forEach(queue -> assertEquals(copy, queue.getPositions(0).getTopicId()));
        long end = log.state().end();
        Readers.store(site, log, readers, List.of());
        assertEquals(end, log.state().end(), "an unchanged entry is not written");
    }

    @Test
    void aSetupThatIsKilledAtEachCallHandsOutNothingAndSkipsNothing() throws Exception {
        var settings = QueueSettings.newBuilder().setStart(Positions.LATEST).setDeadTopic("dead");
        queues(a).createQueue(creation("q", settings).build());
        a.append("mail", 0, "done", "ready");
        settle(a, take(a, 1), JobOutcome.JOB_OUTCOME_DONE);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        var log = log(sites.site(sites.b));
        log.write(new Changes()
                .put(
                        Kind.ROLE,
                        log.state().role().toBuilder().setWasStandby(true).build()));
        var catalog = new Catalog(sites.site(sites.b), TopicView::isMirrorable);
        var topics = catalog.topics().values();
        var extents = catalog.extents(topics);

        for (int calls = 1; calls < 7; calls++) {
            var left = new AtomicInteger(calls);
            var dying = new StandbyReaders(new Site(b.client(), () -> left.getAndDecrement() <= 0), log);
            assertThrows(ProblemException.class, () -> dying.setUp(topics, extents, Set.of()));
            if (queues(b).listQueues(ListQueuesRequest.getDefaultInstance()).getQueuesCount() > 0) {
                assertPaused(sites.b);
            }
        }
        sites.promote(sites.b, true);

        assertEquals(definition(a, "q"), definition(b, "q"));
        assertEquals(List.of("ready"), finishAll(b));
    }

    /// Asks as the mirror, because the cluster's role refuses a worker before the queue does.
    private void assertPaused(VirtualCluster cluster) {
        var request = TakeRequest.newBuilder()
                .setQueue(queueName)
                .setMaxJobs(100)
                .setMaxWait(ProtoTimes.duration(3_000))
                .build();
        assertEquals(
                List.of(),
                sites.site(cluster)
                        .call(QueueServiceGrpc.getTakeMethod(), request)
                        .getJobsList());
    }

    private void switchTo(VirtualCluster next, VirtualCluster former) throws Exception {
        await(() -> new StateLog(sites.site(next)).read().get(Kind.CHECKPOINT).isPresent());
        sites.demote(former);
        sites.promote(next, false);
    }

    private static StateLog log(Site site) {
        return new StateLog(site, new StateLog(site).read());
    }

    private static QueueServiceGrpc.QueueServiceBlockingStub queues(VirtualNode node) {
        return QueueServiceGrpc.newBlockingStub(node.channel);
    }

    private static CreateQueueRequest.Builder creation(String queue, QueueSettings.Builder settings) {
        return CreateQueueRequest.newBuilder()
                .setQueue(queue)
                .addTopics(QueueTopic.newBuilder().setTopic("mail"))
                .setSettings(settings.setLease(ProtoTimes.duration(600_000)));
    }

    private static DescribeQueueResponse describe(VirtualNode node, String queue) {
        return queues(node)
                .describeQueue(DescribeQueueRequest.newBuilder().setQueue(queue).build());
    }

    private static List<Object> definition(VirtualNode node, String name) {
        var queue = describe(node, name);
        return List.of(queue.getSettings(), queue.getSummary().getTopicsList());
    }

    private long kick(VirtualNode node) {
        return queues(node)
                .kickQueue(KickQueueRequest.newBuilder().setQueue(queueName).build())
                .getKicked();
    }

    private List<Job> take(VirtualNode node, int jobs) {
        var request =
                TakeRequest.newBuilder().setQueue(queueName).setMaxJobs(jobs).setMaxWait(ProtoTimes.duration(3_000));
        return queues(node).take(request.build()).getJobsList();
    }

    private void settle(VirtualNode node, List<Job> jobs, JobOutcome outcome) {
        var request = SettleRequest.newBuilder().setQueue(queueName);
        jobs.forEach(job ->
                request.addSettlementsBuilder().setReceipt(job.getReceipt()).setOutcome(outcome));
        assertEquals(List.of(), queues(node).settle(request.build()).getRefusedList());
    }

    private List<String> finishAll(VirtualNode node) {
        var all = new ArrayList<String>();
        for (var jobs = take(node, 100); !jobs.isEmpty(); jobs = take(node, 100)) {
            settle(node, jobs, JobOutcome.JOB_OUTCOME_DONE);
            all.addAll(values(jobs));
        }
        return all;
    }

    private static List<String> values(List<Job> jobs) {
        return jobs.stream()
                .map(job -> job.getRecord().getValue().toStringUtf8())
                .toList();
    }
}
