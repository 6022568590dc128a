package io.weirlog.coordinator.queue;

import static io.weirlog.coordinator.queue.QueueBench.QUEUE;
import static io.weirlog.coordinator.queue.QueueBench.put;
import static io.weirlog.coordinator.queue.QueueBench.settings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Settlement.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Several calls of one take get the same lease, and some of them cannot deliver its job.
class RepeatedTakesTest {
    private final QueueBench bench = new QueueBench();
    private final UUID request = bench.id();

    @BeforeEach
    void createQueue() {
        put(bench.mail, 1);
        bench.create(settings().crashesMax(5));
    }

    private LeasedRange call(long call) {
        var take = new QueueRequest.Take(QUEUE, request, call, "", List.of(), QueueRequest.Wish.of(1, 1000, 0));
        return bench.ranges(bench.send(take)).getFirst();
    }

    private void failToRead(long call, LeasedRange range) {
        failToRead(new LeaseVerdict.Call(call, true), range);
    }

    private void failToRead(LeaseVerdict.Call call, LeasedRange range) {
        bench.settle(range.settle(new LeaseVerdict.Unreadable(Optional.of(call))));
        bench.pass(Takes.PAUSE_MILLIS);
    }

    private void assertStaysWithItsWorker(LeasedRange range) {
        assertEquals(List.of(), bench.take(1));
        assertEquals(Outcome.SETTLED, bench.settle(range.settle(LeaseVerdict.DONE)));
    }

    @Test
    void anEarlierCallCannotGiveBackTheJobOfALaterOne() {
        var range = call(1);
        assertEquals(range, call(2));
        failToRead(1, range);
        failToRead(1, range);
        bench.ask(new QueueRequest.Withdraw(QUEUE, request, 1));
        assertStaysWithItsWorker(range);
    }

    @Test
    void aLaterCallCannotGiveBackTheJobOfAnEarlierOne() {
        var range = call(1);
        failToRead(2, call(2));
        assertStaysWithItsWorker(range);
    }

    @Test
    void aNewCoordinatorTrustsNoCall() {
        var range = call(1);
        bench.reload();
        failToRead(2, call(2));
        assertStaysWithItsWorker(range);
    }

    @Test
    void aCallBeyondTheBoundKeepsItsJob() {
        var range = call(0);
        for (int call = 1; call <= Recipients.CALLS_MAX; call++) {
            call(call);
        }
        for (int call = 0; call < Recipients.CALLS_MAX; call++) {
            failToRead(call, range);
        }
        assertStaysWithItsWorker(range);
    }

    @Test
    void noAttemptCountsIfNoCallDeliversTheJob() {
        var range = call(1);
        call(2);
        call(2);
        bench.ask(new QueueRequest.Withdraw(QUEUE, request, 1));
        failToRead(2, range);
        assertEquals(1, bench.take(1).getFirst().attempt());
    }

    /// The attempt of a lease that has stayed always counts (Q6).
    private boolean isSuspectAfterExpiry() {
        bench.pass(30_000);
        var next = bench.take(1).getFirst();
        assertEquals(2, next.attempt());
        return next.suspect();
    }

    /// Call 2 has delivered the job. The client has left call 1, but its broker has not noticed.
    @Test
    void anAbandonedCallThatArrivesLateLeavesTheAttemptCounted() {
        call(2);
        failToRead(1, call(1));
        bench.pass(30_000);
        assertEquals(2, bench.take(1).getFirst().attempt());
    }

    @Test
    void anAbandonedCallThatFailsAtANewCoordinatorLeavesTheAttemptCounted() {
        var range = call(1);
        call(2);
        bench.settle(range.settle(new LeaseVerdict.Extend(OptionalLong.empty())));
        bench.reload();
        failToRead(1, range);
        bench.pass(30_000);
        assertEquals(2, bench.take(1).getFirst().attempt());
    }

    @Test
    void aCallWhoseBrokerHasDiedCountsNoCrash() {
        call(1);
        failToRead(2, call(2));
        failToRead(3, call(3));
        assertFalse(isSuspectAfterExpiry());
    }

    @Test
    void aMoveOfTheCoordinatorDuringTheReadCountsNoCrash() {
        var range = call(1);
        bench.reload();
        failToRead(1, range);
        assertFalse(isSuspectAfterExpiry());
    }

    @Test
    void aReadThatOutlastsItsLeaseCountsNoCrash() {
        call(1);
        var range = call(2);
        bench.pass(30_000);
        failToRead(2, range);
        assertFalse(isSuspectAfterExpiry());
    }

    @Test
    void aLateWorkerFinishesAJobThatSeemedUndelivered() {
        var range = call(1);
        failToRead(2, call(2));
        bench.pass(30_000);
        assertEquals(Outcome.SETTLED, bench.settle(range.settle(LeaseVerdict.DONE)));
        assertEquals(List.of(), bench.take(1));
    }

    @Test
    void noAttemptCountsIfAHungReadFailsAfterTheExpiry() {
        var range = call(1);
        failToRead(2, call(2));
        bench.pass(30_000);
        failToRead(1, range);
        assertEquals(1, bench.take(1).getFirst().attempt());
    }

    @Test
    void lateCallsTakeBackNoEarlierCrash() {
        bench.take(1);
        bench.pass(30_000);
        var range = call(1);
        call(2);
        bench.pass(30_000);
        failToRead(2, range);
        failToRead(2, range);
        failToRead(1, range);
        var next = bench.take(1).getFirst();
        assertEquals(2, next.attempt());
        assertTrue(next.suspect());
    }

    @Test
    void aCrashCountsIfAWorkerExtendsTheLease() {
        var range = call(1);
        failToRead(2, call(2));
        bench.settle(range.settle(new LeaseVerdict.Extend(OptionalLong.empty())));
        assertTrue(isSuspectAfterExpiry());
    }

    /// The client has left call 1 long ago, but its broker has not noticed.
    @Test
    void anExtensionOutweighsACallThatFailsLater() {
        var range = call(2);
        bench.settle(range.settle(new LeaseVerdict.Extend(OptionalLong.empty())));
        failToRead(1, call(1));
        assertTrue(isSuspectAfterExpiry());
    }

    @Test
    void aCrashCountsIfTheFailedCallHasNoClient() {
        call(1);
        failToRead(new LeaseVerdict.Call(2, false), call(2));
        assertTrue(isSuspectAfterExpiry());
    }

    @Test
    void aCrashCountsIfALaterCallMayHaveDeliveredTheJob() {
        call(1);
        var range = call(2);
        failToRead(2, range);
        call(3);
        failToRead(2, range);
        assertTrue(isSuspectAfterExpiry());
    }

    @Test
    void anExpiredLeaseKeepsItsCalls() {
        var range = call(1);
        call(2);
        bench.pass(30_000);
        failToRead(1, range);
        var second = call(3);
        assertEquals(2, second.attempt());
        bench.pass(30_000);
        failToRead(3, second);
        assertEquals(2, call(4).attempt());
    }
}
