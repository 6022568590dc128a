package io.weirlog.server.peer;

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
import io.weirlog.wire.Problems;

/// Detects calls that reached the wrong node or cluster: nodes that start at the same time may get each other's
/// addresses. The connection is healthy, so nothing else would ever close it.
///
/// @param refused runs for each such call
record MisdirectedCalls(Runnable refused) implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> answers, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(answers) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                if (isMisdirected(status, trailers)) {
                                    refused.run();
                                }
                                super.onClose(status, trailers);
                            }
                        },
                        headers);
            }
        };
    }

    private static boolean isMisdirected(Status status, Metadata trailers) {
        if (status.getCode() != Status.Code.FAILED_PRECONDITION) {
            return false;
        }
        var reason = Problems.fromThrowable(status.asRuntimeException(trailers)).getReason();
        return reason == ErrorReason.ERROR_REASON_NODE_MISMATCH || reason == ErrorReason.ERROR_REASON_CLUSTER_MISMATCH;
    }
}
