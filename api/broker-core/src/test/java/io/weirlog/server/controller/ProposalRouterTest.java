package io.weirlog.server.controller;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.tls.NodeTls;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProposalRouterTest {
    private static final BrokerId SELF = new BrokerId(1);

    /// Another controller may be the active one by now: the next attempt asks that one.
    @Test
    void anAttemptWithTheOwnMemberEndsLikeOneWithAnother() throws Exception {
        var controllers = new Controllers(
                SELF, Map.of(SELF, new Endpoint("localhost", 1)), Optional.of(() -> new QuorumRole.Active(1)));
        try (var connections = new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run)) {
            var router = new ProposalRouter(
                    new NodeIdentity("c", SELF), controllers, connections, Optional.of(_ -> new CompletableFuture<>()));
            assertInstanceOf(
                    Submission.Unknown.class, router.submit(new byte[] {1}).get(30, TimeUnit.SECONDS));
        }
    }
}
