package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.Consumer;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The Java client in rack b, against real nodes: broker 1 in rack a leads, 2 in rack b follows.
@Timeout(120)
class RackConsumerTest {
    @TempDir
    private Path folder;

    @AutoClose
    private TestCluster cluster;

    @BeforeEach
    void start() {
        cluster = new TestCluster(folder, 2, 1)
                .with(NodeKeys.HTTP_PORT, "0")
                .with(1, ControllerKeys.BROKER_RACK, "a")
                .with(2, ControllerKeys.BROKER_RACK, "b")
                .startAll();
    }

    @Test
    void readsFromItsRackAndFromTheLeaderWhenThatGoes() throws Exception {
        var leader = cluster.node(1).clientAddress();
        var ref = new PartitionRef("t", 0);
        try (var client = WeirlogClient.connect(leader);
                var producer = client.producer()) {
            client.admin().createTopic(new NewTopic("t", 1, 2, Map.of()));
            assertEquals(
                    Map.of(), client.reassignments().start(Map.of(ref, List.of(new BrokerId(1), new BrokerId(2)))));
            awaitLeader(client);
            try (var consumer = client.consumer(
                    ConsumerOptions.builder().topic("t").rack("b").build())) {
                var read = new ArrayList<String>();
                var sent = new ArrayList<String>();
                Runnable exchange = () -> {
                    sent.add("value " + sent.size());
                    producer.send(ProducerRecord.of("t", sent.getLast())).join();
                    poll(consumer, read, sent.size());
                };
                await("it reads from its rack", () -> {
                    exchange.run();
                    return cluster.node(2)
                                    .samples("weirlog_replication_follower_read_bytes_total", "")
                                    .sum()
                            > 0;
                });
                cluster.stop(2);
                for (int i = 0; i < 20; i++) {
                    exchange.run();
                }
                assertEquals(sent, read);
            }
        }
    }

    private static void poll(Consumer consumer, List<String> read, int until) {
        await(() -> "read " + read.size() + " of " + until, () -> {
            consumer.poll(Duration.ofMillis(200))
                    .forEach(record -> read.add(record.valueText().orElse("")));
            return read.size() >= until;
        });
    }

    private static void awaitLeader(WeirlogClient client) {
        await("both replicas are in sync", () -> {
            var partition = client.admin().describeTopic("t").partitions().getFirst();
            return partition.inSyncReplicas().size() == 2
                    && client.reassignments().ongoing().isEmpty();
        });
        client.admin().electLeaders(io.weirlog.client.LeaderElection.PREFERRED, List.of(new PartitionRef("t", 0)));
    }
}
