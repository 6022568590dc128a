package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.topicRequestOn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.fault.FaultyStore;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeletedRecords;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.LocalReplica;
import io.weirlog.v1.StartPosition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three brokers, a topic on all of them.
@Tag("slow")
@VirtualTime
class DeleteRecordsTest {
    private static final String TOPIC = "orders";

    @Test
    void whatIsDeletedIsGoneEverywhereAlsoAfterARestart() throws Exception {
        try (var cluster = new VirtualCluster(3, 1)) {
            cluster.start(1, 2, 3);
            cluster.node(1).createOn(TOPIC, 2, 1, 3);
            for (int i = 0; i < 10; i++) {
                assertTrue(cluster.node(2)
                        .append(TOPIC, 0, "value " + i)
                        .getFirst()
                        .hasAppended());
            }
            var elsewhere = delete(cluster, 1, before(6));
            assertEquals(6, begin(elsewhere), "passed on to the leader");
            assertEquals(2, elsewhere.getLeader().getBrokerId());
            assertEquals(6, begin(delete(cluster, 2, before(6))));
            assertEquals(6, begin(delete(cluster, 2, before(5))), "nothing was to be done");
            for (int id = 1; id <= 3; id++) {
                int node = id;
                await(() -> replica(cluster, node).getLogStartOffset() == 6);
            }
            assertEquals(6, earliest(cluster));
            cluster.restart(2);
            assertEquals(4, readable(cluster, 6));
            for (int id = 1; id <= 3; id++) {
                assertEquals(6, replica(cluster, id).getLogStartOffset(), "broker " + id);
            }
            assertEquals(6, earliest(cluster));
            assertEquals(10, begin(delete(cluster, leader(cluster), highWatermark())));
            assertEquals(10, earliest(cluster));
        }
    }

    @Test
    void requestsAndQueuesDeleteRecordsThatOnlyTheArchiveHas() throws Exception {
        try (var cluster = new VirtualCluster(3, 1)) {
            cluster.withArchive(new FaultyStore())
                    .with(NodeSetup.ARCHIVES_NEW_TOPICS, "false")
                    .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "1000")
                    .startAll();
            var node = cluster.node(1);
            var configs =
                    Map.of("remote.storage.enable", "true", "local.retention.bytes", "1", "retention.queue", TOPIC);
            node.admin().createTopic(topicRequestOn(TOPIC, configs, 2, 1, 3));
            node.write(TOPIC, 0, 0, 10);
            awaitLocalStarts(cluster, 10);
            assertEquals(0, earliest(cluster));

            assertEquals(3, begin(delete(cluster, 1, before(3))));
            assertEquals(3, earliest(cluster));
            assertEquals(3, cluster.node(2).describe(TOPIC).getPartitions(0).getLogStartOffset());

            cluster.restart(2);
            node.write(TOPIC, 0, 10, 12);
            awaitLocalStarts(cluster, 12);
            var queue = new TestQueue(node.channel, TOPIC).create(TestQueue.settings());
            var job = queue.takeOne();
            assertEquals("3", TestQueue.value(job));
            queue.done(job);
            await(() -> earliest(cluster) == 4);

            node.write(TOPIC, 0, 12, 13);
            assertEquals(13, begin(delete(cluster, 1, highWatermark())));
            node.write(TOPIC, 0, 13, 14);
            awaitLocalStarts(cluster, 14);
            assertEquals(1, readable(cluster, 13));
        }
    }

    private static void awaitLocalStarts(VirtualCluster cluster, long start) {
        for (int node : List.of(1, 2, 3)) {
            await(() -> replica(cluster, node).getLogStartOffset() == start);
        }
    }

    private static DeleteRecordsPartition.Builder before(long offset) {
        return DeleteRecordsPartition.newBuilder().setTopic(TOPIC).setOffset(offset);
    }

    private static DeleteRecordsPartition.Builder highWatermark() {
        return DeleteRecordsPartition.newBuilder()
                .setTopic(TOPIC)
                .setHighWatermark(DeleteRecordsPartition.HighWatermark.getDefaultInstance());
    }

    private static DeletedRecords delete(VirtualCluster cluster, int node, DeleteRecordsPartition.Builder wanted) {
        return cluster.node(node)
                .admin()
                .deleteRecords(
                        DeleteRecordsRequest.newBuilder().addPartitions(wanted).build())
                .getResults(0);
    }

    private static long begin(DeletedRecords deleted) {
        assertFalse(deleted.hasProblem(), deleted::toString);
        return deleted.getLogStartOffset();
    }

    private static int leader(VirtualCluster cluster) {
        return cluster.node(1).describe(TOPIC).getPartitions(0).getLeader().getBrokerId();
    }

    private static int readable(VirtualCluster cluster, long from) {
        return cluster.node(leader(cluster)).fetch(TOPIC, 0, from).getRecords().getRecordsCount();
    }

    private static LocalReplica replica(VirtualCluster cluster, int node) {
        return cluster.node(node).replicas(TOPIC).getFirst();
    }

    private static long earliest(VirtualCluster cluster) {
        var request = ListOffsetsRequest.newBuilder()
                .addPartitions(ListOffsetsPartition.newBuilder()
                        .setTopic(TOPIC)
                        .setPosition(
                                StartPosition.newBuilder().setEarliest(StartPosition.Earliest.getDefaultInstance())))
                .build();
        var listed = cluster.node(1).consumer().listOffsets(request).getOffsets(0);
        assertFalse(listed.hasProblem(), listed::toString);
        return listed.getOffset();
    }
}
