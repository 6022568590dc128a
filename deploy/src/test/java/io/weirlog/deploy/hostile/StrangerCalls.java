package io.weirlog.deploy.hostile;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.weirlog.fixture.RawBytes;
import io.weirlog.internal.v1.Caller;
import io.weirlog.internal.v1.Client;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Calls by a gRPC client that has no credentials, or some that are none.
final class StrangerCalls implements AutoCloseable {
    /// For everybody: what probes ask, and the exchange that logs in.
    private static final Set<String> OPEN =
            Set.of("grpc.health.v1.Health/Check", "grpc.health.v1.Health/Watch", "weirlog.v1.AccessService/Login");

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    /// In which brokers tell each other for whom they ask.
    private static final Metadata.Key<byte[]> CLIENT =
            Metadata.Key.of("weirlog-client-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private static final String[] NO_CREDENTIALS = {
        "", "Bearer", "Bearer ", "Bearer x", "Bearer wlt_x", "Bearer wls_AAAA", "Bearer a.b.c", "Digest x", "Basic !"
    };

    private final ManagedChannel channel;
    private final List<MethodDescriptor> methods;
    private final Random random;
    private final RandomMessages messages;

    StrangerCalls(InetSocketAddress node, List<MethodDescriptor> methods, Random random) {
        this.channel = NettyChannelBuilder.forAddress(node).usePlaintext().build();
        this.methods = methods;
        this.random = random;
        this.messages = new RandomMessages(random, Caller.getDefaultInstance());
    }

    private Metadata headers() {
        var headers = new Metadata();
        switch (random.nextInt(4)) {
            case 0 -> headers.put(AUTHORIZATION, NO_CREDENTIALS[random.nextInt(NO_CREDENTIALS.length)]);
            case 1 ->
                headers.put(
                        CLIENT,
                        Client.newBuilder()
                                .setUser("admin")
                                .setLoginMethod("PASSWORD")
                                .addClaimedRoles("operators")
                                .build()
                                .toByteArray());
            default -> {}
        }
        return headers;
    }

    /// One call, until something is answered.
    void play(Tally tally) throws InterruptedException {
        var method = methods.get(random.nextInt(methods.size()));
        var name = method.getService().getFullName() + "/" + method.getName();
        var raw = io.grpc.MethodDescriptor.newBuilder(new RawBytes(), new RawBytes())
                .setType(MethodType.BIDI_STREAMING)
                .setFullMethodName(name)
                .build();
        var answer = new CompletableFuture<Status>();
        var call = channel.newCall(raw, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] message) {
                        answer.complete(Status.OK);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        answer.complete(status);
                    }
                },
                headers());
        call.request(1);
        for (int i = method.isClientStreaming() ? random.nextInt(4) : 1; i > 0; i--) {
            call.sendMessage(messages.next(method.getInputType()));
        }
        call.halfClose();
        try {
            var status = answer.get(60, TimeUnit.SECONDS);
            if (status.isOk()) {
                tally.served(name, OPEN.contains(name));
            } else {
                tally.refused(status.getCode().name());
            }
        } catch (ExecutionException | TimeoutException e) {
            throw new AssertionError(name + " was not answered", e);
        } finally {
            call.cancel("enough", null);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
