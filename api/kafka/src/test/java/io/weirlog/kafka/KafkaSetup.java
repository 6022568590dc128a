package io.weirlog.kafka;

import io.weirlog.client.TlsOptions;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.security.Authorizer;
import io.weirlog.server.tls.DevelopmentCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

    /// With TLS at all ports, where each client needs a certificate. The node's own client shows that of the node.
    static NodeSetup mutualTls(Path folder, DevelopmentCa authority, String commonName, DevelopmentCa.Validity valid)
            throws IOException {
        var trusted = Files.writeString(folder.resolve("ca.crt"), authority.certificatePem());
        var own = authority.node(commonName, List.of("127.0.0.1"), valid);
        var certificate = Files.writeString(folder.resolve("node.crt"), own.certificatePem());
        var key = Files.writeString(folder.resolve("node.key"), own.keyPem());
        return in(folder.resolve("data"))
                .with(SecurityKeys.TLS_MODE, "on")
                .with(SecurityKeys.TLS_CERTIFICATE, certificate.toString())
                .with(SecurityKeys.TLS_KEY, key.toString())
                .with(SecurityKeys.TLS_CLIENT_AUTH, "required")
                .with(SecurityKeys.TLS_CA, trusted.toString())
                .withClient(builder -> builder.tls(TlsOptions.trusting(trusted).withCertificate(certificate, key)));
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
