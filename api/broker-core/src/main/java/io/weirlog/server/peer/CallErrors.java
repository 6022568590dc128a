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
import io.grpc.StatusRuntimeException;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.util.Optional;

/// Remembers why the last call to an address did not reach its node, until a call succeeds. Thread-safe.
///
/// It also detects calls that reached the wrong node or cluster: nodes that start at the same time may get each other's
/// addresses. The connection is healthy, so nothing else would ever close it.
final class CallErrors implements ClientInterceptor {
    private final Endpoint address;
    private final Runnable misdirected;
    private volatile Optional<String> last = Optional.empty();

    /// @param misdirected runs for each call that reached the wrong node or cluster
    CallErrors(Endpoint address, Runnable misdirected) {
        this.address = address;
        this.misdirected = misdirected;
    }

    Optional<String> last() {
        return last;
    }

    void clear() {
        last = Optional.empty();
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> answers, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(answers) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                super.onClose(ended(status, trailers), trailers);
                            }
                        },
                        headers);
            }
        };
    }

    /// Returns the status for the caller. gRPC describes a failed connection only as "io exception".
    private Status ended(Status status, Metadata trailers) {
        if (status.isOk()) {
            clear();
        } else if (isFailedConnection(status)) {
            var error = BrokerLinks.describe(status.asRuntimeException());
            last = Optional.of(error);
            return status.withDescription(address + ": " + error);
        } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED && last.isEmpty()) {
            // A call that waits for a connection also ends so, and the connection's own error says more.
            last = Optional.of("no answer in time");
        } else if (status.getCode() == Status.Code.FAILED_PRECONDITION) {
            var problem = Problems.fromThrowable(status.asRuntimeException(trailers));
            if (problem.getReason() == ErrorReason.ERROR_REASON_NODE_MISMATCH
                    || problem.getReason() == ErrorReason.ERROR_REASON_CLUSTER_MISMATCH) {
                last = Optional.of(BrokerLinks.shown(problem.getMessage()));
                misdirected.run();
            }
        }
        return status;
    }

    /// A call that [PendingCalls] has ended has a status as its cause, and says nothing about the connection.
    private static boolean isFailedConnection(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE
                && status.getCause() != null
                && !(status.getCause() instanceof StatusRuntimeException);
    }
}
