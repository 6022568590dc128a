package io.weirlog.server.peer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureServerCredentials;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.network.InboundRequestLimiter;
import io.weirlog.server.tls.RawStreams;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InternalListenerTest {
    private static final int WAIT_MILLIS_MAX = 60_000;

    /// Its kernel goes on taking bytes, so that only an answer of its own shows that it lives.
    @Test
    @Tag("long")
    void aNodeThatAnswersNothingIsLetGo(@TempDir Path folder) throws Exception {
        var loopback = InetAddress.getLoopbackAddress();
        try (var listener = new InternalListener(
                        new InetSocketAddress(loopback, 0),
                        InsecureServerCredentials.create(),
                        new InboundRequestLimiter(NodeConfig.embedded(folder).limits()),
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
