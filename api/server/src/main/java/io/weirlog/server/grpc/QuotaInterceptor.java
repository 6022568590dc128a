package io.weirlog.server.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessSocketAddress;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.request.Throttle;
import io.weirlog.wire.Framed;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// Enforces quotas on gRPC calls. A unary call waits until its quota allows it ([ThrottledCall]), and a trailer of its
/// response says how long the next request will wait.
///
/// Streams start at once and are throttled for each message, because clients consider a silent stream broken. A fetch
/// throttles its own response.
public final class QuotaInterceptor implements ServerInterceptor {
    /// The trailer with the expected wait of the next request, in milliseconds.
    static final Metadata.Key<String> TOLD = Metadata.Key.of("weirlog-throttle-ms", Metadata.ASCII_STRING_MARSHALLER);

    private final Throttle throttle;
    private final Set<String> chargedElsewhere;
    private final OpenStreams streams;

    /// @param chargedElsewhere names of listeners that have charged a request before they make calls for it
    /// @param streams the node's open streams
    public QuotaInterceptor(Throttle throttle, Set<String> chargedElsewhere, OpenStreams streams) {
        this.throttle = throttle;
        this.chargedElsewhere = Set.copyOf(chargedElsewhere);
        this.streams = streams;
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
        // In-process calls come from another port of this node. Its few call slots are shared, so they must not wait.
        if (isLocal(call)) {
            origin.neverWaits();
        }
        if (!method.getType().clientSendsOneMessage()
                || chargedElsewhere.contains(origin.client().listener())
                || !throttle.isOn()
                || quotas.stream().noneMatch(origin::isLimited)) {
            return next.startCall(call, headers);
        }
        // Refuse a call that would wait too long before reading its request or producing its response.
        for (var key : quotas) {
            var wait = throttle.expectedWait(origin.client(), key);
            if (wait.compareTo(origin.mayWait() ? QuotaWait.WAIT_MAX : Duration.ZERO) > 0) {
                return ServiceBuilder.refuse(call, ServerProblems.quotaExceeded(key, wait));
            }
        }
        boolean writes = quotas.contains(QuotaKey.BYTES_WRITTEN_PER_SECOND);
        return new ThrottledCall<>(reporting(call, origin, quotas), request -> writes ? sizeBytes(request) : 0, streams)
                .start(headers, next);
    }

    private static boolean isLocal(ServerCall<?, ?> call) {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress;
    }

    private <Q, R> ServerCall<Q, R> reporting(ServerCall<Q, R> call, RequestOrigin origin, List<QuotaKey> quotas) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                var wait = quotas.stream()
                        .map(key -> throttle.expectedWait(origin.client(), key))
                        .max(Duration::compareTo)
                        .orElseThrow();
                if (!wait.isZero()) {
                    trailers.put(TOLD, Long.toString(Math.max(1, wait.toMillis())));
                }
                super.close(status, trailers);
            }
        };
    }

    /// Returns a message's size with its payloads. This costs no extra pass over plain records: protobuf caches sizes,
    /// which the memory limit and the response encoding need anyway.
    static long sizeBytes(Object message) {
        return switch (message) {
            case Framed<?> framed -> {
                long bytes = framed.message().getSerializedSize();
                for (var payload : framed.payloads()) {
                    bytes += payload.length();
                }
                yield bytes;
            }
            case MessageLite plain -> plain.getSerializedSize();
            default -> throw new IllegalArgumentException("no message of the contract: " + message.getClass());
        };
    }
}
