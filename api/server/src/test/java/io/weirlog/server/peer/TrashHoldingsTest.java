package io.weirlog.server.peer;

import static io.weirlog.testing.Await.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.BrokerTrashServiceGrpc;
import io.weirlog.internal.v1.Caller;
import io.weirlog.internal.v1.ControllerServiceGrpc;
import io.weirlog.internal.v1.Holding;
import io.weirlog.internal.v1.ListHoldingsRequest;
import io.weirlog.internal.v1.ListHoldingsResponse;
import io.weirlog.internal.v1.ProposeRequest;
import io.weirlog.internal.v1.ReadTrashRequest;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.v1.DeleteRecordsRequest;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Node 1 is the only controller, and leads all partitions. Node 2 follows, and node 3 is away at times.
@Tag("slow")
@Timeout(300)
class TrashHoldingsTest {
    private static final Pattern VALUE = Pattern.compile("<(gone|cut)-\\d>");

    @TempDir
    private Path folder;

    @Test
    void allReplicasKeepDeletedRecordsUntilTheyAreErasedAlsoOneThatWasAway() throws Exception {
        try (var cluster =
                new TestCluster(folder, 3, 1).with(NodeKeys.HTTP_PORT, "0").startAll()) {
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
            assertTrue(valuesIn(folder.resolve("node-1/partitions/journal").toFile())
                    .contains(value("cut", 2)));

            leader.admin()
                    .deleteRecords(DeleteRecordsRequest.newBuilder()
                            .addPartitions(DeleteRecordsPartition.newBuilder()
                                    .setTopic("cut")
                                    .setOffset(3))
                            .build());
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
            assertEquals(12, valuesIn(folder.resolve("node-3").toFile()).size());
            cluster.start(3);

            for (var node : List.of(1, 2, 3)) {
                for (var topic : List.of(gone, cut)) {
                    await(() -> isErased(list(cluster, node, topic)));
                }
                assertEquals(live, valuesIn(folder.resolve("node-" + node).toFile()), "on node " + node);
            }
            var refusal = assertThrows(StatusRuntimeException.class, () -> read(cluster, 1, held));
            assertEquals(Status.Code.NOT_FOUND, refusal.getStatus().getCode());
            assertEquals(
                    List.of(3L, 4L, 5L),
                    leader.fetch("cut", 0, 3).getRecords().getRecordsList().stream()
                            .map(record -> record.getOffset())
                            .toList());
            leader.append("cut", 0, value("cut", 6));
            await(() -> valuesIn(folder.resolve("node-3").toFile()).contains(value("cut", 6)));
            assertFalse(list(cluster, 1, cut).getPartial());
        }
    }

    @Test
    void aRaisedReserveCountsTheTrashAsFree() throws Exception {
        TestNode.start(folder).close();
        var name = new UUID(1, 2) + "_0_" + System.currentTimeMillis() + "_1_1_1.topic";
        var log = Files.createDirectories(folder.resolve("partitions/trash").resolve(name));
        var reserveBytes = 2 * folder.toFile().getTotalSpace();
        try (var sparse =
                new RandomAccessFile(log.resolve("00000000000000000000.log").toFile(), "rw")) {
            sparse.setLength(2 * reserveBytes);
        }
        try (var node = TestNode.start(folder)) {
            node.client().settings().set(Map.of("disk.reserve", Long.toString(reserveBytes)));

            await(() -> !Files.exists(log.resolve("00000000000000000000.log")));
        }
    }

    /// A data directory makes its journal only after many small syncs.
    private void useJournal(TestCluster cluster) {
        cluster.node(1).createOn("busy", 1);
        var busy = folder.resolve("node-1/partitions/busy-0").toFile();
        await(() -> {
            IntStream.range(0, 200).forEach(_ -> cluster.node(1).append("busy", 0, "x"));
            var keys = busy.list((_, name) -> name.startsWith("journal."));
            return keys != null && keys.length > 0;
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

    /// Searches the bytes of all files.
    private static Set<String> valuesIn(File file) throws IOException {
        var found = new TreeSet<String>();
        var children = file.listFiles();
        for (var child : children == null ? new File[0] : children) {
            found.addAll(valuesIn(child));
        }
        try {
            // Closing a lock file would release this process's lock on it.
            if (children == null && !file.getName().endsWith("lock")) {
                found.addAll(valuesIn(Files.readString(file.toPath(), ISO_8859_1)));
            }
        } catch (NoSuchFileException e) {
            return found;
        }
        return found;
    }

    private static <T> T call(TestCluster cluster, int node, BiFunction<Channel, Caller, T> call) {
        var own = cluster.node(node).node;
        var channel = Loopback.channel(cluster.config(node).network().internalPort());
        try {
            return call.apply(channel, new NodeIdentity(own.clusterId(), new BrokerId(2)).callerTo(own.nodeId()));
        } finally {
            channel.shutdownNow();
        }
    }

    private static ListHoldingsResponse list(TestCluster cluster, int node, ByteString topic) {
        var request = ListHoldingsRequest.newBuilder().setTopicId(topic);
        return call(
                cluster,
                node,
                (channel, caller) -> BrokerTrashServiceGrpc.newBlockingStub(channel)
                        .listHoldings(request.setCaller(caller).build()));
    }

    private static Set<String> read(TestCluster cluster, int node, Holding held) {
        var request = ReadTrashRequest.newBuilder()
                .setTopicId(held.getTopicId())
                .setFromOffset(held.getRanges(0).getStartOffset())
                .setEndOffset(held.getRanges(0).getEndOffset())
                .setMaxBytes(1 << 20);
        var read = call(
                cluster,
                node,
                (channel, caller) -> BrokerTrashServiceGrpc.newBlockingStub(channel)
                        .readTrash(request.setCaller(caller).build()));
        assertEquals(request.getEndOffset(), read.getNextOffset());
        return valuesIn(read.getBatches().toString(ISO_8859_1));
    }

    private static void erase(TestCluster cluster, TrashRequest.Erasure erasure) {
        var command = new MetadataCommand.AlterTrash(
                Uuids.newRequestId(), new TrashRequest.Erase(List.of(erasure), Long.MAX_VALUE));
        var request = ProposeRequest.newBuilder().setCommand(ByteString.copyFrom(CommandCodec.encode(command)));
        var answer = call(
                cluster,
                1,
                (channel, caller) -> ControllerServiceGrpc.newBlockingStub(channel)
                        .propose(request.setCaller(caller).build()));
        assertTrue(answer.getReply().hasDone(), answer::toString);
    }
}
