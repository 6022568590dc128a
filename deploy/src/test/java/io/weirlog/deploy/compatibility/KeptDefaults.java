package io.weirlog.deploy.compatibility;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.TopicConfig;
import io.weirlog.client.WeirlogClient;
import java.util.List;
import java.util.Map;

/// Both sets of defaults that 0.5.0 and 0.6.0 had, with a topic from before the choice and one from afterwards. The
/// single node of 0.6.0 has chosen `compatible`, and the other clusters `safe`.
final class KeptDefaults {
    private static final String FOLLOWED = "max.message.bytes";

    /// With `compatible`, the topics that existed then have not adopted this default.
    static final Map<String, String> STORED_DEFAULT = Map.of("topic.defaults." + FOLLOWED, "900000");

    /// A restore leaves this setting out.
    static final Map<String, String> NAME = Map.of("cluster.name", "kept");

    private static final List<String> TOPICS = List.of(KeptData.ORDERS, "guarded");

    private KeptDefaults() {}

    static void write(WeirlogClient client, int replicas) {
        client.settings().set(Map.of("cluster.defaults", replicas == 1 ? "compatible" : "safe"));
        client.settings().set(STORED_DEFAULT);
        client.settings().set(NAME);
        KeptData.create(client, TOPICS.getLast(), 1, replicas, Map.of());
    }

    /// Returns the limit of an old topic, which the raise of the level must not change.
    static String limit(WeirlogClient client) {
        return config(client, KeptData.ORDERS, FOLLOWED);
    }

    /// After the raise, the topics demand their copies and follow a changed default.
    static void goOn(WeirlogClient client, int replicas) {
        client.settings().set(Map.of("topic.defaults." + FOLLOWED, "500000"));
        for (var topic : TOPICS) {
            assertEquals(replicas < 3 ? "1" : "2", config(client, topic, "min.insync.replicas"), topic);
            await(
                    topic + " follows the default",
                    () -> config(client, topic, FOLLOWED).equals("500000"));
        }
    }

    static String config(WeirlogClient client, String topic, String key) {
        return client.admin().describeTopic(topic).configs().stream()
                .filter(config -> config.key().equals(key))
                .map(TopicConfig::value)
                .findFirst()
                .orElseThrow();
    }
}
