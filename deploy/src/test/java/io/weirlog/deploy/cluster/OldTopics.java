package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Records;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// Topics that are older than a stored default, which would refuse their records. They take those records at every
/// step, and keep their replicas and their own configs.
final class OldTopics implements Holdover {
    private static final int STORED_LIMIT_BYTES = 50_000;

    /// @param demanded its `min.insync.replicas` after the raise
    private record Topic(String name, int replicas, Map<String, String> configs, int demanded) {}

    private static final List<Topic> TOPICS = List.of(
            new Topic("old-single", 1, Map.of(), 1),
            new Topic("old-pair", 2, Map.of(), 1),
            new Topic("old-triple", 3, Map.of(), 2),
            new Topic("old-lenient", 3, Map.of("min.insync.replicas", "1"), 1));

    private final FullCluster cluster;
    private final WeirlogClient operator;
    private int written;

    OldTopics(FullCluster cluster) {
        this.cluster = cluster;
        this.operator = cluster.operator();
        for (var topic : TOPICS) {
            operator.admin().createTopic(new NewTopic(topic.name(), 1, topic.replicas(), topic.configs()));
        }
        cluster.command("config set topic.defaults.max.message.bytes=" + STORED_LIMIT_BYTES);
        use();
    }

    @Override
    public void use() {
        var noise = new byte[2 * STORED_LIMIT_BYTES];
        new Random(written).nextBytes(noise);
        // A new client knows only the present limits.
        try (var client = cluster.program().build();
                var producer = client.producer()) {
            for (var topic : TOPICS) {
                producer.send(ProducerRecord.of(topic.name(), null, noise)).join();
            }
        }
        written++;
    }

    @Override
    public void finish() {
        for (var topic : TOPICS) {
            var name = topic.name();
            assertEquals(written, Records.committed(operator, name).size(), name);
            var partition = operator.admin().describeTopic(name).partitions().getFirst();
            assertEquals(topic.replicas(), partition.replicas().size(), name);
            await(
                    name + " demands " + topic.demanded() + " copies",
                    () -> operator.admin().describeTopic(name).configs().stream()
                            .anyMatch(config -> config.key().equals("min.insync.replicas")
                                    && config.value().equals(Integer.toString(topic.demanded()))));
        }
    }
}
