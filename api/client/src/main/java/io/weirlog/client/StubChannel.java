package io.weirlog.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Optional;

/// Gives each call of a generated stub to a broker that seems to work, and learns from the call's end.
final class StubChannel extends Channel {
    private final Connections connections;
    private final Optional<Address> preferred;

    StubChannel(Connections connections, Optional<Address> preferred) {
        this.connections = connections;
        this.preferred = preferred;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        var address = preferred.filter(connections::isWorthTrying).orElseGet(connections::any);
        var channel = connections.channel(address);
        return new SimpleForwardingClientCall<>(channel.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                if (status.isOk()) {
                                    connections.reached(address);
                                } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
                                    connections.silent(address);
                                } else {
                                    var failure = status.asRuntimeException(trailers);
                                    connections.failed(
                                            address,
                                            channel,
                                            WeirlogException.explain("cannot reach " + address, failure));
                                }
                                super.onClose(status, trailers);
                            }
                        },
                        headers);
            }
        };
    }

    @Override
    public String authority() {
        return preferred.orElseGet(connections::any).toString();
    }
}
