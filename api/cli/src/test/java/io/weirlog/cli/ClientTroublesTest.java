package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.weirlog.client.GroupOptions;
import io.weirlog.kafka.KafkaPort;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.TopicKeys;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Clients go wrong against two real brokers, of which only the first has a port for Kafka's clients.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
@Tag("slow")
class ClientTroublesTest {
    @AutoClose
    private TestCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = new TestCluster(folder, 3, 1, data -> NodeSetup.in(data).serving(KafkaPort::new))
                .with(TopicKeys.METRICS_GROUP_LAG_INTERVAL, "1s")
                .with(1, NodeKeys.KAFKA_PORT, "0");
        cluster.start(1, 2);
    }

    private String done(int broker, String input, String line) {
        return Console.runWithInput(input, (line + " -b " + cluster.node(broker).clientAddress()).split(" "))
                .succeeded()
                .out();
    }

    private String done(String line) {
        return done(1, "", line);
    }

    /// A broker may not know a new topic yet.
    private void awaitBothSay(String line, String text) {
        for (int broker : List.of(1, 2)) {
            var words = (line + " -b " + cluster.node(broker).clientAddress()).split(" ");
            await(text, () -> Console.run(words).out().contains(text));
        }
    }

    private void createWithOldRecords(String topic, int count) {
        done("topic create " + topic);
        var record = Instant.now().minus(Duration.ofMinutes(29)) + ",value\n";
        done(1, "timestamp,value\n" + record.repeat(count), "produce " + topic + " --format csv");
    }

    @Test
    void aGroupThatDoesNotCommitIsStuckUntilItMoves() {
        createWithOldRecords("orders", 5);
        done("group seek billing --topic orders --to 3 --yes");
        var options =
                GroupOptions.builder("billing").topic("orders").manualCommits().build();
        try (var consumer = cluster.node(1).client().groupConsumer(options)) {
            await(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            awaitBothSay("explain cluster", "Group billing is stuck at offset 3 of orders-0.");
            awaitBothSay("explain group billing", "consume orders --partition 0 --from 3 --max-records 1");
        }
        done("group seek billing --topic orders --to latest --yes");
        assertFalse(done("explain cluster").contains("billing"));
    }

    @Test
    void recordsAreDeletedUnread() {
        createWithOldRecords("mails", 201);
        done("group seek postmen --topic mails --to 10 --yes");
        done("topic delete-records mails --before 150 --yes");
        awaitBothSay("explain group postmen", "has lost up to 140 unread records of mails-0");
        awaitBothSay("explain cluster", "has lost up to 140 unread records of mails-0");
    }

    @Test
    void aQuotaThrottlesAProducer() {
        done("topic create clicks");
        done("quota set --client-id weirlog-cli --write 1KB");
        try {
            done(1, "x".repeat(1_500), "produce clicks");
            awaitBothSay("explain append clicks", "(weirlog-cli)");
            awaitBothSay("explain append clicks", "They exceeded bytes_written_per_second");
        } finally {
            done("quota delete --client-id weirlog-cli");
        }
    }

    @Test
    void aBrokerLacksTheKafkaPort() {
        done("topic create spread -p 4");
        awaitBothSay("explain topic spread", "Set kafka.port on broker 2");
    }

    @Test
    void theCommandAtTheKafkaPortNamesTheClientPort() {
        var console = Console.run(
                "topic", "list", "-b", cluster.node(1).node.address("kafka").orElseThrow());
        assertTrue(console.err().contains("kafka.port (use client.port, by default 7171)"), console.err());
    }

    @Test
    void theLogNamesTheKafkaPortForAKafkaClientAtTheClientPort() throws IOException {
        try (var lines = LogLines.collect("io.weirlog.server.tls", Level.INFO);
                var socket = new Socket(
                        InetAddress.getLoopbackAddress(), cluster.node(2).clientPort())) {
            var apiVersions = HexFormat.of().parseHex("0000000a0012000000000001ffff");
            socket.getOutputStream().write(apiVersions);
            await(() -> !lines.containing("served at kafka.port").isEmpty());
        }
    }

    @Test
    void aQueueIsCreatedOnceAndItsNameIsGuessed() {
        assertTrue(done("queue create invoices --if-not-exists").startsWith("created "));
        assertTrue(done("queue create invoices --if-not-exists").startsWith("kept the existing "));
        var console = Console.run(
                "queue", "describe", "invoces", "-b", cluster.node(1).clientAddress());
        assertTrue(console.err().contains("did you mean invoices?"), console.err());
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aNewBrokerIsAFindingUnlessItIsCordoned() {
        // Enough partitions to outweigh the internal topics, which grow onto a new broker.
        done("topic create wide -p 100 -r 2");
        assertFalse(done("explain cluster").contains("cluster rebalance"));
        cluster.start(3);
        awaitBothSay("explain cluster", "weirlog cluster rebalance --dry-run");
        assertTrue(done("explain broker 3").contains("and the average is"));
        done("broker cordon 3");
        assertFalse(done("explain cluster").contains("cluster rebalance"));
    }
}
