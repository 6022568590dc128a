package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.weirlog.client.ClusterIdentity.Cluster;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ConsumerServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The test brokers announce no heartbeats and all timeouts are long, so only a verdict can end a wait in time.
@Tag("slow")
@Timeout(90)
class BrokerWatcherTest {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final String WATCH = "WatchBrokers";

    private final TestStandings cluster = new TestStandings();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        for (var each : opened) {
            each.close();
        }
    }

    private InMemoryBroker withTopic(InMemoryBroker broker) {
        opened.push(broker);
        broker.createTopic("t", 1);
        return broker;
    }

    private WeirlogClient client(InMemoryBroker first, boolean bootstrapOnly) {
        var client = WeirlogClient.builder()
                .bootstrap(first.address())
                .bootstrapOnly(bootstrapOnly)
                .requestTimeout(LONG)
                .build();
        opened.push(() -> client.close(Duration.ZERO));
        return client;
    }

    /// Returns a client of a balancer for two brokers, whose own addresses it cannot use.
    private WeirlogClient behind(InMemoryBroker balancer) {
        cluster.register(1, "127.0.0.1:1");
        cluster.register(2, "127.0.0.1:2");
        return client(balancer, true);
    }

    private static Producer producer(WeirlogClient client, boolean idempotent) {
        return client.producer(ProducerOptions.builder()
                .idempotent(idempotent)
                .requestTimeout(LONG)
                .deliveryTimeout(LONG.plus(LONG))
                .build());
    }

    private static Consumer consumer(WeirlogClient client) {
        return client.consumer(
                ConsumerOptions.builder().topic("t").start(StartAt.earliest()).build());
    }

    private void awaitServing(String method, Integer... brokers) {
        Await.until(
                method + " at " + List.of(brokers),
                () -> cluster.serving(method).equals(List.of(brokers)));
    }

    private void pollUntilServedBy(Consumer consumer, Integer... brokers) {
        Await.until("reading at " + List.of(brokers), () -> {
            consumer.poll(Duration.ofMillis(10));
            return cluster.serving("Consume").equals(List.of(brokers));
        });
    }

    private static <T> T within(CompletableFuture<T> result) {
        return result.orTimeout(30, TimeUnit.SECONDS).join();
    }

    @Test
    void aFencingEndsStreamsAsAKillDoesAndTheBrokerIsUsedAgainWhenItIsBack() {
        var first = withTopic(cluster.start(1));
        var second = withTopic(cluster.start(2));
        var client = client(first, false);
        var producer = producer(client, false);
        within(producer.send("t", "a"));
        var consumer = consumer(client);
        pollUntilServedBy(consumer, 1);
        awaitServing(WATCH, 1, 2);
        assertEquals(1, first.connectionsSeen());

        cluster.freeze(1);
        var unanswered = producer.send("t", "b");
        Await.until("the append has arrived", () -> first.appendsSeen() == 2);
        cluster.fence(1);
        var failure = ProducerTest.failure(unanswered.orTimeout(30, TimeUnit.SECONDS));
        assertEquals(Optional.of(AppendOutcome.APPEND_OUTCOME_UNKNOWN), failure.outcome());
        assertTrue(failure.getMessage().contains("the cluster has fenced broker 1"), failure::getMessage);
        pollUntilServedBy(consumer, 2);
        within(producer.send("t", "c"));
        assertEquals(List.of("c"), second.values("t", 0));
        assertEquals(1, first.connectionsSeen());

        cluster.bringBack(1);
        awaitServing(WATCH, 1, 2);
    }

    @Test
    void aCallAtABrokerThatWasFencedBeforeIsRepeatedBehindABalancer() {
        var connections = new AtomicInteger();
        var balancer = withTopic(cluster.balancingConnections(() -> connections.incrementAndGet() == 3 ? 2 : 1));
        var client = behind(balancer);
        cluster.freeze(1);
        cluster.fence(1);
        assertEquals("t", client.admin().describeTopic("t").name());
    }

    @Test
    void behindAProxyOfCallsOnlyThoseAtTheFencedBrokerEnd() {
        var next = new AtomicInteger(1);
        var proxy = withTopic(cluster.balancingCalls(next::get));
        var client = behind(proxy);
        var consumer = consumer(client);
        pollUntilServedBy(consumer, 1);
        Await.until("a watch is open", () -> cluster.serving(WATCH).contains(1));
        next.set(2);
        var producer = producer(client, false);
        within(producer.send("t", "a"));
        awaitServing(WATCH, 1, 2);
        proxy.react(new Reaction.Hold(new Reaction.Accept()));
        var held = producer.send("t", "b");
        Await.until("the append has arrived", () -> proxy.heldCount() == 1);

        cluster.freeze(1);
        cluster.fence(1);
        pollUntilServedBy(consumer, 2);
        proxy.release();
        within(held);
        assertEquals(1, proxy.produceStreamsSeen());
    }

    @Test
    void aDemotedBrokerRelaysNoMoreButStillGetsWhatItLeads() {
        var first = withTopic(cluster.start(1));
        var second = withTopic(cluster.start(2));
        second.leaderAddress(first.address());
        var client = client(first, false);
        var producer = producer(client, true);
        within(producer.send("t", "a"));
        var consumer = consumer(client);
        pollUntilServedBy(consumer, 1);
        awaitServing(WATCH, 1, 2);

        cluster.demote(1);
        pollUntilServedBy(consumer, 2);
        within(producer.send("t", "b"));
        assertEquals(List.of("a", "b"), first.values("t", 0));
        assertEquals(1, first.connectionsSeen());
    }

    @Test
    void behindABalancerAppendsInFlightAtADemotedBrokerAreAnsweredFirst() {
        var connections = new AtomicInteger();
        var balancer = withTopic(cluster.balancingConnections(() -> connections.incrementAndGet() == 1 ? 1 : 2));
        var client = behind(balancer);
        var producer = producer(client, false);
        var consumer = consumer(client);
        pollUntilServedBy(consumer, 1);
        balancer.react(new Reaction.Hold(new Reaction.Accept()));
        var held = producer.send("t", "a");
        Await.until("the append has arrived", () -> balancer.heldCount() == 1);
        awaitServing(WATCH, 1, 2);

        cluster.demote(1);
        pollUntilServedBy(consumer, 2);
        var later = producer.send("t", "b");
        balancer.release();
        within(held);
        within(later);
        awaitServing("Produce", 2);
        assertEquals(List.of("a", "b"), balancer.values("t", 0));
    }

    /// The only call has no answer, so only a watch can name the cluster against which other addresses are checked.
    @Test
    void aSpareAtAFencedBrokerIsReplaced() {
        var first = withTopic(cluster.start(1));
        withTopic(cluster.start(2));
        var connections = connections(first);
        slowCall(connections);
        awaitServing(WATCH, 1, 2);
        // Only the spare names the third broker, which shows that the client has heard from it before the fencing.
        cluster.freeze(1);
        var third = Address.parse(withTopic(cluster.start(3)).address());
        cluster.bringBack(2);
        Await.until("the third broker is known", () -> connections.known().contains(third));
        cluster.bringBack(1);

        cluster.freeze(2);
        cluster.fence(2);
        awaitServing(WATCH, 1, 3);
    }

    /// The bootstrap address and both watches are in the rack at first.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWatchInAnotherRackReportsTheFailureOfAWholeRack(boolean isUnplugged) {
        var first = withTopic(cluster.start(1));
        withTopic(cluster.start(2));
        var consumer = consumer(client(first, false));
        pollUntilServedBy(consumer, 1);
        awaitServing(WATCH, 1, 2);
        withTopic(cluster.start(3));
        cluster.putInRack("a", 1, 2);
        cluster.putInRack("b", 3);
        awaitServing(WATCH, 1, 3);

        if (isUnplugged) {
            cluster.freeze(1);
            cluster.freeze(2);
            cluster.fence(1, 2);
        } else {
            cluster.demote(1, 2);
        }
        pollUntilServedBy(consumer, 3);
    }

    @Test
    void anAvoidedBrokerIsWatchedAndItsAnswerEndsTheAvoidance() {
        var connections = connections(withTopic(cluster.start(1)));
        var second = Address.parse(withTopic(cluster.start(2)).address());
        describe(connections, List.of(second));
        var watches = new Watches(connections, () -> {});
        opened.push(watches::closeAll);
        Await.until("a new watch ends the avoidance", () -> {
            connections.avoid(second);
            watches.complete(watches.messages(0), 0);
            return connections.isWorthTrying(second);
        });
    }

    /// All calls wait for the rack. A random order fails less than once in a million runs.
    @Test
    void theSearchForAFirstWatchLeavesALargeSilentRack() throws IOException {
        var connections = connections(withTopic(cluster.start(1)));
        var others = new ArrayList<Address>();
        for (var id = 2; id <= 8; id++) {
            others.add(Address.parse(withTopic(cluster.start(id)).address()));
        }
        describe(connections, others);
        for (var i = 0; i < 33; i++) {
            var silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
            opened.push(silent);
            connections
                    .channel(Address.parse("127.0.0.1:" + silent.getLocalPort()))
                    .newCall(ConsumerServiceGrpc.getConsumeMethod(), CallOptions.DEFAULT)
                    .start(new ClientCall.Listener<>() {}, new Metadata());
        }
        var watches = new Watches(connections, () -> {});
        opened.push(watches::closeAll);
        for (var attempt = 0; attempt < 33; attempt++) {
            watches.complete(List.of(), attempt * 500L);
        }
        Await.until(
                "a broker outside the rack is watched",
                () -> !watches.messages(0).isEmpty());
    }

    @Test
    void watchesResumeSoonAfterALongOutageOfAllBrokers() {
        var connections = connections(withTopic(cluster.start(1)));
        var watches = new Watches(connections, () -> {});
        opened.push(watches::closeAll);
        cluster.freeze(1);
        var nowMillis = 0L;
        for (; nowMillis < 120_000; nowMillis += 1_000) {
            watches.complete(watches.messages(nowMillis), nowMillis);
        }
        cluster.bringBack(1);
        var soonMillis = nowMillis + 5_000;
        Await.until("the broker is watched", () -> {
            var messages = watches.messages(soonMillis);
            return watches.complete(messages, soonMillis);
        });
    }

    /// A broker's limits may allow a client only one connection.
    @Test
    void theFirstCallAtABrokerTakesOverItsSpare() {
        var first = withTopic(cluster.start(1));
        var second = withTopic(cluster.start(2));
        var client = client(first, false);
        pollUntilServedBy(consumer(client), 1);
        awaitServing(WATCH, 1, 2);
        var before = second.connectionsAccepted();

        first.leader("t", second.address(), 4);
        within(producer(client, false).send("t", "a"));
        assertEquals(List.of("a"), second.values("t", 0));
        assertEquals(before, second.connectionsAccepted());
    }

    private Connections connections(InMemoryBroker broker) {
        var connections = Loopback.connections(broker, Optional.empty());
        opened.push(connections);
        return connections;
    }

    /// Has the effect of a description from the given address.
    private static void describe(Connections connections, List<Address> brokers) {
        connections.cluster().learn(connections.any(), new Cluster("", TestStandings.IDENTITY));
        connections.learn(brokers);
    }

    private static ClientCall<?, ?> slowCall(Connections connections) {
        var call = connections
                .channel(connections.any())
                .newCall(ConsumerServiceGrpc.getConsumeMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        return call;
    }

    /// gRPC would refuse the first call after the broker's restart, because the watch has failed to connect before.
    @Test
    void aWatchLeavesNoFailedChannelToLaterCalls() {
        var only = withTopic(cluster.start(1));
        var connections = connections(only);
        var call = slowCall(connections);
        awaitServing(WATCH, 1);
        call.cancel("the program is idle", null);

        only.close();
        Await.until("the channel is gone", () -> connections.inUse().isEmpty());
    }

    @Test
    void theWatchesAtAFormerClusterEnd() {
        var first = withTopic(cluster.start(1));
        withTopic(cluster.start(2));
        var connections = connections(first);
        connections.cluster().learn(connections.any(), new Cluster("former", TestStandings.IDENTITY));
        slowCall(connections);
        awaitServing(WATCH, 1, 2);

        connections.cluster().learn(connections.any(), new Cluster("next", "its identity"));
        awaitServing(WATCH);
    }

    @Test
    void aClosedClientLeavesNoWatch() {
        var first = withTopic(cluster.start(1));
        withTopic(cluster.start(2));
        var client = client(first, false);
        pollUntilServedBy(consumer(client), 1);
        awaitServing(WATCH, 1, 2);
        client.close();
        awaitServing(WATCH);
    }
}
