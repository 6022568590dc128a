package io.weirlog.server.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.LinkServiceGrpc;
import io.weirlog.internal.v1.ProbeRequest;
import io.weirlog.internal.v1.ProbeResponse;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.tls.NodeTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ProbeStreamTest {
    private static final BrokerId CALLEE = new BrokerId(2);

    private final NodeConnections connections =
            new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run);
    private final Server server;
    private final Endpoint address;
    private final ProbeStream stream;
    private volatile CompletableFuture<Boolean> mayAnswer = CompletableFuture.completedFuture(true);

    ProbeStreamTest() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new ServiceBuilder(LinkServiceGrpc.getServiceDescriptor())
                        .add(LinkServiceGrpc.getProbesMethod(), ProbeStream.answering(this::answer))
                        .build())
                .build()
                .start();
        address = new Endpoint("127.0.0.1", server.getPort());
        stream = new ProbeStream(connections, address, Duration.ofSeconds(6));
    }

    @AfterEach
    void stop() throws InterruptedException {
        connections.close();
        server.shutdownNow().awaitTermination();
    }

    private ProbeResponse answer(ProbeRequest request) {
        new NodeIdentity("cluster", CALLEE).require(request.getCaller());
        mayAnswer.join();
        return ProbeResponse.newBuilder().setWaitMillis(7).build();
    }

    private CompletableFuture<ProbeResponse> probe(BrokerId to) {
        var caller = new NodeIdentity("cluster", new BrokerId(1)).callerTo(to);
        return ServiceBuilder.responseOf(answer ->
                stream.send(ProbeRequest.newBuilder().setCaller(caller).build(), answer));
    }

    @Test
    void servesManyProbesUntilTheConnectionIsReplaced() throws Exception {
        for (int i = 0; i < 3; i++) {
            assertEquals(7, probe(CALLEE).get().getWaitMillis());
            assertTrue(stream.isUsable(address));
        }
        assertFalse(stream.isUsable(new Endpoint("localhost", address.port())));
        connections.connectAnew(address);
        assertFalse(stream.isUsable(address));
    }

    @Test
    void aSlowAnswerArrivesAfterTheEnd() throws Exception {
        var _ = probe(CALLEE).get();
        mayAnswer = new CompletableFuture<>();
        var slow = probe(CALLEE);
        assertFalse(stream.isUsable(address));
        stream.end();
        mayAnswer.complete(true);
        assertEquals(7, slow.get().getWaitMillis());
    }

    @Test
    void theWrongNodeEndsTheStream() {
        assertThrows(ExecutionException.class, () -> probe(new BrokerId(3)).get());
        assertFalse(stream.isUsable(address));
        assertThrows(ExecutionException.class, () -> probe(CALLEE).get());
    }
}
