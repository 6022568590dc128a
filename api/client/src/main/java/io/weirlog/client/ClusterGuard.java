package io.weirlog.client;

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
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.weirlog.client.ClusterIdentity.Cluster;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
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
/// name their cluster in a header. Brokers before 0.4.0 ignore it, so a new connection is also probed before it is
/// used.
final class ClusterGuard implements ClientInterceptor {
    private static final Metadata.Key<String> IDENTITY =
            Metadata.Key.of("weirlog-cluster-identity", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> ID =
            Metadata.Key.of("weirlog-cluster-id", Metadata.ASCII_STRING_MARSHALLER);
    private static final long PROBE_SECONDS_MAX = 5;

    private final ClusterIdentity cluster;
    private final Address address;
    private final boolean isBootstrap;
    private volatile @Nullable Probed probed;

    /// @param connection differs for each connection, because it contains the local port
    private record Probed(Attributes connection, Cluster found) {}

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
        // A watch needs no probe, which would count in quotas: every broker that serves it checks the header.
        var isWatch = Connection.isWatch(method);
        var defines = isBootstrap && !cluster.isPinned() && !isWatch;
        // The probe needs the login, so the login cannot wait for the probe.
        var guarded = defines || isWatch || method.equals(AccessServiceGrpc.getLoginMethod())
                ? options
                : probing(options, next);
        return new SimpleForwardingClientCall<>(next.newCall(method, guarded)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                if (defines) {
                    var describes = method.equals(ClusterServiceGrpc.getDescribeClusterMethod());
                    super.start(new Learning<>(listener, describes ? cluster.beginLookup() : null), headers);
                    return;
                }
                var expected = cluster.known();
                if (!expected.identity().isEmpty()) {
                    headers.put(IDENTITY, expected.identity());
                } else if (!expected.id().isEmpty()) {
                    headers.put(ID, expected.id());
                }
                super.start(new Checking<>(listener, this, expected), headers);
            }
        };
    }

    /// Uses credentials because they are gRPC's hook for delaying a call on the connection that was chosen for it.
    private CallOptions probing(CallOptions options, Channel channel) {
        var login = options.getCredentials();
        var gate = new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier call) {
                var last = probed;
                var connection = request.getTransportAttrs();
                if (last != null
                        && last.connection().equals(connection)
                        && cluster.known().matches(last.found())) {
                    call.apply(new Metadata());
                    return;
                }
                var limited = CallOptions.DEFAULT
                        .withCallCredentials(login)
                        .withDeadlineAfter(PROBE_SECONDS_MAX, TimeUnit.SECONDS);
                ClientCalls.asyncUnaryCall(
                        channel.newCall(ClusterServiceGrpc.getDescribeClusterMethod(), limited),
                        DescribeClusterRequest.getDefaultInstance(),
                        new Probe(connection, call));
            }
        };
        return options.withCallCredentials(login == null ? gate : new CompositeCallCredentials(login, gate));
    }

    private static Status foreign() {
        return Status.UNAVAILABLE.withDescription("wrong address").withCause(new ForeignClusterException());
    }

    private final class Probe implements StreamObserver<DescribeClusterResponse> {
        private final Attributes connection;
        private final CallCredentials.MetadataApplier call;
        private Cluster found = new Cluster("", "");

        Probe(Attributes connection, CallCredentials.MetadataApplier call) {
            this.connection = connection;
            this.call = call;
        }

        @Override
        public void onNext(DescribeClusterResponse answer) {
            found = Cluster.of(answer);
        }

        @Override
        public void onCompleted() {
            if (isBootstrap) {
                cluster.learn(address, found);
            }
            cluster.whenKnown(() -> {
                if (cluster.known().matches(found)) {
                    probed = new Probed(connection, found);
                    call.apply(new Metadata());
                } else {
                    call.fail(foreign());
                }
            });
        }

        @Override
        public void onError(Throwable failure) {
            var status = Status.fromThrowable(failure);
            if (ClientLogin.isMissing(failure)) {
                call.fail(status);
            } else if (status.getCode() == Status.Code.UNIMPLEMENTED && !isBootstrap) {
                call.fail(foreign());
            } else if (status.getCode() == Status.Code.UNAUTHENTICATED) {
                // The broker refuses the call for the same reason, and only its own answer can carry the details.
                call.apply(new Metadata());
            } else {
                call.fail(Status.UNAVAILABLE
                        .withDescription("it did not name its cluster")
                        .withCause(new ConnectException(failure.getMessage()).initCause(failure)));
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
            differs = !expected.identity().isEmpty() && !expected.identity().equals(headers.get(IDENTITY));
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
            var refused = status.getCode() == Status.Code.FAILED_PRECONDITION
                    && Problems.fromThrowable(status.asRuntimeException(trailers))
                                    .getReason()
                            == ErrorReason.ERROR_REASON_CLUSTER_MISMATCH;
            if (!differs && !refused && !(status.getCause() instanceof ForeignClusterException)) {
                super.onClose(status, trailers);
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
