package io.weirlog.server.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.weirlog.metadata.PortAdmission;
import io.weirlog.server.config.TlsMode;
import io.weirlog.tls.TlsFailure;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;

/// Applies `tls.mode` to the connections of one port, whatever protocol it serves.
final class PortPolicy implements PortAdmission {
    private static final String USE_KAFKA_PORT =
            "that is served at kafka.port, which is off unless it is set (weirlog dev --kafka)";

    private final String port;
    private final TlsMode mode;
    private final PlaintextConnections plaintext;
    private final RefusedConnections refusals;

    /// @param port the port's name in the log and in metrics
    PortPolicy(String port, TlsMode mode, PlaintextConnections plaintext, RefusedConnections refusals) {
        this.port = port;
        this.mode = mode;
        this.plaintext = plaintext;
        this.refusals = refusals;
        if (mode.isTransitional()) {
            plaintext.register(port);
        }
    }

    String port() {
        return port;
    }

    @Override
    public Optional<Runnable> admitPlaintext(SocketAddress peer) {
        return switch (mode) {
            case OFF -> Optional.of(() -> {});
            case ALLOW, PREFER -> Optional.of(plaintext.enter(port, host(peer)));
            case ON -> {
                refused(
                        peer,
                        new TlsFailure(TlsFailure.Kind.PLAINTEXT, "it does not speak TLS, which this port demands"));
                yield Optional.empty();
            }
        };
    }

    /// Returns false if the connection must be closed. Otherwise it is counted until it ends.
    boolean admitPlaintext(Channel connection) {
        var leave = admitPlaintext(connection.remoteAddress());
        leave.ifPresent(action -> connection.closeFuture().addListener(_ -> action.run()));
        return leave.isPresent();
    }

    /// Returns false if the request must be refused. The HTTP port counts requests and not connections, because probes
    /// use plain text in every mode.
    boolean admitPlaintextRequest(SocketAddress peer) {
        var leave = admitPlaintext(peer);
        leave.ifPresent(Runnable::run);
        return leave.isPresent();
    }

    /// Reports the handshake if it fails, and answers the client's `close_notify`.
    void watch(Channel connection, SslHandler handler) {
        CloseNotify.answer(connection, handler);
        var peer = connection.remoteAddress();
        var _ = handler.handshakeFuture().addListener(done -> {
            if (!done.isSuccess()) {
                handshakeFailed(peer, done.cause());
            }
        });
    }

    @Override
    public void handshakeFailed(SocketAddress peer, Throwable cause) {
        TlsFailure.of(cause).ifPresent(failure -> refused(peer, failure));
    }

    void refused(SocketAddress peer, TlsFailure failure) {
        refusals.tell(port, host(peer), failure);
    }

    /// Logs the right port for a client whose first byte cannot begin gRPC. A request of Kafka's begins with its
    /// length.
    void checkSpeaksGrpc(SocketAddress peer, byte first) {
        if (first == 0) {
            refusals.wrongPort(port, host(peer), "it seems to speak Kafka's protocol: " + USE_KAFKA_PORT);
        } else if (first == 'G' || first == 'H') {
            refusals.wrongPort(port, host(peer), "it seems to speak HTTP/1: that is served at http.port");
        }
    }

    /// Logs a client whose TLS handshake named no protocol (ALPN), which is typical of Kafka's clients.
    void namedNoProtocol(SocketAddress peer) {
        refusals.wrongPort(
                port, host(peer), "it does not offer gRPC, and may speak Kafka's protocol: " + USE_KAFKA_PORT);
    }

    private static String host(SocketAddress peer) {
        return peer instanceof InetSocketAddress address ? address.getAddress().getHostAddress() : "a local peer";
    }
}
