package io.weirlog.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.Consumer;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.ResourceType;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The steps of "Switching it on" in `docs/guides/security.md`, while a producer and a consumer run.
@Timeout(180)
class RollingAuthChangeTest {
    private static final int PARTITIONS = 3;

    private int written;

    @Test
    @Tag("slow")
    void noRequestFailsFromOffToOn(@TempDir Path folder) {
        try (var nodes = new TestCluster(folder, 3, 3).withFixedClientPorts().startAll();
                var nobody = builder(nodes).build()) {
            var admin = nobody.admin();
            admin.createTopic(new NewTopic("orders", PARTITIONS, 3, Map.of()));
            admin.access().createUser("ann", "secret".toCharArray());
            var token = admin.access().createToken("bob", Duration.ofHours(1), "");
            var rules = List.of(
                    AccessRule.allow("ann", AccessOperation.WRITE, ResourceType.TOPIC, "orders"),
                    AccessRule.allow("bob", AccessOperation.READ, ResourceType.TOPIC, "orders"));
            admin.access().alterRules(List.of(), rules, true);
            var fromStart = ConsumerOptions.builder().topic("orders").start(StartAt.earliest());
            try (var ann = builder(nodes).login("ann", "secret".toCharArray()).build();
                    var bob = builder(nodes).token(token.text()).build();
                    var producer = ann.producer();
                    var consumer = bob.consumer(fromStart.build())) {
                exchange(producer, consumer);
                for (var mode : List.of("observe", "on")) {
                    IntStream.rangeClosed(1, 3).forEach(id -> {
                        var restart = CompletableFuture.runAsync(
                                () -> nodes.with(id, SecurityKeys.AUTH_MODE, mode)
                                        .restart(id),
                                task -> Thread.ofPlatform().start(task));
                        try {
                            while (!restart.isDone()) {
                                exchange(producer, consumer);
                            }
                        } finally {
                            restart.join();
                        }
                        exchange(producer, consumer);
                    });
                }
            }
            assertThrows(WeirlogException.class, () -> admin.describeTopic("orders"));
        }
    }

    private static WeirlogClient.Builder builder(TestCluster nodes) {
        return WeirlogClient.builder().bootstrap(nodes.clientAddresses());
    }

    /// Writes a record to each partition, and reads exactly these.
    private void exchange(Producer producer, Consumer consumer) {
        List<String> values = new ArrayList<>();
        List<CompletableFuture<?>> sends = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            values.add(partition + "-" + written++);
            sends.add(
                    producer.send(ProducerRecord.of("orders", values.getLast()).toPartition(partition)));
        }
        sends.forEach(CompletableFuture::join);
        List<String> read = new ArrayList<>();
        while (read.size() < values.size()) {
            consumer.poll(Duration.ofMillis(100))
                    .forEach(record -> read.add(record.valueText().orElseThrow()));
        }
        assertEquals(values, read.stream().sorted().toList());
    }
}
