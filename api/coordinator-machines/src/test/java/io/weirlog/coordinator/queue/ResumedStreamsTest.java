package io.weirlog.coordinator.queue;

import static io.weirlog.coordinator.queue.QueueBench.QUEUE;
import static io.weirlog.coordinator.queue.QueueBench.put;
import static io.weirlog.coordinator.queue.QueueBench.settings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.QueueRequest;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A worker has left stream 50, and names the last take that it has received.
class ResumedStreamsTest {
    private final QueueBench bench = new QueueBench();

    @BeforeEach
    void createQueue() {
        bench.create(settings().crashesMax(5));
    }

    private RequestNumber take(long stream, long number) {
        var wish = QueueRequest.Wish.of(1, 1000, 10_000);
        return bench.send(new QueueRequest.Take(QUEUE, new UUID(stream, number), 1, "worker", List.of(), wish));
    }

    private void giveBackAfter(long number) {
        bench.ask(new QueueRequest.GiveBackAfter(QUEUE, new UUID(50, number)));
    }

    private void putJobs(int count) {
        put(bench.mail, count);
        bench.reload();
    }

    @Test
    void aNewCoordinatorGivesBackOnlyTheLaterTakesOfThatStream() {
        putJobs(6);
        for (int number = 1; number <= 4; number++) {
            take(50, number);
        }
        take(49, 3);
        take(51, 3);
        bench.reload();
        giveBackAfter(2);
        var again = bench.take(6);
        assertEquals(
                List.of(2L, 3L),
                again.stream().map(range -> range.start().value()).toList());
        for (var range : again) {
            assertEquals(List.of(1, 1), List.of(range.count(), range.attempt()));
            assertFalse(range.suspect());
        }
    }

    @Test
    void neitherARepetitionNorTheFormerBrokerEndsTheNextLease() {
        putJobs(1);
        var missed = bench.ranges(take(50, 1)).getFirst();
        giveBackAfter(0);
        assertEquals("mail 0-1", bench.text(bench.take(1)));
        giveBackAfter(0);
        bench.settle(missed.settle(LeaseVerdict.GIVE_BACK));
        assertEquals(List.of(), bench.take(1));
    }

    @Test
    void onlyTheWaitingTakeOfThatStreamEnds() {
        var others = List.of(take(49, 1), take(51, 1));
        var own = take(50, 1);
        giveBackAfter(0);
        assertEquals(List.of(), bench.ranges(own));
        assertTrue(others.stream().allMatch(other -> bench.reply(other).isEmpty()));
    }
}
