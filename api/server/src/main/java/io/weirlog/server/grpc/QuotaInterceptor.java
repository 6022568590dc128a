package io.weirlog.server.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessSocketAddress;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.request.Throttle;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Payload;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/// Enforces quotas on gRPC calls. A call of a client over its quota starts later. Until then it is not read, so the
/// network holds back the client's data. A trailer of each answer says how long the next request will wait.
///
/// Streams start at once and throttle themselves ([StreamQuota]), because clients take a silent stream for broken.
public final class QuotaInterceptor implements ServerInterceptor {
    /// Milliseconds.
    static final Metadata.Key<String> TOLD = Metadata.Key.of("weirlog-throttle-ms", Metadata.ASCII_STRING_MARSHALLER);

    /// A client that would have to wait longer hears when to come back, rather than to keep the call open.
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    private final Throttle throttle;
    private final Set<String> chargedElsewhere;
    private final Waiting waiting;

    /// @param streams tells calls that wait to look again, and that the node stops
    /// @param executor begins the calls that had to wait
    record Waiting(OpenStreams streams, Executor executor) {}

    /// @param chargedElsewhere names of listeners that have charged a request before they make calls for it
    /// @param streams of the node
    /// @param executor begins the calls that had to wait
    public QuotaInterceptor(Throttle throttle, Set<String> chargedElsewhere, OpenStreams streams, Executor executor) {
        this.throttle = throttle;
        this.chargedElsewhere = Set.copyOf(chargedElsewhere);
        this.waiting = new Waiting(streams, executor);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var origin = RequestOrigin.current();
        var method = call.getMethodDescriptor();
        var quotas = RpcTable.row(method).map(Rpc::quotas).orElse(List.of());
        if (quotas.isEmpty()) {
            return next.startCall(call, headers);
        }
        origin.chargedBy(throttle);
        var use = new QuotaUse(origin, quotas);
        if (!method.getType().clientSendsOneMessage()
                || chargedElsewhere.contains(origin.client().listener())
                || !use.isLimited()) {
            return next.startCall(call, headers);
        }
        var owed = use.owed();
        // A port of this node makes calls for its clients. It has places for few, and they are for everybody.
        if (owed.compareTo(isLocal(call) ? Duration.ZERO : WAIT_MAX) > 0) {
            return ServiceBuilder.refuse(call, use.refusal());
        }
        var _ = origin.charge(QuotaKey.REQUESTS_PER_SECOND, 1);
        ServerCallHandler<Q, R> charged = (begun, sent) -> begin(begun, sent, next, use);
        return owed.isZero()
                ? charged.startCall(call, headers)
                : new ThrottledCall<>(call, headers, charged, use, owed, waiting).begun();
    }

    private static boolean isLocal(ServerCall<?, ?> call) {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress;
    }

    private static <Q, R> ServerCall.Listener<Q> begin(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next, QuotaUse use) {
        var answering = new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(R message) {
                charge(use, QuotaKey.BYTES_READ_PER_SECOND, message);
                super.sendMessage(message);
            }

            @Override
            public void close(Status status, Metadata trailers) {
                var owed = use.owed();
                if (!owed.isZero()) {
                    trailers.put(TOLD, Long.toString(Math.max(1, owed.toMillis())));
                }
                super.close(status, trailers);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(answering, headers)) {
            @Override
            public void onMessage(Q message) {
                charge(use, QuotaKey.BYTES_WRITTEN_PER_SECOND, message);
                super.onMessage(message);
            }
        };
    }

    private static void charge(QuotaUse use, QuotaKey key, Object message) {
        if (use.keys().contains(key)) {
            var _ = use.origin().charge(key, sizeBytes(message));
        }
    }

    private static long sizeBytes(Object message) {
        return switch (message) {
            case Framed<?> framed ->
                sizeBytes(framed.message())
                        + framed.payloads().stream().mapToLong(Payload::length).sum();
            case MessageLite plain -> plain.getSerializedSize();
            default -> throw new IllegalArgumentException("no message of the contract: " + message.getClass());
        };
    }
}
