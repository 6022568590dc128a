package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.TestQueue.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.SettleRequest;
import io.weirlog.wire.Problems;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Queues and groups continue exactly where they were, and only the mirror moves them in a standby.
@VirtualTime
@Tag("slow")
@SuppressWarnings("NullAway.Init") // The clusters exist only in virtual time.
class SwitchedReadersTest {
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
    void aQueueKeepsFinishedJobsAttemptsWaitsAndKicksThereAndBack() throws Exception {
        var east = new TestQueue(a.channel, "mail").create(TestQueue.settings());
        var west = new TestQueue(b.channel, "mail");
        a.append("mail", 0, "waits", "kicked", "held");
        a.write("mail", 0, 0, 200);
        var retry = SettleRequest.newBuilder().setQueue("mail");
        retry.addSettlementsBuilder()
                .setReceipt(east.takeOne().getReceipt())
                .setOutcome(JobOutcome.JOB_OUTCOME_RETRY)
                .setDuration(ProtoTimes.duration(3_600_000));
        east.stub().settle(retry.build());
        east.settle(JobOutcome.JOB_OUTCOME_BURY, east.take(1));
        east.takeOne();
        east.settle(JobOutcome.JOB_OUTCOME_DONE, east.take(200));
        await(() -> east.figures().getDeadLetters() == 1);
        east.stub().kickQueue(KickQueueRequest.newBuilder().setQueue("mail").build());
        sites.awaitCheckpoint(sites.follow());
        var back = sites.run(sites.b, sites.a);

        sites.demote(sites.a);
        sites.promote(sites.b, false);

        assertEquals(List.of("held #2", "kicked #1"), finish(west, 2));
        assertEquals(List.of(), texts(west.poll()));
        assertEquals(1, west.figures().getWaiting());

        sites.awaitCheckpoint(back);
        sites.demote(sites.b);
        sites.promote(sites.a, false);

        assertEquals(List.of(), texts(east.poll()));
        var wake = ControlQueueRequest.newBuilder().setQueue("mail");
        wake.getRetryAllBuilder();
        east.stub().controlQueue(wake.build());
        assertEquals(List.of("waits #2"), finish(east, 1));
        assertEquals(List.of(), texts(east.poll()));
        assertEquals(0, east.figures().getGone());
    }

    @Test
    void aStandbyRefusesTheProgramsOfTheSourcesGroups() throws Exception {
        a.write("mail", 0, 0, 100);
        a.groups().commitOffsets(SomeRequests.commitRequest("billing", "mail", 10));
        sites.awaitCheckpoint(sites.follow());

        assertRefused(() -> join(b, "billing"));
        assertRefused(() -> b.groups().commitOffsets(SomeRequests.commitRequest("billing", "mail", 100)));

        sites.promote(sites.b, true);
        assertEquals(List.of(10L), offsets(b, "billing"));
        join(b, "billing");
    }

    @Test
    void aStandbysOwnGroupKeepsItsOffsetsUntilTheSourceHasAGroupOfItsName() throws Exception {
        a.write("mail", 0, 0, 100);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);

        b.groups().commitOffsets(SomeRequests.commitRequest("reports", "mail", 100));
        sites.awaitCheckpoint(mirror);
        assertEquals(List.of(100L), offsets(b, "reports"));

        join(b, "reports");
        a.groups().commitOffsets(SomeRequests.commitRequest("reports", "mail", 10));
        sites.awaitCheckpoint(mirror);
        assertEquals(List.of(10L), offsets(b, "reports"));
        assertRefused(() -> join(b, "reports"));
    }

    private static List<String> finish(TestQueue queue, int count) {
        var jobs = queue.take(count);
        assertEquals(List.of(), queue.done(jobs.toArray(Job[]::new)));
        return jobs.stream()
                .map(job -> TestQueue.value(job) + " #" + job.getAttempt())
                .sorted()
                .toList();
    }

    private static void assertRefused(Runnable call) {
        var problem = Problems.fromThrowable(assertThrows(StatusRuntimeException.class, call::run));
        assertTrue(Problems.isNotPrimary(problem), problem::toString);
    }

    private static void join(VirtualNode node, String group) {
        var join = HeartbeatRequest.newBuilder().setGroupId(group);
        join.getSubscriptionBuilder().addTopics("mail");
        node.groups().heartbeat(join.build());
    }

    private static List<Long> offsets(VirtualNode node, String group) {
        return node
                .groups()
                .fetchOffsets(FetchOffsetsRequest.newBuilder().setGroupId(group).build())
                .getOffsetsList()
                .stream()
                .map(CommittedOffset::getNextOffset)
                .toList();
    }
}
