package io.weirlog.cli.conformance;

import com.google.protobuf.Empty;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.weirlog.common.BrokerId;
import io.weirlog.server.request.IdentityInterceptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Refuses every call as a broker of another cluster does, and notes whether a call has carried a token.
final class StrangeBroker implements AutoCloseable {
    private static final String NAME = "stranger";

    private final IdentityInterceptor identity = new IdentityInterceptor(NAME, new BrokerId(1), () -> NAME);
    private final Server server;
    private volatile Optional<String> callWithToken = Optional.empty();
    private volatile boolean wasCalled;

    StrangeBroker() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .fallbackHandlerRegistry(new AnyMethod())
                .build()
                .start();
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    boolean wasCalled() {
        return wasCalled;
    }

    /// Returns the method of a call that has carried a token.
    Optional<String> callWithToken() {
        return callWithToken;
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private final class AnyMethod extends HandlerRegistry {
        @Override
        public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
            var unread = ProtoUtils.marshaller(Empty.getDefaultInstance());
            var method = MethodDescriptor.newBuilder(unread, unread)
                    .setType(MethodDescriptor.MethodType.UNKNOWN)
                    .setFullMethodName(name)
                    .build();
            return ServerMethodDefinition.create(method, (call, headers) -> {
                if (headers.keys().contains("authorization")) {
                    callWithToken = Optional.of(name);
                }
                wasCalled = true;
                return identity.interceptCall(call, headers, (unnamed, _) -> {
                    unnamed.close(Status.UNAUTHENTICATED, new Metadata());
                    return new ServerCall.Listener<>() {};
                });
            });
        }
    }
}
