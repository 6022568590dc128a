package io.weirlog.server.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.wire.Framed;
import io.weirlog.wire.FramedMarshaller;
import io.weirlog.wire.Payload;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Serves in-process calls with the same deadlines and errors as remote calls.
public final class LocalCalls implements AutoCloseable {
    /// A larger response is copied too, because its objects may take many times the memory while it waits for its
    /// reader.
    private static final int UNCOPIED_BYTES_MAX = 64 << 10;

    private final Link ordinary;
    /// The registry's methods never block, so they run on their caller's thread. A lookup then costs no handoff.
    private final Link direct;

    private final Channel channel = new ByService();

    private record Link(Server server, ManagedChannel channel) {
        static Link open(
                List<ServerServiceDefinition> services,
                Executor serving,
                UnaryOperator<InProcessChannelBuilder> options)
                throws IOException {
            var name = InProcessServerBuilder.generateName();
            var builder = InProcessServerBuilder.forName(name).executor(serving);
            services.forEach(service -> builder.addService(copyingPayloads(service)));
            return new Link(
                    builder.build().start(),
                    options.apply(InProcessChannelBuilder.forName(name)).build());
        }

        void close() {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private final class ByService extends Channel {
        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return (isDirect(method.getServiceName()) ? direct : ordinary).channel.newCall(method, options);
        }

        @Override
        public String authority() {
            return ordinary.channel.authority();
        }
    }

    public LocalCalls(List<ServerServiceDefinition> services, Executor executor) throws IOException {
        var registry = services.stream()
                .filter(service -> isDirect(service.getServiceDescriptor().getName()))
                .toList();
        ordinary = Link.open(services, executor, calls -> calls.executor(executor));
        // gRPC would not serialize the events of Guava's direct executor, and a slow login ends on another thread.
        direct = Link.open(
                registry, Runnable::run, calls -> calls.executor(executor).disableRetry());
    }

    private static boolean isDirect(@Nullable String service) {
        return SchemaServiceGrpc.SERVICE_NAME.equals(service);
    }

    /// A service releases a response's payloads once it has sent them, but this transport reads them only later.
    private static ServerServiceDefinition copyingPayloads(ServerServiceDefinition service) {
        var copy =
                ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
        service.getMethods().forEach(method -> copy.addMethod(copyingPayloads(method)));
        return copy.build();
    }

    private static <Q, R> ServerMethodDefinition<Q, R> copyingPayloads(ServerMethodDefinition<Q, R> method) {
        var descriptor = method.getMethodDescriptor();
        var responses = descriptor.getResponseMarshaller();
        return responses instanceof FramedMarshaller<?>
                ? ServerMethodDefinition.create(
                        descriptor.toBuilder()
                                .setResponseMarshaller(new Copying<>(responses))
                                .build(),
                        method.getServerCallHandler())
                : method;
    }

    private record Copying<R>(MethodDescriptor.Marshaller<R> lazy) implements MethodDescriptor.Marshaller<R> {
        @Override
        public InputStream stream(R response) {
            if (response instanceof Framed<?> framed
                    && framed.payloads().stream().allMatch(Payload::isEmpty)
                    && framed.message().getSerializedSize() <= UNCOPIED_BYTES_MAX) {
                return lazy.stream(response);
            }
            try (var encoded = lazy.stream(response)) {
                return new ByteArrayInputStream(encoded.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public R parse(InputStream stream) {
            return lazy.parse(stream);
        }
    }

    public Channel channel() {
        return channel;
    }

    @Override
    public void close() {
        ordinary.close();
        direct.close();
    }
}
