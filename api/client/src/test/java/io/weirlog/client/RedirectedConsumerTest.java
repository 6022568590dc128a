package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Leader;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RedirectedConsumerTest {
    private static final PartitionRef FIRST = new PartitionRef("t", 0);

    @AutoClose
    private final InMemoryBroker home = InMemoryBroker.start();

    @AutoClose
    private final InMemoryBroker leader = InMemoryBroker.start();

    @AutoClose
    private final WeirlogClient client = WeirlogClient.connect(home.address());

    private final Consumer consumer =
            client.consumer(ConsumerOptions.builder().topic("t").rack("b").build());

    @BeforeEach
    void readAtHome() {
        home.createTopic("t", 2);
        leader.createTopic("t", 2);
        pollUntil("both partitions are read", consumer::caughtUp);
    }

    @Test
    void aRedirectedPartitionStaysPaused() {
        consumer.pause(List.of(FIRST));
        redirect(0);
        redirect(1);
        pollUntil("the leader is asked", () -> leader.consumeStreamsSeen() > 0);
        assertEquals(Set.of(FIRST), consumer.paused());

        consumer.resume(List.of(FIRST));
        pollUntil("the leader serves the partition", () -> consumer.caughtUp(FIRST));
    }

    @Test
    void aPartitionThatLeavesItsLeaderForAFollowerIsNotPaused() {
        redirect(0);
        redirect(1);
        // This answer follows both redirects on the connection, so one poll moves both partitions to one stream.
        client.admin().describeTopic("t");
        pollUntil("the leader serves both", () -> leader.consumeStreamsSeen() > 0 && consumer.caughtUp());

        leader.consumeStreams().get(0).prefer(home.address());
        pollUntil("the follower is asked", () -> home.consumeStreamsSeen() == 2);
        assertEquals(Set.of(), consumer.paused());
    }

    @Test
    void aPausedPartitionGetsItsStartFromTheLeader() {
        write(leader, 3);
        home.hideStarts(ledBy(leader));
        leader.holdAssignments(true);
        try (var late = client.consumer(
                ConsumerOptions.builder().partition("t", 0, StartAt.latest()).build())) {
            Await.until("the leader is asked", () -> late.poll(Duration.ZERO).isEmpty() && leader.heldCount() == 1);
            late.pause(List.of(FIRST));
            leader.release();
            Await.until(
                    "the start",
                    () -> late.poll(Duration.ZERO).isEmpty()
                            && late.position(FIRST).isPresent());
            assertEquals(OptionalLong.of(3), late.position(FIRST));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"UNAVAILABLE", "DATA_LOSS"})
    void aFailedFirstReadGoesOnAtTheStartThatTheLeaderFound(Status.Code code) {
        home.hideStarts(ledBy(leader));
        leader.hideStarts(Problems.problem(code, ErrorReason.ERROR_REASON_UNSPECIFIED, "unreadable"));
        try (var late = client.consumer(
                ConsumerOptions.builder().partition("t", 0, StartAt.latest()).build())) {
            if (code == Status.Code.DATA_LOSS) {
                assertThrows(WeirlogException.class, () -> late.poll(Duration.ofSeconds(20)));
            }
            Await.until("the failure", () -> late.poll(Duration.ZERO).isEmpty() && leader.problemsTold() > 0);
            write(leader, 1);
            leader.showStarts();
            if (code == Status.Code.DATA_LOSS) {
                late.pause(List.of(FIRST));
                late.resume(List.of(FIRST));
            }
            assertEquals(List.of("0"), ConsumerTest.values(late.poll(Duration.ofSeconds(20))));
        }
    }

    @Test
    void theLeaderServesAndSeeksWhileTheHomeStreamReconnects() {
        readAtLeader();
        home.holdAssignments(true);
        home.breakConsumers();
        pollUntil("another home stream", () -> home.heldCount() == 1);
        assertTrue(consumer.caughtUp(FIRST));

        write(leader, 3);
        consumer.seek(FIRST, StartAt.offset(2));
        Await.until(
                "the last record",
                () -> ConsumerTest.values(consumer.poll(Duration.ZERO)).equals(List.of("2")));
        assertEquals(1, leader.consumeStreamsSeen());
    }

    @Test
    void theLeadersErrorsAreThrown() {
        readAtLeader();
        consumer.seek(FIRST, StartAt.offset(9));
        assertThrows(OffsetOutOfRangeException.class, () -> pollUntil("the error", () -> false));

        leader.breakConsumers(Status.PERMISSION_DENIED);
        var refused = assertThrows(WeirlogException.class, () -> pollUntil("the refusal", () -> false));
        assertEquals(Status.Code.PERMISSION_DENIED, refused.code());
    }

    @Test
    void movesAndFailuresNeitherSkipNorRepeat() {
        write(home, 300);
        write(leader, 300);
        var random = new Random(1);
        // A leader that fails before it has served anything may be avoided for a whole pass.
        Await.until("the partition has moved", () -> {
            int before = leader.consumeStreamsSeen();
            readAmidFailures(random);
            return leader.consumeStreamsSeen() - before > 1;
        });
    }

    private void readAmidFailures(Random random) {
        var noLeader = Problems.problem(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_NO_LEADER, "none");
        var options =
                ConsumerOptions.builder().partition("t", 0).maxPollRecords(1).bufferBytes(200);
        try (var moving = client.consumer(options.build())) {
            for (var next = 0L; next < 300; ) {
                var offsets = moving.poll(Duration.ofSeconds(20)).stream().map(ConsumerRecord::offset);
                assertEquals(List.of(next++), offsets.toList());
                switch (random.nextInt(40)) {
                    case 0 -> home.breakConsumers();
                    case 1 -> leader.breakConsumers();
                    case 2 -> leader.troubleConsumers(ledBy(home));
                    case 3 -> home.troubleConsumers(noLeader);
                    case 4 -> leader.troubleConsumers(noLeader);
                    case 5, 6 -> moving.seek(FIRST, StartAt.offset(--next));
                    case 7, 8, 9, 10 -> home.troubleConsumers(ledBy(leader));
                    case 11, 12 -> moving.pause(List.of(FIRST));
                    default -> {}
                }
                moving.resume(List.of(FIRST));
            }
        }
    }

    static void write(InMemoryBroker broker, int count) {
        try (var writer = WeirlogClient.connect(broker.address());
                var producer = writer.producer()) {
            for (var i = 0; i < count; i++) {
                producer.send(ProducerRecord.of("t", Integer.toString(i)).toPartition(0))
                        .join();
            }
        }
    }

    private void readAtLeader() {
        redirect(0);
        pollUntil("the leader serves", () -> leader.consumeStreamsSeen() > 0 && consumer.caughtUp());
    }

    private static Problem ledBy(InMemoryBroker broker) {
        return InMemoryBroker.ledBy(
                Leader.newBuilder().setAddress(broker.address()).build());
    }

    private void redirect(int partition) {
        synchronized (home) {
            home.consumeStreams().get(0).stick(partition, ledBy(leader));
        }
    }

    private void pollUntil(String what, BooleanSupplier condition) {
        Await.until(what, () -> consumer.poll(Duration.ZERO).isEmpty() && condition.getAsBoolean());
    }
}
