package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.Acknowledgement;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.LossyProxy;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Three brokers behind proxies that lose their answers again and again, and one that stops in the middle while it
/// leads. A record that was not acknowledged is sent again, by the producer or by whoever uses it.
@Timeout(180)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
@Tag("slow")
class LostAnswersTest {
    private static final int NODES = 3;
    private static final int PARTITIONS = 2;
    private static final int ROUNDS = 8;
    private static final int RECORDS_PER_ROUND = 40;
    private static final int ATTEMPTS_MAX = 20;

    @TempDir
    private Path folder;

    private TestCluster cluster;
    private final List<LossyProxy> proxies = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        cluster = new TestCluster(folder, NODES, NODES)
                .with(NodeKeys.CLIENT_ADVERTISED_HOST, "127.0.0.2")
                .startAll();
        for (int id = 1; id <= NODES; id++) {
            proxies.add(new LossyProxy(at(2, cluster.node(id)), at(1, cluster.node(id))));
        }
    }

    /// On one of the addresses that all lead to this machine.
    private static InetSocketAddress at(int host, TestNode node) throws Exception {
        return new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host}), node.clientPort());
    }

    @AfterEach
    void stop() throws Exception {
        for (var proxy : proxies) {
            proxy.close();
        }
        cluster.close();
    }

    @Test
    void anIdempotentProducerLeavesEachRecordOnceAndInOrder() throws Exception {
        var failures = write(ProducerOptions.builder());
        for (var partition = 0; partition < PARTITIONS; partition++) {
            assertEquals(sent(partition), read(partition), "partition " + partition);
        }
        assertEquals(List.of(), failures, "all were acknowledged");
    }

    /// The same without: otherwise the test above would show nothing.
    @Test
    void whoeverSendsAgainWithoutItDoublesRecords() throws Exception {
        var failures = write(ProducerOptions.builder().idempotent(false));
        assertTrue(!failures.isEmpty(), "no answer was lost");
        var doubled = 0;
        for (var partition = 0; partition < PARTITIONS; partition++) {
            var read = read(partition);
            assertTrue(read.containsAll(sent(partition)), "records are lost in partition " + partition);
            doubled += read.size() - new HashSet<>(read).size();
        }
        System.out.println(doubled + " records doubled by " + failures.size() + " sent again");
        assertTrue(doubled > 0, "nothing was doubled");
    }

    private static List<String> sent(int partition) {
        return IntStream.range(0, ROUNDS * RECORDS_PER_ROUND)
                .filter(i -> i % PARTITIONS == partition)
                .mapToObj(i -> "value " + i)
                .toList();
    }

    /// Sends all records, and those again that fail.
    ///
    /// @return what failed
    private List<String> write(ProducerOptions.Builder options) throws Exception {
        var failures = new ArrayList<String>();
        try (var client = connect();
                var producer = client.producer(
                        options.linger(Duration.ZERO).batchBytes(256).build())) {
            client.admin().createTopic(new NewTopic("t", PARTITIONS, NODES, Map.of("min.insync.replicas", "2")));
            for (var round = 0; round < ROUNDS; round++) {
                var loses = round % 2 == 1;
                var lostBefore = lostBytes();
                if (loses) {
                    proxies.forEach(LossyProxy::loseAnswers);
                }
                var sends = send(producer, round);
                if (loses) {
                    await("a broker answers", () -> lostBytes() > lostBefore);
                    proxies.forEach(LossyProxy::cut);
                }
                if (round == ROUNDS / 2) {
                    stopLeader(client);
                }
                for (var send : sends.entrySet()) {
                    sendUntilDone(producer, send.getKey(), send.getValue(), failures);
                }
            }
        }
        return failures;
    }

    private Map<ProducerRecord, CompletableFuture<Acknowledgement>> send(Producer producer, int round) {
        var sends = new LinkedHashMap<ProducerRecord, CompletableFuture<Acknowledgement>>();
        for (var i = round * RECORDS_PER_ROUND; i < (round + 1) * RECORDS_PER_ROUND; i++) {
            var record = ProducerRecord.of("t", "value " + i).toPartition(i % PARTITIONS);
            sends.put(record, producer.send(record));
        }
        return sends;
    }

    private static void sendUntilDone(
            Producer producer, ProducerRecord record, CompletableFuture<Acknowledgement> first, List<String> failures) {
        var sent = first;
        for (var attempt = 1; ; attempt++) {
            try {
                sent.orTimeout(60, TimeUnit.SECONDS).join();
                return;
            } catch (CompletionException e) {
                failures.add(String.valueOf(e.getMessage()));
                assertTrue(attempt < ATTEMPTS_MAX, () -> "in vain: " + e.getMessage());
                sent = producer.send(record);
            }
        }
    }

    private void stopLeader(WeirlogClient client) {
        var leader = client.admin()
                .describeTopic("t")
                .partitions()
                .getFirst()
                .leader()
                .orElseThrow()
                .broker()
                .value();
        cluster.stop(leader);
    }

    private long lostBytes() {
        return proxies.stream().mapToLong(LossyProxy::lostBytes).sum();
    }

    private WeirlogClient connect() {
        return WeirlogClient.connect(cluster.clientAddresses());
    }

    private List<String> read(int partition) {
        try (var client = connect()) {
            var end = client.admin().listOffsets("t", StartAt.latest()).stream()
                    .filter(offset -> offset.partition().partition() == partition)
                    .findFirst()
                    .orElseThrow()
                    .offset()
                    .orElseThrow();
            var read = new ArrayList<String>();
            try (var consumer = client.consumer(
                    ConsumerOptions.builder().partition("t", partition).build())) {
                await(() -> "read " + read.size() + " of " + end, () -> {
                    consumer.poll(Duration.ofMillis(200))
                            .forEach(record -> read.add(record.valueText().orElse("")));
                    return read.size() >= end;
                });
            }
            return read;
        }
    }
}
