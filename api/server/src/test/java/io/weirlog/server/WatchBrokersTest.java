package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.BrokerStanding;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.WatchBrokersRequest;
import io.weirlog.v1.WatchBrokersResponse;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(180)
class WatchBrokersTest {
    private static WatchBrokersResponse awaitFenced(Iterator<WatchBrokersResponse> watch, List<Integer> fenced) {
        while (true) {
            var message = watch.next();
            var found = message.getBrokersList().stream()
                    .filter(BrokerStanding::getFenced)
                    .map(BrokerStanding::getBrokerId)
                    .toList();
            if (message.getBrokersCount() == 2 && found.equals(fenced)) {
                return message;
            }
        }
    }

    /// The grace is longer than the test may take, so a watch that delayed a stop would fail it.
    @Test
    void aWatchFollowsFencingsAndEndsWhenItsBrokerStops(@TempDir Path folder) {
        try (var cluster = new TestCluster(folder, 2, 1)
                .with(2, RequestKeys.SHUTDOWN_GRACE, "5m")
                .with(2, ControllerKeys.BROKER_RACK, "b")
                .with(1, NodeKeys.HTTP_PORT, "0")
                .startAll()) {
            var headers = new AtomicReference<Metadata>();
            var request = WatchBrokersRequest.getDefaultInstance();
            var atFirst = cluster.node(1)
                    .cluster()
                    .withDeadline(null)
                    .withInterceptors(MetadataUtils.newCaptureMetadataInterceptor(headers, new AtomicReference<>()))
                    .watchBrokers(request);
            var before = awaitFenced(atFirst, List.of());
            assertEquals(1, before.getBrokerId());
            assertEquals(cluster.node(2).clientAddress(), before.getBrokers(1).getAddress());
            assertEquals("b", before.getBrokers(1).getRack());
            assertEquals(
                    "1", headers.get().get(Metadata.Key.of("weirlog-broker-id", Metadata.ASCII_STRING_MARSHALLER)));
            assertFalse(cluster.node(1).metrics().contains("WatchBrokers"));

            var atSecond = cluster.node(2).cluster().withDeadline(null).watchBrokers(request);
            assertEquals(2, atSecond.next().getBrokerId());
            cluster.node(2).node.close();
            var end = assertThrows(StatusRuntimeException.class, () -> atSecond.forEachRemaining(_ -> {}));
            assertEquals(
                    ErrorReason.ERROR_REASON_SHUTTING_DOWN,
                    Problems.fromThrowable(end).getReason());
            assertTrue(awaitFenced(atFirst, List.of(2)).getMetadataIndex() > before.getMetadataIndex());

            cluster.restart(2);
            assertEquals(
                    cluster.node(2).clientAddress(),
                    awaitFenced(atFirst, List.of()).getBrokers(1).getAddress());
        }
    }
}
