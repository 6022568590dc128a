package io.weirlog.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.TestAuthority;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Broker 2 advertises an address at which it does not listen, and broker 3 a name that its certificate lacks.
@Tag("slow")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
class UnreachableLeaderTest {
    private static final List<String> VALUES = List.of("0", "1", "2");

    @Test
    void allPartitionsAreReadThroughTheBrokerInReach(@TempDir Path folder) throws Exception {
        var tls = TestAuthority.in(folder).node("EC", 256);
        var authority = folder.resolve("ca.crt");
        var own = tls.own().orElseThrow();
        try (var cluster = new TestCluster(folder, 3, 1)
                        .with(NodeKeys.INTERNAL_ADVERTISED_HOST, "127.0.0.1")
                        .with(2, NodeKeys.CLIENT_ADVERTISED_HOST, "127.0.0.2")
                        .with(3, NodeKeys.CLIENT_ADVERTISED_HOST, "localhost")
                        .with(SecurityKeys.TLS_MODE, "on")
                        .with(SecurityKeys.TLS_CERTIFICATE, own.certificate().toString())
                        .with(SecurityKeys.TLS_KEY, own.key().toString())
                        .with(SecurityKeys.TLS_CA, authority.toString())
                        .startAll();
                var client = WeirlogClient.builder()
                        .bootstrap(cluster.node(1).clientAddress())
                        .tls(TlsOptions.trusting(authority))
                        .build()) {
            client.admin().createTopic(new NewTopic("t", 3, 1, Map.of()));
            var leaders =
                    client.admin().describeTopic("t").partitions().stream().map(one -> one.leader());
            assertEquals(3, leaders.distinct().count());
            write(client);

            var read = Console.run(
                    "consume",
                    "t",
                    "--from",
                    "earliest",
                    "--timeout=0s",
                    "--print",
                    "value",
                    "--tls-ca",
                    authority.toString(),
                    "-b",
                    cluster.node(1).clientAddress());
            assertEquals(VALUES, read.lines().stream().sorted().toList(), read::err);
            assertEquals(0, read.code(), read::err);
            try (var log = LogLines.collect("io.weirlog.client.PartitionRoutes", Level.INFO)) {
                assertEquals(VALUES, readFromTheEnd(client));
                log.only("the leader at 127.0.0.2:" + cluster.node(2).clientPort() + " ");
                log.only("the leader at localhost:" + cluster.node(3).clientPort() + " ");
            }
        }
    }

    /// Only a leader can look up the latest offset.
    private static List<String> readFromTheEnd(WeirlogClient client) {
        var options = ConsumerOptions.builder().topic("t").start(StartAt.latest());
        var values = new ArrayList<String>();
        try (var consumer = client.consumer(options.build())) {
            while (!consumer.caughtUp()) {
                assertEquals(List.of(), consumer.poll(Duration.ofMillis(50)));
            }
            write(client);
            while (values.size() < VALUES.size()) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> values.add(record.valueText().orElseThrow()));
            }
        }
        return values.stream().sorted().toList();
    }

    private static void write(WeirlogClient client) {
        try (var producer = client.producer()) {
            for (var value : VALUES) {
                producer.send(ProducerRecord.of("t", value).toPartition(Integer.parseInt(value)))
                        .join();
            }
        }
    }
}
