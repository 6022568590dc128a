package io.weirlog.server.request;

import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.util.function.Supplier;

/// Names the broker and the cluster's identity in each response, and refuses the calls that name another cluster. It
/// runs before the login, because a client of another cluster would otherwise learn only that its credentials are
/// wrong. Clients rely on that for the health check too, by which they test an address before they send a token there.
///
/// @param brokerId tells a client behind a load balancer which of its calls a broker's fencing concerns
/// @param identity supplies empty text until the cluster has an identity
/// @param site tells a client which of its addresses lead to the primary, also before a login (ADR 179)
public record IdentityInterceptor(
        String clusterId, BrokerId brokerId, Supplier<String> identity, Supplier<SiteImage> site)
        implements ServerInterceptor {
    public static final Metadata.Key<String> HEADER =
            Metadata.Key.of("weirlog-cluster-identity", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> ID_HEADER =
            Metadata.Key.of("weirlog-cluster-id", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> BROKER_HEADER =
            Metadata.Key.of("weirlog-broker-id", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> SITE_HEADER =
            Metadata.Key.of("weirlog-site", Metadata.ASCII_STRING_MARSHALLER);

    /// Creates the interceptor of a cluster that is no site.
    public IdentityInterceptor(String clusterId, BrokerId brokerId, Supplier<String> identity) {
        this(clusterId, brokerId, identity, () -> SiteImage.NONE);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var wantedId = headers.get(ID_HEADER);
        if (wantedId != null && !wantedId.equals(clusterId)) {
            return refuse(call, "cluster.id");
        }
        var own = identity.get();
        var wanted = headers.get(HEADER);
        if (wanted != null && !wanted.equals(own)) {
            return refuse(call, "identity");
        }
        return next.startCall(
                new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendHeaders(Metadata answer) {
                        answer.put(BROKER_HEADER, Integer.toString(brokerId.value()));
                        if (!own.isEmpty()) {
                            answer.put(HEADER, own);
                        }
                        var now = site.get();
                        if (now.role() != SiteImage.Role.PRIMARY || !now.pair().isEmpty()) {
                            answer.put(SITE_HEADER, now.role() + "/" + now.term() + "/" + now.pair());
                        }
                        super.sendHeaders(answer);
                    }
                },
                headers);
    }

    /// The refusal does not name this cluster, because the caller has not logged in.
    private static <Q, R> ServerCall.Listener<Q> refuse(ServerCall<Q, R> call, String difference) {
        return ServiceBuilder.refuse(
                call,
                Problems.problem(
                        Status.Code.FAILED_PRECONDITION,
                        ErrorReason.ERROR_REASON_CLUSTER_MISMATCH,
                        "this cluster has another " + difference + ": check the address"));
    }
}
