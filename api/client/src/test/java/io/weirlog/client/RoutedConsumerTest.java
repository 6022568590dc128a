package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.v1.Leader;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RoutedConsumerTest {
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

    private void redirect(int partition) {
        var problem = InMemoryBroker.ledBy(
                Leader.newBuilder().setAddress(leader.address()).build());
        synchronized (home) {
            home.consumeStreams().get(0).stick(partition, problem);
        }
    }

    private void pollUntil(String what, BooleanSupplier condition) {
        Await.until(what, () -> consumer.poll(Duration.ZERO).isEmpty() && condition.getAsBoolean());
    }
}
