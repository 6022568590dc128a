package io.weirlog.kafka;

import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.security.Authorizer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// Setups of nodes that serve Kafka's clients at a [KafkaSide]. Their groups form without the initial delay.
public final class KafkaSetup {
    private KafkaSetup() {}

    public static NodeSetup in(Path folder) {
        return serving(NodeSetup.in(folder), Optional.empty());
    }

    /// Kafka's clients have to log in, and have the rights that the guard gives. Other ports are open, so that a test
    /// can create users there.
    static NodeSetup guarded(Path folder, Authorizer guard) {
        return serving(NodeSetup.in(folder), Optional.of(guard));
    }

    /// With `auth.mode=on` at all ports. The node's own client is a super user.
    static NodeSetup enforcing(Path folder) throws IOException {
        return serving(NodeSetup.secured(folder, "on"), Optional.empty());
    }

    /// The first node is the only controller.
    public static TestCluster cluster(Path folder, int size) {
        return new TestCluster(folder, size, 1, KafkaSetup::in);
    }

    static Shared<TestNode> sharedNode() {
        return Shared.node("kafka", folder -> in(folder).start());
    }

    private static NodeSetup serving(NodeSetup setup, Optional<Authorizer> guard) {
        return setup.with(NodeKeys.KAFKA_PORT, "0")
                .with(NodeKeys.GROUP_INITIAL_REBALANCE_DELAY_MS, "0")
                .serving(() -> new KafkaSide(guard));
    }
}
