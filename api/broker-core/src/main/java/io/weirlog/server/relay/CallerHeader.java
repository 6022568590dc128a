package io.weirlog.server.relay;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.MetadataUtils;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.Caller;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.SiteStates;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.Problem;
import java.util.Optional;

/// Identifies the calling broker in a header, because requests of the public services have no field for it. A call is
/// rejected if the header is missing or addresses another node.
public final class CallerHeader {
    private static final Metadata.Key<Caller> KEY =
            Metadata.Key.of("weirlog-caller-bin", ProtoUtils.metadataMarshaller(Caller.getDefaultInstance()));

    private CallerHeader() {}

    static Channel attached(Channel channel, NodeIdentity identity, BrokerId callee, boolean rehearses) {
        var headers = new Metadata();
        headers.put(KEY, identity.callerTo(callee));
        if (rehearses) {
            headers.put(SiteStates.REHEARSAL_HEADER, "true");
        }
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers), RequestOrigin.passingOn());
    }

    /// Returns an interceptor that rejects calls unless their header names this cluster and addresses this node.
    public static ServerInterceptor gate(NodeIdentity identity) {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                var problem = problem(identity, headers);
                if (problem.isEmpty()) {
                    return next.startCall(call, headers);
                }
                return ServiceBuilder.refuse(call, problem.get());
            }
        };
    }

    private static Optional<Problem> problem(NodeIdentity identity, Metadata headers) {
        var caller = headers.get(KEY);
        return caller == null
                ? Optional.of(ServerProblems.invalidRequest(
                        "this port is for the cluster's own nodes: clients use the other one (client.port)"))
                : identity.check(caller);
    }
}
