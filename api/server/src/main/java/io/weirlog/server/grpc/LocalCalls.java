package io.weirlog.server.grpc;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.weirlog.wire.Framed;
import io.weirlog.wire.FramedMarshaller;
import io.weirlog.wire.Payload;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Executor;

/// Serves in-process calls with the same deadlines and errors as remote calls.
public final class LocalCalls implements AutoCloseable {
    /// A larger response is copied too, because its objects may take many times the memory while it waits for its
    /// reader.
    private static final int UNCOPIED_BYTES_MAX = 64 << 10;

    private final Server server;
    private final ManagedChannel channel;

    public LocalCalls(List<ServerServiceDefinition> services, Executor executor) throws IOException {
        var name = InProcessServerBuilder.generateName();
        var builder = InProcessServerBuilder.forName(name).executor(executor);
        services.forEach(service -> builder.addService(copyingPayloads(service)));
        server = builder.build().start();
        channel = InProcessChannelBuilder.forName(name).executor(executor).build();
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
        channel.shutdownNow();
        server.shutdownNow();
    }
}
