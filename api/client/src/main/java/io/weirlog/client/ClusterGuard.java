package io.weirlog.client;

import com.google.protobuf.Empty;
import io.grpc.Attributes;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.CompositeCallCredentials;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.weirlog.client.ClusterIdentity.Cluster;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Problems;
import java.net.ConnectException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps the calls of one address away from another cluster. Thread-safe.
///
/// A learned address of another cluster fails like an unreachable one, and other brokers forward its requests. Calls
/// name their cluster in a header, for which a broker of another cluster refuses them. By then it would have seen their
/// token, so each connection to a learned address is first probed with a health check, which needs no login.
final class ClusterGuard implements ClientInterceptor {
    static final Metadata.Key<String> IDENTITY =
            Metadata.Key.of("weirlog-cluster-identity", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> ID =
            Metadata.Key.of("weirlog-cluster-id", Metadata.ASCII_STRING_MARSHALLER);
    private static final long PROBE_SECONDS_MAX = 5;
    /// The probe sets no field of its request, and reads none of its response.
    static final MethodDescriptor<Empty, Empty> HEALTH_CHECK = MethodDescriptor.<Empty, Empty>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .build();

    private final ClusterIdentity cluster;
    private final Address address;
    private final boolean isBootstrap;
    private volatile @Nullable Probed probed;

    /// @param connection differs for each connection, because it contains the local port
    private record Probed(Attributes connection, Cluster cluster) {}

    /// As a [ConnectException], it shows the retries that the call has not reached this client's cluster.
    private static final class ForeignClusterException extends ConnectException {
        private static final long serialVersionUID = 1;

        ForeignClusterException() {
            super("it leads to another cluster");
        }
    }

    ClusterGuard(ClusterIdentity cluster, Address address, boolean isBootstrap) {
        this.cluster = cluster;
        this.address = address;
        this.isBootstrap = isBootstrap;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        // A watch follows no new cluster. But it may bring the first answer, without which no learned address is used.
        var teaches = isBootstrap
                && !cluster.isPaired()
                && (!Connection.isWatch(method) || cluster.known().isUnknown());
        return new SimpleForwardingClientCall<>(next.newCall(method, isBootstrap ? options : probing(options, next))) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                var guarded = listener;
                if (!teaches || cluster.isPinned()) {
                    var expected = cluster.known();
                    name(expected, headers);
                    guarded = new Checking<>(guarded, this, expected);
                }
                if (teaches) {
                    var describes = method.equals(ClusterServiceGrpc.getDescribeClusterMethod());
                    guarded = new Learning<>(guarded, describes ? cluster.beginLookup() : null);
                }
                super.start(guarded, headers);
            }
        };
    }

    private static void name(Cluster expected, Metadata headers) {
        if (!expected.identity().isEmpty()) {
            headers.put(IDENTITY, expected.identity());
        } else if (!expected.id().isEmpty()) {
            headers.put(ID, expected.id());
        }
    }

    private static boolean differs(Cluster expected, Metadata answer) {
        return !expected.identity().isEmpty() && !expected.identity().equals(answer.get(IDENTITY));
    }

    static boolean isMismatch(Status status, Metadata trailers) {
        return status.getCode() == Status.Code.FAILED_PRECONDITION
                && Problems.fromThrowable(status.asRuntimeException(trailers)).getReason()
                        == ErrorReason.ERROR_REASON_CLUSTER_MISMATCH;
    }

    /// Uses credentials because they are gRPC's hook for delaying a call on the connection that was chosen for it.
    private CallOptions probing(CallOptions options, Channel channel) {
        var login = options.getCredentials();
        var gate = new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier call) {
                var connection = request.getTransportAttrs();
                cluster.whenKnown(() -> {
                    var wanted = new Probed(connection, cluster.known());
                    if (wanted.equals(probed)) {
                        call.apply(new Metadata());
                    } else if (wanted.cluster().isUnknown()) {
                        call.fail(unproved(Status.UNAVAILABLE.withDescription("no given address has answered yet")));
                    } else {
                        new Probe(wanted, call).send(channel);
                    }
                });
            }
        };
        return options.withCallCredentials(login == null ? gate : new CompositeCallCredentials(login, gate));
    }

    static void checkHealth(Channel channel, Metadata headers, ClientCall.Listener<Empty> listener) {
        var check = channel.newCall(
                HEALTH_CHECK, CallOptions.DEFAULT.withDeadlineAfter(PROBE_SECONDS_MAX, TimeUnit.SECONDS));
        check.start(listener, headers);
        check.request(1);
        check.sendMessage(Empty.getDefaultInstance());
        check.halfClose();
    }

    private static Status foreign() {
        return Status.UNAVAILABLE.withDescription("wrong address").withCause(new ForeignClusterException());
    }

    private static Status unproved(Status cause) {
        return Status.UNAVAILABLE
                .withDescription("it did not name its cluster")
                .withCause(new ConnectException(cause.getDescription()).initCause(cause.asRuntimeException()));
    }

    private final class Probe extends ClientCall.Listener<Empty> {
        private final Probed wanted;
        private final CallCredentials.MetadataApplier call;
        private boolean differs;

        Probe(Probed wanted, CallCredentials.MetadataApplier call) {
            this.wanted = wanted;
            this.call = call;
        }

        void send(Channel channel) {
            var headers = new Metadata();
            name(wanted.cluster(), headers);
            checkHealth(channel, headers, this);
        }

        @Override
        public void onHeaders(Metadata headers) {
            differs = differs(wanted.cluster(), headers);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (differs || isMismatch(status, trailers) || status.getCode() == Status.Code.UNIMPLEMENTED) {
                call.fail(foreign());
            } else if (status.isOk()) {
                probed = wanted;
                call.apply(new Metadata());
            } else {
                call.fail(unproved(status));
            }
        }
    }

    private final class Learning<R> extends SimpleForwardingClientCallListener<R> {
        private final @Nullable CompletableFuture<Void> lookup;

        Learning(ClientCall.Listener<R> listener, @Nullable CompletableFuture<Void> lookup) {
            super(listener);
            this.lookup = lookup;
        }

        @Override
        public void onHeaders(Metadata headers) {
            cluster.learn(address, new Cluster("", Objects.requireNonNullElse(headers.get(IDENTITY), "")));
            super.onHeaders(headers);
        }

        @Override
        public void onMessage(R message) {
            if (message instanceof DescribeClusterResponse answer) {
                cluster.learn(address, Cluster.of(answer));
            }
            super.onMessage(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (lookup != null) {
                lookup.complete(null);
            }
            super.onClose(status, trailers);
        }
    }

    /// Checks the response too, because a proxy can pass the calls of one connection to different brokers.
    private final class Checking<R> extends SimpleForwardingClientCallListener<R> {
        private final ClientCall<?, R> call;
        private final Cluster expected;
        private boolean differs;

        Checking(ClientCall.Listener<R> listener, ClientCall<?, R> call, Cluster expected) {
            super(listener);
            this.call = call;
            this.expected = expected;
        }

        @Override
        public void onHeaders(Metadata headers) {
            differs = differs(expected.isUnknown() ? cluster.known() : expected, headers);
            if (differs) {
                call.cancel("another cluster", null);
            } else {
                cluster.matched(address);
                super.onHeaders(headers);
            }
        }

        @Override
        public void onMessage(R message) {
            if (!differs) {
                super.onMessage(message);
            } else if (message instanceof Framed<?> framed) {
                framed.close();
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (!differs && !isMismatch(status, trailers) && !(status.getCause() instanceof ForeignClusterException)) {
                super.onClose(status, trailers);
            } else if (isBootstrap && cluster.isPaired()) {
                super.onClose(foreign(), new Metadata());
            } else if (isBootstrap) {
                var mismatch = Problems.toStatus(Problems.problem(
                        Status.Code.FAILED_PRECONDITION,
                        ErrorReason.ERROR_REASON_CLUSTER_MISMATCH,
                        address + " leads to another cluster, and sameCluster is set: check the address"));
                super.onClose(mismatch.getStatus(), Objects.requireNonNull(mismatch.getTrailers()));
            } else {
                cluster.mismatched(address, expected);
                super.onClose(foreign(), new Metadata());
            }
        }
    }
}
