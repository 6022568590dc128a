package io.weirlog.simulation;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.function.Consumer;

/// A client's streaming call to a broker. Once it has ended, it drops the messages of both directions.
final class SimStream<Q, R> {
    private final ClientCall<Q, R> call;
    private boolean open = true;
    private Status outcome = Status.CANCELLED;

    SimStream(Channel channel, MethodDescriptor<Q, R> method, Q first, Consumer<R> responses) {
        call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        if (open) {
                            responses.accept(response);
                            call.request(1);
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        outcome = status;
                        open = false;
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(first);
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
    }

    Status outcome() {
        return outcome;
    }

    boolean isOpen() {
        return open;
    }

    void send(Q request) {
        if (open) {
            call.sendMessage(request);
        }
    }

    void cancel() {
        open = false;
        call.cancel("the client leaves", null);
    }
}
