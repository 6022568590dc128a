package io.weirlog.server.partition;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.replication.directory.ForwardingStorage;
import io.weirlog.server.LinePort;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.listener.ClientListener;
import io.weirlog.server.listener.ClientPort;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.ClusterSubject;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.PartitionSubject;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A partition that takes writes but serves no reads is not healthy.
class FailingReadsTest {
    private static final String REASON = "java.io.IOException: Operation not permitted";

    @TempDir
    private Path folder;

    private static final class RefusingStorage extends ForwardingStorage {
        private volatile boolean refuses;

        RefusingStorage() {
            super(new FileStorage());
        }

        @Override
        public ReadableFile openForRead(Path path) throws IOException {
            var file = super.openForRead(path);
            return (ReadableFile) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {ReadableFile.class}, (_, method, arguments) -> {
                        if (refuses && method.getName().equals("tryLoad")) {
                            throw new IOException("Operation not permitted");
                        }
                        return method.getName().equals("isCached") ? (Object) false : method.invoke(file, arguments);
                    });
        }
    }

    /// Gives the test the broker's replicas.
    private record Tap(LinePort port, CompletableFuture<ServedBroker> broker) implements ClientPort {
        @Override
        public String name() {
            return port.name();
        }

        @Override
        public ClientListener open(InetSocketAddress address, ServedBroker served) throws IOException {
            broker.complete(served);
            return port.open(address, served);
        }
    }

    @Test
    void aFailureIsRememberedUntilTheReadSucceeds() throws Exception {
        var storage = new RefusingStorage();
        try (var led = new LedPartition(
                folder, List.of(LedPartition.SELF), LogConfig.defaults(), new LeaderEpoch(1), storage)) {
            led.append();
            led.append();
            storage.refuses = true;
            assertInstanceOf(PartitionReadResult.Refused.class, read(led));
            assertEquals(
                    Map.of(LedPartition.ID, REASON),
                    led.partitions.readFailures().current());
            storage.refuses = false;
            assertInstanceOf(PartitionReadResult.Data.class, read(led)).slice().close();
            assertEquals(Map.of(), led.partitions.readFailures().current());
        }
    }

    @Test
    void damageIsLeftToTheRepair() throws Exception {
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF))) {
            led.append();
            led.append();
            Files.write(folder.resolve("orders-0/00000000000000000000.log"), new byte[0]);
            assertInstanceOf(PartitionReadResult.Refused.class, read(led));
            assertEquals(Map.of(), led.partitions.readFailures().current());
            await(() -> !led.partitions.repairs().damage(LedPartition.ID).isEmpty());
        }
    }

    private static PartitionReadResult read(LedPartition led) {
        var read = new PartitionRead(LedPartition.ID, 1, Optional.empty(), 1, IsolationLevel.READ_UNCOMMITTED, false);
        return new PartitionReads(led.partitions)
                .readNow(read.loadingAtMost(1 << 20))
                .outcome();
    }

    @Test
    void healthExplainAndTheMetricReportIt() throws Exception {
        var tap = new Tap(new LinePort(), new CompletableFuture<>());
        try (var node = NodeSetup.in(folder)
                .with(NodeKeys.KAFKA_PORT, "0")
                .with(NodeKeys.HTTP_PORT, "0")
                .serving(() -> tap)
                .start()) {
            node.create("orders", 1);
            node.write("orders", 0, 0, 1);
            var broker = tap.broker().join();
            var id = new TopicPartition(
                    broker.topics().image().topic("orders").orElseThrow().id(), 0);
            broker.entries().partitions().readFailures().failed(id, OptionalLong.of(0), REASON);

            var problem = node.client().admin().health().problems().getFirst();
            assertEquals("UNREADABLE_PARTITIONS", problem.kind());
            assertTrue(
                    problem.message().startsWith("1 partition cannot be read: orders-0 on broker 1"), problem::message);
            assertTrue(problem.message().contains(REASON), problem::message);
            for (var request : List.of(
                    ExplainRequest.newBuilder().setCluster(ClusterSubject.getDefaultInstance()),
                    ExplainRequest.newBuilder().setBrokerId(1),
                    ExplainRequest.newBuilder().setTopic("orders"),
                    ExplainRequest.newBuilder()
                            .setPartition(PartitionSubject.newBuilder().setTopic("orders")))) {
                var answer = ExplainServiceGrpc.newBlockingStub(node.channel).explain(request.build());
                assertEquals(
                        FindingKind.FINDING_KIND_READS_FAIL,
                        answer.getFindings(0).getKind(),
                        request::toString);
            }
            assertEquals(
                    1, node.samples("weirlog_partitions_unreadable", "node").sum());

            assertEquals(1, node.values("orders", 0).size());
            assertEquals(List.of(), node.client().admin().health().problems());
        }
    }
}
