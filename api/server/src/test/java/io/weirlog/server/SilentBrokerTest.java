package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import io.weirlog.client.Consumer;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.JobResult;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.TransactionalProducer;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.Await;
import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.LossyProxy;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.TestCluster;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Broker 3 leaves the cluster behind a proxy that keeps its clients' connections open and silent.
@Tag("slow")
@Timeout(240)
class SilentBrokerTest {
    /// Every kind of call and stream of one client, on a topic and a queue of its own.
    private static final class Program {
        private final String name;
        private final WeirlogClient client;
        private final Producer producer;
        private final TransactionalProducer transactions;
        private final Consumer consumer;
        private final Set<String> seen = ConcurrentHashMap.newKeySet();

        Program(String name, WeirlogClient client) {
            this.name = name;
            this.client = client;
            client.queues().create(name);
            producer = client.producer();
            transactions = client.transactions(name);
            consumer = client.consumer(ConsumerOptions.builder()
                    .topic(name)
                    .start(StartAt.earliest())
                    .build());
            var _ = client.process(
                    GroupOptions.builder(name)
                            .topic(name)
                            .start(StartAt.earliest())
                            .build(),
                    (records, _) -> records.forEach(
                            record -> seen.add("member " + record.valueText().orElseThrow())));
            var _ = client.worker(name, job -> {
                seen.add("worker " + job.text());
                return JobResult.done();
            });
        }

        void work(String round) {
            var values = List.of(round + " send", round + " transaction");
            producer.send(name, values.get(0)).join();
            transactions.run(transaction -> transaction.send(ProducerRecord.of(name, values.get(1))));
            assertEquals(name, client.admin().describeTopic(name).name());
            var expected = values.stream()
                    .flatMap(value -> List.of("reader " + value, "member " + value, "worker " + value).stream())
                    .toList();
            Await.await(() -> name + " has seen only " + seen, () -> {
                consumer.poll(Duration.ofMillis(10))
                        .forEach(record ->
                                seen.add("reader " + record.valueText().orElseThrow()));
                return seen.containsAll(expected);
            });
        }
    }

    private static InetSocketAddress local(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Test
    void allKindsOfClientsLeaveItWhenItIsFenced(@TempDir Path folder) throws Exception {
        var balancerPort = FreePorts.next();
        try (var cluster = new TestCluster(folder, 3, 1)
                        .with(3, NodeKeys.CLIENT_ADVERTISED_HOST, "127.0.0.2")
                        .with(3, NodeKeys.INTERNAL_ADVERTISED_HOST, "127.0.0.1")
                        .with(3, RequestKeys.SHUTDOWN_GRACE, "1s")
                        .startAll();
                var log = LogLines.collect("io.weirlog.client.BrokerWatcher", Level.INFO)) {
            var third = new InetSocketAddress(
                    InetAddress.ofLiteral("127.0.0.2"), cluster.node(3).clientPort());
            try (var proxy = new LossyProxy(third, local(third.getPort()));
                    var balancer = new LossyProxy(local(balancerPort), third);
                    var direct = WeirlogClient.connect(cluster.node(3).clientAddress());
                    var balanced = WeirlogClient.builder()
                            .bootstrap("127.0.0.1:" + balancerPort)
                            .bootstrapOnly(true)
                            .build()) {
                cluster.node(1).createOn("direct", 3, 1, 2);
                cluster.node(1).createOn("balanced", 3, 1, 2);
                var programs = List.of(new Program("direct", direct), new Program("balanced", balanced));
                balancer.leadTo(local(cluster.node(1).clientPort()));
                programs.forEach(program -> program.work("before"));

                proxy.freeze();
                cluster.stop(3);
                for (var address : List.of("127.0.0.2:" + third.getPort(), "127.0.0.1:" + balancerPort)) {
                    Await.await(
                            () -> address + " is not in " + log.containing(""),
                            () -> !log.containing("fenced broker 3: leaving it at " + address)
                                    .isEmpty());
                }
                programs.forEach(program -> program.work("after"));
            }
        }
    }
}
