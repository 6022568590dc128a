package io.weirlog.simulation.cluster;

import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.common.BrokerId;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.UpgradeClusterRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Nodes with a small heap or few open files get no more partitions than they can hold.
@Tag("slow")
@VirtualTime
class NodeRoomTest {
    private static final long MIB = 1 << 20;
    private static final long MANY_FILES = 1 << 20;
    /// Leaves a few dozen files beside those of the idle node.
    private static final long FEW_FILES = 300;

    private static void assertRefused(Executable request, String... words) {
        var status = assertThrows(StatusRuntimeException.class, request).getStatus();
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, status.getCode(), status::toString);
        for (var word : words) {
            assertTrue(String.valueOf(status.getDescription()).contains(word), status::toString);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "5, 32, 1000000, 600, -Xmx",
        "6, 32, 1000000, 600, -Xmx",
        "5, 512, 300, 200, ulimit",
        "6, 512, 300, 200, ulimit"
    })
    void aBrokerRefusesWhatItCannotHold(int level, long heapMib, long files, int partitions, String remedy) {
        var cluster = new VirtualCluster(1, 1).withFeatureLevel(level).withLimits(1, heapMib * MIB, files);
        var admin = cluster.startAll().node(1).admin();
        cluster.createTopic("small", 2);
        var large = topicRequest("large", partitions, 1);
        var growth = CreatePartitionsRequest.newBuilder().setName("small").setPartitions(partitions);
        for (boolean validateOnly : List.of(true, false)) {
            assertRefused(
                    () -> admin.createTopic(CreateTopicRequest.newBuilder(large)
                            .setValidateOnly(validateOnly)
                            .build()),
                    "node 1",
                    "replicas",
                    remedy);
            assertRefused(
                    () -> admin.createPartitions(
                            growth.setValidateOnly(validateOnly).build()),
                    "node 1",
                    remedy);
        }
        assertEquals(2, cluster.node(1).image().partitionCount());
        cluster.node(1).append("small", 0, "served");
    }

    @Test
    void theRoomCountsOnceTheLevelIsRaisedAndAnewAtEachStart() {
        var cluster = new VirtualCluster(2, 1).withFeatureLevel(5).withLimits(2, 512 * MIB, FEW_FILES);
        var admin = cluster.startAll().node(1).admin();
        var _ = ClusterServiceGrpc.newBlockingStub(admin.getChannel())
                .upgradeCluster(UpgradeClusterRequest.getDefaultInstance());
        cluster.runFor(Duration.ofSeconds(1));
        assertRefused(() -> admin.createTopic(topicRequest("both", 60, 2)), "node 2", "ulimit");

        var _ = admin.createTopic(topicRequest("spread", 120, 1));
        int held = cluster.node(1).image().state().replicaCount(new BrokerId(2));
        assertTrue(held > 0 && held < 50, () -> held + " replicas");
        var _ = admin.deleteTopic(
                DeleteTopicRequest.newBuilder().setName("spread").build());

        cluster.withLimits(2, 512 * MIB, MANY_FILES).restart(2);
        cluster.createTopic("both", 60);
    }
}
