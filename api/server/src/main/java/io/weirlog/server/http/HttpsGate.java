package io.weirlog.server.http;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.weirlog.metadata.PortAdmission;
import io.weirlog.server.tls.CloseNotify;
import io.weirlog.server.tls.HttpTls;
import io.weirlog.tls.TlsFailure;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The TLS of the HTTP port: begins handshakes, and refuses requests whose connection is not secure enough.
///
/// Probes pass without TLS and without a certificate. They reveal nothing secret, and kubelets and load balancers
/// neither have certificates nor can change their scheme at the moment when a node restarts with `http.tls`. So
/// `tls.client.auth=required` is enforced for each request here, and not in the handshake.
final class HttpsGate {
    /// An evicted connection waits at most this long to flush TLS close_notify to a client that does not read.
    private static final long CLOSE_NOTIFY_MILLIS_MAX = 200;

    private final HttpTls tls;
    private final Function<HttpRefusal, HttpAnswer> errors;

    HttpsGate(HttpTls tls, Function<HttpRefusal, HttpAnswer> errors) {
        this.tls = tls;
        this.errors = errors;
    }

    /// Returns the first handler of a connection. [HttpConnections] limits the time and the number of handshakes.
    ChannelHandler newHandler() {
        return new ByteToMessageDecoder() {
            @Override
            protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
                if (bytes.getByte(bytes.readerIndex()) == PortAdmission.TLS_HANDSHAKE_RECORD) {
                    beginHandshake(context);
                }
                context.pipeline().remove(this); // The next handler gets the bytes.
            }
        };
    }

    private void beginHandshake(ChannelHandlerContext context) {
        var peer = HttpPeer.address(context.channel().remoteAddress()).getHostAddress();
        var handler = tls.context().newHandler(context.alloc());
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS_MAX);
        var _ = handler.handshakeFuture()
                .addListener(done -> TlsFailure.of(done.cause()).ifPresent(failure -> refused(peer, failure)));
        context.pipeline().addAfter(context.name(), null, handler);
        CloseNotify.answer(context.channel(), handler);
    }

    /// Returns the refusal for a connection that is secure enough only for probes, otherwise empty.
    Optional<HttpAnswer> refusal(HttpPeer peer) {
        if (!peer.usesTls()) {
            if (peer.client().address().filter(tls.admitsPlaintext()).isPresent()) {
                return Optional.empty();
            }
            return Optional.of(HttpAnswer.text(400, "this port speaks TLS: use https:// instead of http://"));
        }
        if (tls.demandsCertificate() && !peer.certified()) {
            refused(
                    peer.client().peerHost(),
                    new TlsFailure(TlsFailure.Kind.NO_CERTIFICATE, "the other side presented no certificate"));
            return Optional.of(errors.apply(new HttpRefusal(Problems.problem(
                    Status.Code.PERMISSION_DENIED,
                    ErrorReason.ERROR_REASON_NOT_ALLOWED,
                    "this port demands a client certificate (tls.client.auth), and none was shown"))));
        }
        return Optional.empty();
    }

    private void refused(String peer, TlsFailure failure) {
        tls.refusals().accept(peer, failure);
    }
}
