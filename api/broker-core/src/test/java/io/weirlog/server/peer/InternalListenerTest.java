package io.weirlog.server.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.weirlog.fixture.Callbacks;
import io.weirlog.internal.v1.ControllerServiceGrpc;
import io.weirlog.internal.v1.HeartbeatRequest;
import io.weirlog.internal.v1.HeartbeatResponse;
import io.weirlog.server.network.InboundRequestLimiter;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.tls.RawStreams;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class InternalListenerTest {
    private static final int WAIT_MILLIS_MAX = 60_000;

    @Test
    void heartbeatsDoNotNeedTheSharedExecutor() throws Exception {
        var controller = new ControllerServiceGrpc.ControllerServiceImplBase() {
            @Override
            public StreamObserver<HeartbeatRequest> heartbeat(StreamObserver<HeartbeatResponse> answers) {
                return new Callbacks<>(
                        _ -> answers.onNext(HeartbeatResponse.getDefaultInstance()), _ -> {}, answers::onCompleted);
            }
        };
        try (var listener = new InternalListener(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                InsecureServerCredentials.create(),
                new InboundRequestLimiter(new RequestMemory(64 << 20, 64 << 20), Optional.empty()),
                new RawStreams((byte) 0, (connection, read) -> {}),
                List.of(controller),
                neverRun -> {},
                1 << 20,
                1)) {
            var channel = ManagedChannelBuilder.forAddress("127.0.0.1", listener.port())
                    .usePlaintext()
                    .build();
            try {
                var options = CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS);
                assertEquals(
                        HeartbeatResponse.getDefaultInstance(),
                        ClientCalls.blockingUnaryCall(
                                channel,
                                ControllerServiceGrpc.getHeartbeatMethod(),
                                options,
                                HeartbeatRequest.getDefaultInstance()));
            } finally {
                channel.shutdownNow();
            }
        }
    }

    /// Its kernel goes on taking bytes, so that only an answer of its own shows that it lives.
    @Test
    @Tag("slow")
    void aNodeThatAnswersNothingIsLetGo() throws Exception {
        var loopback = InetAddress.getLoopbackAddress();
        try (var listener = new InternalListener(
                        new InetSocketAddress(loopback, 0),
                        InsecureServerCredentials.create(),
                        new InboundRequestLimiter(new RequestMemory(64 << 20, 64 << 20), Optional.empty()),
                        new RawStreams((byte) 0, (connection, read) -> {}),
                        List.of(),
                        Runnable::run,
                        1 << 20,
                        1);
                var paused = new Socket(loopback, listener.port())) {
            paused.setSoTimeout(WAIT_MILLIS_MAX);
            paused.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            // Empty settings.
            paused.getOutputStream().write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
            assertTrue(paused.getInputStream().transferTo(OutputStream.nullOutputStream()) > 0);
        }
    }
}
