package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.deletionRequest;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.internal.v1.BrokerTrashServiceGrpc;
import io.weirlog.internal.v1.Holding;
import io.weirlog.internal.v1.ListHoldingsRequest;
import io.weirlog.internal.v1.ListHoldingsResponse;
import io.weirlog.internal.v1.ReadTrashRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.server.Uuids;
import io.weirlog.server.fixture.HistoryProposal;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Node 1 is the only controller, and leads all partitions. Node 2 follows, and node 3 is away at times.
@Tag("slow")
@VirtualTime
class TrashHoldingsTest {
    private static final Pattern VALUE = Pattern.compile("<(gone|cut)-\\d>");

    @Test
    void allReplicasKeepDeletedRecordsUntilTheyAreErasedAlsoOneThatWasAway() throws Exception {
        try (var cluster = new VirtualCluster(3, 1).startAll()) {
            var leader = cluster.node(1);
            List.of("gone", "cut").forEach(topic -> leader.createOn(topic, 1, 2, 3));
            var gone = leader.describe("gone").getTopicId();
            var cut = leader.describe("cut").getTopicId();
            useJournal(cluster);
            for (var topic : List.of("gone", "cut")) {
                for (var i = 0; i < 6; i += 2) {
                    leader.append(topic, 0, value(topic, i), value(topic, i + 1));
                }
            }
            var live = Set.of(value("cut", 3), value("cut", 4), value("cut", 5));
            assertTrue(valuesIn(cluster, 1, "journal").contains(value("cut", 2)));

            leader.admin().deleteRecords(deletionRequest("cut", 3));
            await(() -> list(cluster, 3, cut).getHoldingsCount() == 1);
            cluster.stop(3);
            leader.client().admin().deleteTopic("gone");
            cluster.start(3);

            for (var node : List.of(1, 2, 3)) {
                await(() -> list(cluster, node, gone).getHoldingsCount() == 1);
                await(() -> list(cluster, node, cut).getHoldingsCount() == 1);
                var log = list(cluster, node, gone).getHoldings(0).getLog();
                assertEquals(6, log.getLogEndOffset());
                assertEquals(node == 1, log.getHighWatermarkIsFinal());
                assertEquals(
                        values("gone", 6),
                        read(cluster, node, list(cluster, node, gone).getHoldings(0)));
                // The last batch is whole.
                assertEquals(
                        values("cut", 4),
                        read(cluster, node, list(cluster, node, cut).getHoldings(0)));
            }
            assertTrue(leader.samples("weirlog_data_directory_trash_bytes", "").sum() > 0);
            var held = list(cluster, 1, cut).getHoldings(0);

            cluster.stop(3);
            erase(cluster, new TrashRequest.Erasure(Uuids.topicId(gone).orElseThrow(), Map.of()));
            erase(cluster, new TrashRequest.Erasure(Uuids.topicId(cut).orElseThrow(), Map.of(0, 3L)));
            assertEquals(12, valuesIn(cluster, 3, "").size());
            cluster.start(3);

            for (var node : List.of(1, 2, 3)) {
                for (var topic : List.of(gone, cut)) {
                    await(() -> isErased(list(cluster, node, topic)));
                }
                assertEquals(live, valuesIn(cluster, node, ""), "on node " + node);
            }
            var refusal = assertThrows(StatusRuntimeException.class, () -> read(cluster, 1, held));
            assertEquals(Status.Code.NOT_FOUND, refusal.getStatus().getCode());
            assertEquals(
                    List.of(3L, 4L, 5L),
                    leader.fetch("cut", 0, 3).getRecords().getRecordsList().stream()
                            .map(record -> record.getOffset())
                            .toList());
            leader.append("cut", 0, value("cut", 6));
            await(() -> valuesIn(cluster, 3, "").contains(value("cut", 6)));
            assertFalse(list(cluster, 1, cut).getPartial());
        }
    }

    /// A data directory makes its journal only after many small syncs.
    private static void useJournal(VirtualCluster cluster) throws IOException {
        cluster.node(1).createOn("busy", 1);
        var busy = cluster.dataDirectory(1).resolve("busy-0");
        await(() -> {
            IntStream.range(0, 200).forEach(_ -> cluster.node(1).append("busy", 0, "x"));
            return cluster.disk(1).list(busy).stream().anyMatch(name -> name.startsWith("journal."));
        });
    }

    private static boolean isErased(ListHoldingsResponse listed) {
        return listed.getHoldingsCount() == 0 && !listed.getErasurePending();
    }

    private static String value(String topic, int offset) {
        return "<" + topic + "-" + offset + ">";
    }

    private static Set<String> values(String topic, int count) {
        return new TreeSet<>(
                IntStream.range(0, count).mapToObj(i -> value(topic, i)).toList());
    }

    private static Set<String> valuesIn(String bytes) {
        return new TreeSet<>(
                VALUE.matcher(bytes).results().map(match -> match.group()).toList());
    }

    /// Searches the bytes of all files at or below a path in the node's data directory.
    private static Set<String> valuesIn(VirtualCluster cluster, int node, String path) throws IOException {
        var found = new TreeSet<String>();
        var disk = cluster.disk(node);
        for (var file :
                disk.sizesBelow(cluster.dataDirectory(node).resolve(path)).keySet()) {
            found.addAll(valuesIn(new String(disk.content(file), ISO_8859_1)));
        }
        return found;
    }

    private static ListHoldingsResponse list(VirtualCluster cluster, int node, ByteString topic) {
        var own = cluster.node(node);
        return BrokerTrashServiceGrpc.newBlockingStub(own.internalChannel())
                .listHoldings(ListHoldingsRequest.newBuilder()
                        .setCaller(own.peerCaller())
                        .setTopicId(topic)
                        .build());
    }

    private static Set<String> read(VirtualCluster cluster, int node, Holding held) {
        var own = cluster.node(node);
        var request = ReadTrashRequest.newBuilder()
                .setCaller(own.peerCaller())
                .setTopicId(held.getTopicId())
                .setFromOffset(held.getRanges(0).getStartOffset())
                .setEndOffset(held.getRanges(0).getEndOffset())
                .setMaxBytes(1 << 20);
        var read = BrokerTrashServiceGrpc.newBlockingStub(own.internalChannel()).readTrash(request.build());
        assertEquals(request.getEndOffset(), read.getNextOffset());
        return valuesIn(read.getBatches().toString(ISO_8859_1));
    }

    private static void erase(VirtualCluster cluster, TrashRequest.Erasure erasure) {
        var command = new MetadataCommand.AlterTrash(
                Uuids.newRequestId(), new TrashRequest.Erase(List.of(erasure), Long.MAX_VALUE));
        HistoryProposal.send(cluster.node(1).internalChannel(), cluster.node(1).peerCaller(), command);
    }
}
