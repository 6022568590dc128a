package io.weirlog.server.grpc.consume;

import static io.weirlog.server.fixture.SomeRequests.fetchOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.StatusRuntimeException;
import io.weirlog.server.NodeFacts;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.grpc.OpenStreams;
import io.weirlog.server.memory.MemoryPlan;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The port for nodes closes after the broker's services, so another broker's fetch can reach a closed service.
@Timeout(60)
class FetchAtStopTest {
    /// The fetch from offset 0 reads too little before it waits. The one from offset 1 waits without a read.
    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void aFetchThatCannotWaitAnyMoreIsSentElsewhere(long offset, @TempDir Path folder) throws Exception {
        var config = NodeConfig.embedded(folder);
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF));
                var executor = Executors.newVirtualThreadPerTaskExecutor();
                var streams = new OpenStreams()) {
            led.append();
            var consumers = new ConsumerApi(
                    new NodeFacts("c", LedPartition.SELF, "0", config.limits()),
                    streams,
                    led.topics,
                    led.partitions,
                    executor,
                    Optional.empty(),
                    new MemoryPlan(config),
                    new DataPlane(BufferSource.HEAP));
            consumers.close();
            var request = fetchOf(LedPartition.TOPIC, 0, offset)
                    .setMinBytes(10_000)
                    .setMaxWait(ProtoTimes.duration(30_000))
                    .build();
            var server = Loopback.serve(consumers.definition(Optional.empty()));
            var channel = Loopback.channel(server.getPort());
            try {
                var stub = ConsumerServiceGrpc.newBlockingStub(channel);
                var failure = assertThrows(StatusRuntimeException.class, () -> stub.fetch(request));
                assertEquals(
                        ErrorReason.ERROR_REASON_SHUTTING_DOWN,
                        Problems.fromThrowable(failure).getReason());
            } finally {
                channel.shutdownNow();
                server.shutdownNow().awaitTermination();
            }
        }
    }
}
