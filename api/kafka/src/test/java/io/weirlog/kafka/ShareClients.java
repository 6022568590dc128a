package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;

import io.weirlog.server.fixture.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Kafka's own clients for share groups.
final class ShareClients {
    private ShareClients() {}

    static ShareConsumer<String, String> consumer(
            TestNode node, String group, String topic, Map<String, Object> configs) {
        var all = new HashMap<String, Object>(Map.of(
                "group.id",
                group,
                "fetch.max.wait.ms",
                100,
                "bootstrap.servers",
                KafkaSide.of(node).address()));
        all.putAll(configs);
        var consumer = new KafkaShareConsumer<>(all, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    /// Returns the records of the first poll that has any.
    static List<ConsumerRecord<String, String>> poll(ShareConsumer<String, String> consumer) {
        var found = new ArrayList<ConsumerRecord<String, String>>();
        await(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(found::add);
            return !found.isEmpty();
        });
        return found;
    }

    /// @param configs each as `key=value`
    static KafkaFuture<Void> configure(Admin admin, String group, String... configs) {
        var changes = Stream.of(configs)
                .map(config -> config.split("=", 2))
                .map(parts -> new AlterConfigOp(new ConfigEntry(parts[0], parts[1]), AlterConfigOp.OpType.SET))
                .toList();
        return admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
                .all();
    }

    static void configure(TestNode node, String group, String... configs)
            throws ExecutionException, InterruptedException {
        try (var admin = Admins.of(node)) {
            configure(admin, group, configs).get();
        }
    }

    /// Returns the unfinished records of all partitions.
    static long lag(Admin admin, String group) throws ExecutionException, InterruptedException {
        return admin
                .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get()
                .values()
                .stream()
                .mapToLong(info -> info.lag().orElseThrow())
                .sum();
    }
}
