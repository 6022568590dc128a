package io.weirlog.server.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.weirlog.server.metrics.UserMeters;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ProduceResponse;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Counts the messages and refusals of calls for their users. It sees a call before its login, so that it sees denials
/// too, and looks the user up for each message.
public final class UserMetricsInterceptor implements ServerInterceptor {
    private final UserMeters meters;
    private final Set<String> countedElsewhere;

    /// @param countedElsewhere names of the listeners that count their requests themselves
    public UserMetricsInterceptor(UserMeters meters, Set<String> countedElsewhere) {
        this.meters = meters;
        this.countedElsewhere = Set.copyOf(countedElsewhere);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var origin = RequestOrigin.current();
        if (countedElsewhere.contains(origin.client().listener())
                || RpcTable.isBackground(call.getMethodDescriptor())) {
            return next.startCall(call, headers);
        }
        var answering = new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(R message) {
                var account = meters.of(origin.client());
                account.sent(QuotaInterceptor.sizeBytes(message));
                for (var result : results(message)) {
                    if (isRefusal(result.getFailure().getProblem().getCode())) {
                        account.refused();
                    }
                }
                super.sendMessage(message);
            }

            @Override
            public void close(Status status, Metadata trailers) {
                if (isRefusal(status.getCode().value())) {
                    meters.of(origin.client()).refused();
                }
                super.close(status, trailers);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(answering, headers)) {
            @Override
            public void onMessage(@Nullable Q message) {
                // A request that could not be parsed arrives as null.
                meters.of(origin.client()).received(message == null ? 0 : QuotaInterceptor.sizeBytes(message));
                super.onMessage(message);
            }
        };
    }

    private static List<AppendResult> results(Object answer) {
        if (!(answer instanceof ProduceResponse response)) {
            return List.of();
        }
        return response.hasResult()
                ? List.of(response.getResult())
                : response.getResults().getResultsList();
    }

    private static boolean isRefusal(int code) {
        return code == Status.Code.RESOURCE_EXHAUSTED.value() || code == Status.Code.PERMISSION_DENIED.value();
    }
}
