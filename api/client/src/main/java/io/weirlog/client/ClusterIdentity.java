package io.weirlog.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Problems;
import java.net.ConnectException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps calls away from another cluster whose brokers advertise the same names. Thread-safe.
///
/// The bootstrap addresses define the cluster, so a client follows a new cluster that replaces the old one there. A
/// learned address with another identity fails like an unreachable one, and other brokers forward its requests.
final class ClusterIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterIdentity.class);
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("weirlog-cluster-identity", Metadata.ASCII_STRING_MARSHALLER);

    private final AvoidedAddresses foreign = new AvoidedAddresses();

    /// Null until a bootstrap address has answered, and below feature level 4.
    private volatile @Nullable String identity;

    /// Returns whether the address has recently led to another cluster.
    boolean isForeign(Address address) {
        return !foreign.isWorthTrying(address, System.nanoTime());
    }

    ClientInterceptor interceptor(Address address, boolean isBootstrap) {
        return new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<R> listener, Metadata headers) {
                        var expected = identity;
                        if (isBootstrap) {
                            super.start(new Learning<>(listener), headers);
                        } else if (expected == null) {
                            super.start(listener, headers);
                        } else {
                            headers.put(HEADER, expected);
                            super.start(new Checking<>(listener, this, address, expected), headers);
                        }
                    }
                };
            }
        };
    }

    private final class Learning<R> extends SimpleForwardingClientCallListener<R> {
        Learning(ClientCall.Listener<R> listener) {
            super(listener);
        }

        @Override
        public void onHeaders(Metadata headers) {
            var found = headers.get(HEADER);
            if (!Objects.equals(found, identity)) {
                identity = found;
                // The brokers of a cluster that has replaced the old one looked foreign until now.
                foreign.clear();
            }
            super.onHeaders(headers);
        }
    }

    /// Checks the response too, because brokers before 0.4.0 ignore the request's header.
    private final class Checking<R> extends SimpleForwardingClientCallListener<R> {
        private final ClientCall<?, R> call;
        private final Address address;
        private final String expected;
        private boolean differs;

        Checking(ClientCall.Listener<R> listener, ClientCall<?, R> call, Address address, String expected) {
            super(listener);
            this.call = call;
            this.address = address;
            this.expected = expected;
        }

        @Override
        public void onHeaders(Metadata headers) {
            differs = !expected.equals(headers.get(HEADER));
            if (differs) {
                call.cancel("another cluster", null);
            } else {
                foreign.reached(address);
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
            boolean refused = status.getCode() == Status.Code.FAILED_PRECONDITION
                    && Problems.fromThrowable(status.asRuntimeException(trailers))
                                    .getReason()
                            == ErrorReason.ERROR_REASON_CLUSTER_MISMATCH;
            if (!differs && !refused) {
                super.onClose(status, trailers);
                return;
            }
            if (expected.equals(identity) && !isForeign(address)) {
                foreign.failed(address, System.nanoTime());
                LOG.warn(
                        "the advertised address {} leads to another cluster: if that lasts, set bootstrapOnly",
                        address);
            }
            // The cause tells the retries that the call has not reached this client's cluster.
            var cause = new ConnectException("it leads to another cluster");
            super.onClose(Status.UNAVAILABLE.withDescription("wrong address").withCause(cause), new Metadata());
        }
    }
}
