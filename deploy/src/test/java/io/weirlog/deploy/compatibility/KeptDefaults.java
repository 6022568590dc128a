package io.weirlog.deploy.compatibility;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.TopicConfig;
import io.weirlog.client.WeirlogClient;
import java.util.List;
import java.util.Map;

/// The safe defaults, with a topic from before they were switched on and one from afterwards.
final class KeptDefaults {
    static final Map<String, String> SETTINGS = Map.of("cluster.defaults", "safe");

    /// A restore leaves this setting out.
    static final Map<String, String> NAME = Map.of("cluster.name", "kept");

    private static final List<String> TOPICS = List.of(KeptData.ORDERS, "guarded");
    private static final String FOLLOWED = "max.message.bytes";

    private KeptDefaults() {}

    static void write(WeirlogClient client, int replicas) {
        client.settings().set(SETTINGS);
        client.settings().set(NAME);
        KeptData.create(client, TOPICS.getLast(), 1, replicas, Map.of());
    }

    /// The topics still have their copies, and follow a changed default.
    static void goOn(WeirlogClient client, int replicas) {
        client.settings().set(Map.of("topic.defaults." + FOLLOWED, "500000"));
        for (var topic : TOPICS) {
            assertEquals(replicas < 3 ? "1" : "2", config(client, topic, "min.insync.replicas"), topic);
            await(
                    topic + " follows the default",
                    () -> config(client, topic, FOLLOWED).equals("500000"));
        }
    }

    private static String config(WeirlogClient client, String topic, String key) {
        return client.admin().describeTopic(topic).configs().stream()
                .filter(config -> config.key().equals(key))
                .map(TopicConfig::value)
                .findFirst()
                .orElseThrow();
    }
}
