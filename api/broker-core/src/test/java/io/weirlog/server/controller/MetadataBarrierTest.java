package io.weirlog.server.controller;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.tls.NodeTls;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MetadataBarrierTest {
    private static final BrokerId SELF = new BrokerId(1);

    @Test
    @Tag("slow")
    void aQuestionWithoutAnAnswerHoldsUpNobodyForEver() throws Exception {
        var answers = new ArrayDeque<>(List.of(new CompletableFuture<Long>(), CompletableFuture.completedFuture(0L)));
        try (var connections = new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run)) {
            var newest = new MetadataBarrier(
                    new NodeIdentity("cluster", SELF),
                    new Controllers(
                            SELF,
                            Map.of(SELF, new Endpoint("localhost", 1)),
                            Optional.of(() -> new QuorumRole.Active(1))),
                    connections,
                    new IndexWaiters(Runnable::run),
                    Optional.of(answers::remove));
            var first = newest.reached();
            var second = newest.reached();
            var failure = assertThrows(ExecutionException.class, () -> first.get(20, TimeUnit.SECONDS));
            assertInstanceOf(TimeoutException.class, failure.getCause());
            second.get(20, TimeUnit.SECONDS);
        }
    }
}
