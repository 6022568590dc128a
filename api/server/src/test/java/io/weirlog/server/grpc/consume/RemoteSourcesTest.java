package io.weirlog.server.grpc.consume;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Context;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.LedPartition;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.tls.NodeTls;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.Problem;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class RemoteSourcesTest {
    private static final BrokerId LEADER = new BrokerId(2);
    /// What a broker takes in one stream; it refuses the rest for good.
    private static final int STREAM_PARTITIONS_MAX = 10_000;

    @TempDir
    private Path folder;

    private final DataPlane methods = new DataPlane(BufferSource.HEAP);
    /// How many partitions each stream begins with.
    private final LinkedBlockingQueue<Integer> streams = new LinkedBlockingQueue<>();

    @Test
    void moreThanOneStreamTakesIsReadThroughSeveral() throws Exception {
        var server = leader();
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF));
                var relay = relay(server.getPort())) {
            var dependencies = new RemoteSources.Dependencies(relay, led.topics, led.partitions, methods, _ -> true);
            // What comes back is of no interest here.
            var reader = new RemoteSources.Reader(Isolation.ISOLATION_UNSPECIFIED, Context.ROOT, _ -> {});
            try (var sources = new RemoteSources(dependencies, reader, new Nobody())) {
                for (var i = 0; i <= STREAM_PARTITIONS_MAX; i++) {
                    var id = new TopicPartition(LedPartition.ID.topicId(), i);
                    sources.attach(
                            new Cursor(
                                    i + 1,
                                    LedPartition.TOPIC,
                                    id,
                                    OptionalInt.empty(),
                                    false,
                                    IsolationLevel.READ_UNCOMMITTED),
                            LEADER);
                }
                sources.flush(1_000);
                var partitions = 0;
                while (partitions <= STREAM_PARTITIONS_MAX) {
                    var begun = Optional.ofNullable(streams.poll(20, TimeUnit.SECONDS))
                            .orElseThrow();
                    assertTrue(begun <= STREAM_PARTITIONS_MAX, begun + " in one stream");
                    partitions += begun;
                }
            }
        } finally {
            server.shutdownNow();
        }
    }

    private Server leader() throws Exception {
        var service = ServerServiceDefinition.builder(ConsumerServiceGrpc.SERVICE_NAME)
                .addMethod(methods.consume(), ServerCalls.asyncBidiStreamingCall(this::consume))
                .build();
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(service)
                .build()
                .start();
    }

    private StreamObserver<ConsumeRequest> consume(StreamObserver<Framed<ConsumeResponse>> responses) {
        return new StreamObserver<>() {
            @Override
            public void onNext(ConsumeRequest request) {
                streams.add(request.getInitial().getPartitions().getPartitionsCount());
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {}
        };
    }

    private static Relay relay(int port) {
        return new Relay(
                new NodeIdentity("c", LedPartition.SELF),
                NodeTls.off(new SimpleMeterRegistry()),
                _ -> Optional.of(new Endpoint("127.0.0.1", port)),
                1 << 20,
                100,
                new SimpleMeterRegistry());
    }

    private static final class Nobody implements RemoteSources.Listener {
        @Override
        public void awaken(Cursor cursor) {}

        @Override
        public void halt(Cursor cursor, Problem problem) {}

        @Override
        public void pump() {}
    }
}
