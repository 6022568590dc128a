package io.weirlog.metadata.ratis;

import io.weirlog.metadata.QuorumTls;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/// Restricts the Raft port to the protocol between voters. Ratis also serves its client and admin protocols there,
/// which would let anyone who reaches the port write to the log unchecked. Weirlog calls those only in process.
final class PeersOnly implements GrpcServices.Customizer, ServerInterceptor {
    private static final Set<String> ALLOWED = Set.of("ratis.grpc.RaftServerProtocolService");

    /// The idle time before a keepalive ping, which detects peers that vanished without closing the connection.
    private static final int ASKED_AFTER_SECONDS = 10;

    private static final int ANSWER_SECONDS_MAX = 10;

    private final Optional<QuorumTls> tls;
    private final VoterRequests requests;

    /// @param requests intercepts all messages from other voters
    PeersOnly(Optional<QuorumTls> tls, VoterRequests requests) {
        this.tls = tls;
        this.requests = requests;
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        // A method reference would fail at run time: the parameter's type is not public.
        tls.ifPresent(secured -> builder.protocolNegotiator(new RaftPortNegotiator(secured)));
        return builder.keepAliveTime(ASKED_AFTER_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .intercept(requests)
                .intercept(this);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (ALLOWED.contains(call.getMethodDescriptor().getServiceName())) {
            return next.startCall(call, headers);
        }
        call.close(Status.PERMISSION_DENIED.withDescription("this port is for voters only"), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
