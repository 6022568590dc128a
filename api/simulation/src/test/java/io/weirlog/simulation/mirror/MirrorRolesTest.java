package io.weirlog.simulation.mirror;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.fixture.Await;
import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.readers.DelayedJobs;
import io.weirlog.mirror.role.Demotion;
import io.weirlog.mirror.role.MirrorStatus;
import io.weirlog.mirror.role.Promotion;
import io.weirlog.mirror.role.RoleChangeFailed;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirroredPartition;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.storage.v1.MirroredTopicState;
import io.weirlog.v1.AdminServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// How two clusters change roles, and what happens if a demotion or a promotion is interrupted, undone or refused.
@VirtualTime
@Tag("slow")
class MirrorRolesTest {
    private static final int RUNS_OF_A_FAULT = 3;
    private static final Duration SHORT = Duration.ofSeconds(8);
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String JOBS = "jobs";

    private final List<String> done = new ArrayList<>();
    private TwoSites sites;

    enum Fault {
        KILLED,
        KILLED_WITH_FORCE,
        /// The command stands still, while a second one does its work and clients go on.
        OVERTAKEN
    }

    private interface Command {
        void run(Site site) throws RoleChangeFailed;
    }

    private interface Action {
        void run() throws RoleChangeFailed;
    }

    @BeforeEach
    void start() {
        sites = new TwoSites();
    }

    @AfterEach
    void close() {
        sites.close();
    }

    static Stream<Arguments> faultsAndFirstCalls() {
        return Stream.of(Fault.values())
                .flatMap(fault -> IntStream.range(0, RUNS_OF_A_FAULT).mapToObj(call -> Arguments.of(fault, call)));
    }

    /// The clusters switch back and forth, and each switch is disturbed later than the last. The runs of one fault
    /// divide the calls among them, to stay short.
    @ParameterizedTest
    @MethodSource("faultsAndFirstCalls")
    void aSwitchSurvivesAFaultBeforeAnyCall(Fault fault, int firstCall) throws Exception {
        var from = sites.a;
        var to = sites.b;
        from.node(1).client().queues().create(JOBS);
        var into = sites.follow();
        var back = sites.run(to, from);
        var put = new ArrayList<String>();
        int call = firstCall;
        for (boolean isHit = true; isHit; call += RUNS_OF_A_FAULT) {
            sites.awaitCheckpoint(into);
            put(from, "job " + call, Duration.ZERO, put);
            // Only a planned switch moves the delayed jobs. After any other, both sites may deliver them.
            if (fault == Fault.KILLED) {
                put(from, "delayed " + call, Duration.ofSeconds(5), put);
            }
            isHit = demote(fault, call, from, to);
            long end = end(from, JOBS);
            if (fault != Fault.KILLED) {
                sites.awaitCheckpoint(into);
            }
            isHit |= promote(fault, call, from, to, put);

            var context = "call " + call;
            assertEquals(
                    List.of(end), state(to).get(Kind.FORK, JOBS).orElseThrow().getOffsetsList(), context);
            assertEquals(List.of(), sites.status(to).problems(), context);
            var primary = to;
            Await.await(
                    () -> context + ": " + done + " of " + put,
                    () -> work(primary).containsAll(put));
            assertEquals(put.size(), work(to).size(), () -> context + ": " + done);
            to = from;
            from = primary;
            var former = into;
            into = back;
            back = former;
        }
        assertTrue(call > 30, "the commands make only " + call + " calls");
    }

    private boolean demote(Fault fault, int call, VirtualCluster from, VirtualCluster to) throws RoleChangeFailed {
        Command demotion = site -> new Demotion(site, LONG).run(_ -> {});
        boolean isHit = fault == Fault.OVERTAKEN
                ? stalled(from, call, demotion, () -> sites.demote(from))
                : killed(from, call, demotion);
        if (state(from).phase() == MirrorPhase.MIRROR_PHASE_DEMOTED) {
            assertFalse(isOpen(from, JOBS), "Y6");
        }
        assertFalse(isOpen(to, JOBS), "Y6");
        sites.demote(from);
        return isHit;
    }

    private boolean promote(Fault fault, int call, VirtualCluster from, VirtualCluster to, List<String> put)
            throws RoleChangeFailed {
        boolean isForced = fault != Fault.KILLED;
        Command promotion = site -> new Promotion(site, isForced, LONG).run(_ -> {});
        // A repetition that prepared an open topic again would move its fork, and repeat these jobs.
        Action clients = () -> {
            if (isOpen(to, JOBS)) {
                put(to, "early " + call, Duration.ZERO, put);
                work(to);
            }
        };
        boolean isHit = fault == Fault.OVERTAKEN
                ? stalled(to, call, promotion, () -> {
                    sites.promote(to, true);
                    clients.run();
                })
                : killed(to, call, promotion);
        assertFalse(isOpen(from, JOBS), "Y6");
        if (fault != Fault.OVERTAKEN) {
            clients.run();
        }
        if (fault != Fault.OVERTAKEN || !isHit) {
            sites.promote(to, isForced);
        }
        return isHit;
    }

    @Test
    void anUndoingOvertakesADemotionAtAnyCall() throws Exception {
        var a = sites.a;
        a.node(1).client().queues().create(JOBS);
        int undone = 0;
        boolean isHit = true;
        for (int call = 0; isHit; call++) {
            isHit = stalled(a, call, site -> new Demotion(site, LONG).run(_ -> {}), () -> sites.promote(a, true));
            if (sites.status(a).role().equals("demoted")) {
                assertFalse(isOpen(a, JOBS), "call " + call);
                sites.promote(a, true);
            } else {
                undone++;
            }
            assertEquals(List.of(), sites.status(a).problems(), "call " + call);
            assertTrue(isOpen(a, JOBS), "call " + call);
            assertEquals(Set.of(), a.node(1).client().queues().listPaused(), "call " + call);
        }
        assertTrue(undone > 10, "undone " + undone);
    }

    @Test
    void anUndoneDemotionLeavesAllAsItWas() throws Exception {
        var a = sites.a;
        var queues = a.node(1).client().queues();
        queues.create(JOBS);
        queues.create("resting");
        queues.pause("resting");
        put(a, "delayed", Duration.ofSeconds(5), new ArrayList<>());
        sites.demote(a);
        assertEquals(List.of(), new Demotion(sites.site(a), LONG).plan());
        assertSays("there is no recovery point", sites.status(a).problems());
        assertFails("promote --force", () -> sites.promote(a, false));
        assertSays("Undoes the demotion", new Promotion(sites.site(a), true, LONG).plan());

        sites.promote(a, true);

        assertEquals(new MirrorStatus("primary", Optional.empty(), List.of(), List.of(), List.of()), sites.status(a));
        assertEquals(List.of(), new Promotion(sites.site(a), true, LONG).plan());
        assertEquals(Set.of("resting"), queues.listPaused());
        assertEquals(Map.of(), state(a).all(Kind.FORK));
        Await.await(() -> work(a).equals(List.of("delayed")));
    }

    @Test
    void aPromotionWithoutAFinalCheckpointChangesNothing() throws Exception {
        sites.a.createTopic(JOBS, 1);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        var role = state(sites.b).role();

        long beganNanos = System.nanoTime();
        assertFails("8s of waiting for the source's demotion", this::promoteBriefly);
        assertTrue(System.nanoTime() - beganNanos < SHORT.plusSeconds(1).toNanos());
        assertEquals(role, state(sites.b).role());
        assertFalse(isOpen(sites.b, JOBS));
        assertEquals(List.of(), sites.status(sites.b).problems());
        sites.demote(sites.a);
        promoteBriefly();
        assertTrue(isOpen(sites.b, JOBS));
    }

    @Test
    void aSwitchWaitsForATopicThatADemotedSiteOfTheFormerLevelHasCreated() throws Exception {
        sites.close();
        sites = new TwoSites(new VirtualCluster(1, 1).withFeatureLevel(6), new VirtualCluster(1, 1));
        sites.awaitCheckpoint(sites.follow());
        sites.demote(sites.a);
        sites.a.createTopic("late", 1);

        assertSays("still take records: late", sites.status(sites.a).problems());
        assertFails("the source to close late", this::promoteBriefly);

        sites.demote(sites.a);
        promoteBriefly();
        assertTrue(isOpen(sites.b, "late"));
    }

    @Test
    void theFinalCheckpointOfAnUndoneDemotionDoesNotCount() throws Exception {
        sites.a.createTopic(JOBS, 1);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        sites.demote(sites.a);
        sites.awaitCheckpoint(mirror);
        mirror.close();
        assertFalse(state(sites.b)
                .get(Kind.CHECKPOINT)
                .orElseThrow()
                .getSourceDemotion()
                .isEmpty());
        sites.promote(sites.a, true);

        assertFails("a new checkpoint (no `weirlog mirror run` is at work)", this::promoteBriefly);

        assertFalse(isOpen(sites.b, JOBS), "Y6");
        assertSays(
                "no `weirlog mirror run`",
                MirrorStatus.read(sites.site(sites.b), Duration.ofSeconds(1)).problems());
    }

    @Test
    void aDemotionWaitsForAnOpenTransaction() throws Exception {
        var a = sites.a.node(1);
        sites.a.createTopic(JOBS, 1);
        sites.awaitCheckpoint(sites.follow());
        var producer = a.transactions().initTransactions(SomeRequests.initRequest("payer"));
        var _ = a.producer()
                .append(SomeRequests.transactionalAppend(JOBS, NodeCalls.records("paid"), "payer", producer));

        assertFails(
                "topic 'jobs' (partition 0 has an open transaction",
                () -> new Demotion(sites.site(sites.a), SHORT).run(sites.notes::add));
        assertSays("waiting for topic 'jobs'", sites.notes);
        assertSays("the demotion is unfinished", sites.status(sites.a).problems());
        assertFails("waiting for the source's demotion", this::promoteBriefly);

        var _ = a.transactions()
                .endTransaction(
                        SomeRequests.commitTransaction("payer", producer.getProducerId(), producer.getProducerEpoch()));
        sites.demote(sites.a);
        promoteBriefly();
        assertEquals(List.of("paid"), sites.b.node(1).committedValues(JOBS, 0));
        assertEquals(end(sites.a, JOBS), end(sites.b, JOBS));
    }

    @Test
    void aDemotionRefusesWhatItCannotClose() throws Exception {
        sites.a.node(1).create("moving", 1, Map.of("importing", "true"));
        assertFails("a migration or a restore is filling moving", () -> sites.demote(sites.a));
        assertEquals(MirrorState.EMPTY, state(sites.a));
    }

    /// The mirror is gone before it can notice the loss, so only the promotion's own comparison finds it.
    @Test
    void aStandbyThatHasLostRecordsNeedsForce() throws Exception {
        var b = sites.b;
        sites.a.createTopic(JOBS, 1);
        sites.a.node(1).append(JOBS, 0, "one", "two");
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        sites.demote(sites.a);
        sites.awaitCheckpoint(mirror);
        mirror.close();
        var log = new StateLog(sites.site(b));
        var ends = log.read().get(Kind.ENDS, JOBS).orElseThrow();
        log.write(new Changes()
                .put(Kind.ENDS, JOBS, ends.toBuilder().setOffsets(0, 5).build()));
        var checkpoint = log.state().get(Kind.CHECKPOINT).orElseThrow().toBuilder();
        // Each promotion takes this checkpoint for a new one.
        log.write(new Changes()
                .put(Kind.CHECKPOINT, checkpoint.setBegunOffset(Long.MAX_VALUE).build()));

        assertFails("jobs-0 (at 2 instead of 5)", () -> new Promotion(sites.site(b), false, SHORT).run(_ -> {}));

        assertEquals(MirrorPhase.MIRROR_PHASE_STANDBY, state(b).phase());
        assertSays(
                "end before the checkpoint: jobs-0 (at 2 instead of 5)",
                new Promotion(sites.site(b), true, LONG).plan());
        sites.promote(b, true);
        assertEquals(List.of(2L), state(b).get(Kind.FORK, JOBS).orElseThrow().getOffsetsList());
    }

    @Test
    void aFailoverShowsItsPlanAndEndsTheMirror() throws Exception {
        var a = sites.a.node(1);
        var b = sites.b.node(1);
        a.client().queues().create(JOBS);
        a.append(JOBS, 0, "one", "two");
        put(sites.a, "delayed", Duration.ofHours(1), new ArrayList<>());
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        // The job moves between steps, and only a checkpoint forgets its former places. A stopped topic allows none.
        Await.await(() -> DelayedJobs.count(state(sites.b)) == 1);
        assertSays("about 1 delayed job", new Promotion(sites.site(sites.b), true, LONG).plan());
        // The source has no record of these originals, as if its metadata had lost them.
        for (var name : List.of("gone", "replaced")) {
            var request = SomeRequests.topicRequest(name, 1).toBuilder()
                    .putConfigs("importing", "true")
                    .putConfigs("mirror", "copy/0/east/" + new UUID(1, 2));
            sites.site(sites.b).call(AdminServiceGrpc.getCreateTopicMethod(), request.build());
        }
        a.create("replaced", 1);
        sites.b.runFor(TwoSites.INTERVAL.multipliedBy(4));
        assertSays("topic 'replaced' is stopped", sites.status(sites.b).problems());

        var plan = new Promotion(sites.site(sites.b), true, LONG).plan();
        for (var expected : List.of(
                "The recovery point is 20",
                "topic 'replaced' (the source's topic has another id",
                "stay closed: gone",
                "up to 2 of queue 'jobs'",
                "Puts about")) {
            assertSays(expected, plan);
        }
        // The source changes during the promotion, because afterwards it closes itself.
        new Promotion(sites.site(sites.b), true, LONG).run(note -> {
            if (note.startsWith("topic 'jobs' lacks")) {
                a.append(JOBS, 0, "three");
                a.admin().deleteRecords(SomeRequests.deletionRequest(JOBS, 1));
                a.admin().createPartitions(SomeRequests.partitionsRequest(JOBS, 2));
                a.create("new", 1);
            }
        });

        assertEquals(2, a.describe(JOBS).getPartitionCount());
        long stateEnd = state(sites.b).end();
        sites.b.runFor(TwoSites.INTERVAL.multipliedBy(5));
        assertEquals(List.of("one", "two"), b.values(JOBS, 0), "Y5");
        assertEquals(1, b.describe(JOBS).getPartitionCount(), "Y5");
        assertEquals(stateEnd, state(sites.b).end(), "Y5");
        assertTrue(isOpen(sites.b, "replaced"));
        assertFalse(isOpen(sites.b, "gone"));
        assertFalse(state(sites.b).all(Kind.FORK).containsKey("replaced"));
        var status = sites.status(sites.b);
        assertEquals(List.of(), status.problems());
        assertEquals(
                List.of("gone"),
                status.topics().stream().map(MirrorStatus.Topic::name).toList());
        assertSays(
                "--delete-config importing", List.of(status.topics().getFirst().reason()));
        b.client().admin().alterTopic("gone", Map.of(), Set.of("importing"));
        b.append("gone", 0, "again");
        assertEquals(List.of(), sites.status(sites.b).topics());
    }

    /// A process that has stored this entry may still send its creation.
    @Test
    void aPromotionCreatesTheTopicsThatALateProcessWouldCreate() throws Exception {
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        var log = new StateLog(sites.site(sites.b));
        log.read();
        var entry = MirroredTopic.newBuilder()
                .setState(MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING)
                .addAllPartitions(Collections.nCopies(2, MirroredPartition.getDefaultInstance()))
                .putPendingConfigs("retention.ms", "5000000");
        log.write(new Changes().put(Kind.TOPIC, "young", entry.build()));

        sites.promote(sites.b, true);

        var young = topic(sites.b, "young");
        assertEquals(
                List.of(false, 2, "5000000"),
                List.of(young.isClosed(), young.partitions(), young.config("retention.ms")));
    }

    @Test
    void aTopicWithoutALeaderHoldsUpNoOther() throws Exception {
        sites.close();
        sites = new TwoSites(new VirtualCluster(1, 1), new VirtualCluster(3, 3));
        var b = sites.b;
        var topics = List.of("t1", "t2", "t3");
        for (var name : topics) {
            sites.a.node(1).create(name, 1);
            sites.a
                    .node(1)
                    .client()
                    .queues()
                    .create(name, Map.of(name, 0), QueueSettings.builder().build());
            sites.a.node(1).client().queues().put(List.of(ProducerRecord.of(name, name)));
            sites.a
                    .node(1)
                    .client()
                    .queues()
                    .put(List.of(ProducerRecord.of(name, name + " later")), Duration.ofSeconds(15));
        }
        sites.demote(b);
        var mirror =
                sites.run(sites.a, b, new MirrorOptions(_ -> false, OptionalInt.of(1), Map.of(), TwoSites.INTERVAL));
        sites.awaitCheckpoint(mirror);
        mirror.close();
        long end = end(sites.a, "t1");
        sites.a.kill(1);
        var lost = topics.stream()
                .filter(name -> topic(b, name).leaders().getFirst().getBrokerId() != 1)
                .findFirst()
                .orElseThrow();
        int broker = topic(b, lost).leaders().getFirst().getBrokerId();
        var healthy = topics.stream()
                .filter(name -> topic(b, name).leaders().getFirst().getBrokerId() != broker)
                .findFirst()
                .orElseThrow();
        b.kill(broker);

        assertSays(lost, new Promotion(sites.site(b), true, SHORT).plan());
        assertFails(
                "topic '" + lost + "' (partition 0 has no leader)",
                () -> new Promotion(sites.site(b), true, SHORT).run(sites.notes::add));

        assertFalse(isOpen(b, lost));
        assertSays("the promotion is unfinished", sites.status(b).problems());
        assertFails("the promotion is unfinished", () -> sites.demote(b));
        Await.await(done::toString, () -> work(b, healthy).equals(List.of(healthy, healthy + " later")));
        b.start(broker);
        sites.promote(b, false);
        Await.await(done::toString, () -> work(b, lost).containsAll(List.of(lost, lost + " later")));
        assertEquals(4, work(b, healthy).size(), done::toString);
        assertEquals(
                List.of(end), state(b).get(Kind.FORK, healthy).orElseThrow().getOffsetsList());
        assertEquals(List.of(end), state(b).get(Kind.FORK, lost).orElseThrow().getOffsetsList());
        assertEquals(List.of(), sites.status(b).problems());
    }

    @Test
    void aStandbyWhoseStateIsDeletedFollowsAgainOrOpens() throws Exception {
        var b = sites.b;
        sites.a.createTopic(JOBS, 1);
        sites.a.node(1).append(JOBS, 0, "one");
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        b.node(1).deleteTopic(MirrorState.TOPIC);
        assertSays("is lost, and these topics are closed: jobs", sites.status(b).problems());

        sites.demote(b);
        sites.a.node(1).append(JOBS, 0, "two");
        sites.awaitCheckpoint(mirror);
        mirror.close();
        b.node(1).deleteTopic(MirrorState.TOPIC);
        assertFails("promote --force", () -> sites.promote(b, false));
        assertSays("delayed jobs are not set up", new Promotion(sites.site(b), true, LONG).plan());
        sites.promote(b, true);

        b.node(1).append(JOBS, 0, "three");
        assertEquals(List.of("one", "two", "three"), b.node(1).values(JOBS, 0));
        assertEquals(List.of(), sites.status(b).problems());
    }

    @Test
    void aDemotionIsUndoneWithoutItsState() throws Exception {
        sites.a.createTopic(JOBS, 1);
        sites.demote(sites.a);
        sites.a.node(1).deleteTopic(MirrorState.TOPIC);

        sites.promote(sites.a, true);

        assertTrue(isOpen(sites.a, JOBS));
    }

    /// Such a broker still acknowledges delayed jobs, which the last checkpoint would lack.
    @Test
    void aDemotionWaitsForAFencedBrokerThatStillAnswers() throws Exception {
        sites.close();
        sites = new TwoSites(new VirtualCluster(3, 1), new VirtualCluster(1, 1));
        var a = sites.a;
        a.createTopic(JOBS, 1);
        put(a, "first", Duration.ofHours(1), new ArrayList<>());
        a.cut(3, 1);
        a.runFor(Duration.ofSeconds(30));

        assertFails("broker 3 to learn", () -> new Demotion(sites.site(a), SHORT).run(_ -> {}));
        a.kill(3);
        sites.demote(a);
    }

    @Test
    void aUsersTopicDoesNotBecomeTheState() {
        sites.a.createTopic(MirrorState.TOPIC, 1);
        assertFails("weirlog topic delete weirlog-mirror", () -> sites.demote(sites.a));
        assertEquals(0, end(sites.a, MirrorState.TOPIC));
    }

    @Test
    void aRecoveryPointInTheFutureIsAProblem() throws Exception {
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        var log = new StateLog(sites.site(sites.b));
        var checkpoint = log.read().get(Kind.CHECKPOINT).orElseThrow().toBuilder();
        checkpoint.setRecoveryMillis(checkpoint.getRecoveryMillis() + LONG.toMillis());
        log.write(new Changes().put(Kind.CHECKPOINT, checkpoint.build()));
        assertSays("compare the clocks", sites.status(sites.b).problems());
    }

    /// Lets no call follow the first `calls`, and returns whether the command wanted more.
    private boolean killed(VirtualCluster cluster, int calls, Command command) throws RoleChangeFailed {
        var made = new AtomicInteger();
        try {
            command.run(hooked(cluster, () -> made.incrementAndGet() > calls));
        } catch (RoleChangeFailed e) {
            if (made.get() <= calls) {
                throw e;
            }
        }
        return made.get() > calls;
    }

    /// Runs `meanwhile` after the command's first `calls`, and returns whether the command has made more.
    private boolean stalled(VirtualCluster cluster, int calls, Command command, Action meanwhile) {
        var made = new AtomicInteger();
        try {
            command.run(hooked(cluster, () -> {
                if (made.getAndIncrement() == calls) {
                    assertDoesNotThrow(meanwhile::run);
                }
                return false;
            }));
        } catch (RoleChangeFailed e) {
            assertSays("has taken over", List.of(String.valueOf(e.getMessage())));
        }
        return made.get() > calls;
    }

    private static Site hooked(VirtualCluster cluster, BooleanSupplier beforeEachCall) {
        return new Site(cluster.node(1).client(), beforeEachCall);
    }

    private void promoteBriefly() throws RoleChangeFailed {
        new Promotion(sites.site(sites.b), false, SHORT).run(sites.notes::add);
    }

    private static void put(VirtualCluster cluster, String job, Duration delay, List<String> put) {
        var queues = cluster.node(1).client().queues();
        var jobs = List.of(ProducerRecord.of(JOBS, job));
        if (delay.isZero()) {
            queues.put(jobs);
        } else {
            queues.put(jobs, delay);
        }
        put.add(job);
    }

    private List<String> work(VirtualCluster cluster) {
        return work(cluster, JOBS);
    }

    /// Finishes the jobs that are ready, and returns all that were ever finished.
    private List<String> work(VirtualCluster cluster, String queue) {
        var queues = cluster.node(1).client().queues();
        for (var job : queues.take(queue, 100, Duration.ofMillis(500))) {
            done.add(job.text());
            queues.settle(job, JobResult.done());
        }
        return done;
    }

    private static MirrorState state(VirtualCluster cluster) {
        return new StateLog(hooked(cluster, () -> false)).read();
    }

    private static TopicView topic(VirtualCluster cluster, String name) {
        return Objects.requireNonNull(
                new Catalog(hooked(cluster, () -> false), name::equals).topics().get(name));
    }

    private static boolean isOpen(VirtualCluster cluster, String name) {
        return !topic(cluster, name).isClosed();
    }

    private static long end(VirtualCluster cluster, String name) {
        return cluster.node(1).describe(name).getPartitions(0).getLogEndOffset();
    }

    private static void assertFails(String expected, Action action) {
        assertSays(
                expected,
                List.of(String.valueOf(
                        assertThrows(RoleChangeFailed.class, action::run).getMessage())));
    }

    private static void assertSays(String expected, List<String> sentences) {
        assertTrue(sentences.stream().anyMatch(one -> one.contains(expected)), () -> expected + " in " + sentences);
    }
}
