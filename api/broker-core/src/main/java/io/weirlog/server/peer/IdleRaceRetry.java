package io.weirlog.server.peer;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/// Creates a call again if its channel entered idle mode while the call was being created.
///
/// gRPC's `ManagedChannelImpl` reads twice whether the name is resolved. If `enterIdle` runs in between, the call
/// throws at its start, before it has sent anything or used its listener. Each retry takes another `enterIdle`.
final class IdleRaceRetry implements ClientInterceptor {
    private static final String MESSAGE = "Resolution is pending";

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        var context = Context.current();
        return new ForwardingClientCall<>() {
            private volatile ClientCall<Q, R> call = next.newCall(method, options);

            @Override
            protected ClientCall<Q, R> delegate() {
                return call;
            }

            @Override
            public void start(Listener<R> answers, Metadata headers) {
                try {
                    call.start(answers, headers);
                } catch (IllegalStateException e) {
                    if (!MESSAGE.equals(e.getMessage())) {
                        throw e;
                    }
                    context.run(() -> call = next.newCall(method, options));
                    start(answers, headers);
                }
            }
        };
    }
}
