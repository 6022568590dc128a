package io.weirlog.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.KeyHash;
import io.weirlog.server.Uuids;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.Acks;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Record;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.WriteRequest;
import io.weirlog.v1.WriteResponse;
import io.weirlog.wire.Problems;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Puts and Writes that a ticket turns into one append.
@VirtualTime
class TicketsTest {
    private static final String TOPIC = "jobs";
    /// With two partitions, this key belongs to the second.
    private static final String KEY = IntStream.range(0, 100)
            .mapToObj(Integer::toString)
            .filter(key -> KeyHash.partition(key.getBytes(StandardCharsets.UTF_8), 2) == 1)
            .findFirst()
            .orElseThrow();

    private static WriteRequest.Builder request(String value, ByteString ticket) {
        var record = Record.newBuilder().setKey(ByteString.copyFromUtf8(KEY)).setValue(ByteString.copyFromUtf8(value));
        return WriteRequest.newBuilder()
                .setRequestId(Uuids.bytes(UUID.randomUUID()))
                .setTicket(ticket)
                .addRecords(TopicRecords.newBuilder().setTopic(TOPIC).addRecords(record));
    }

    private static WriteResponse write(VirtualNode node, WriteRequest.Builder request) {
        return node.transactions().write(request.build());
    }

    private static void put(WeirlogClient client, String value) {
        client.queues().put(List.of(ProducerRecord.of(TOPIC, KEY, value)));
    }

    private static void grow(VirtualNode node) {
        node.admin()
                .createPartitions(CreatePartitionsRequest.newBuilder()
                        .setName(TOPIC)
                        .setPartitions(2)
                        .build());
    }

    private static VirtualCluster ofOne(Map<String, String> configs, int partitions) {
        var cluster = new VirtualCluster(1, 1).startAll();
        cluster.node(1).createTopic(TOPIC, partitions, configs);
        return cluster;
    }

    @Test
    void aPutTakesOneSync() {
        var cluster = ofOne(Map.of(), 3);
        var node = cluster.node(1);
        var faults = cluster.disk(1).faults();
        var syncs = new ArrayList<Integer>();
        for (int i = 0; i < 61; i++) {
            int before = faults.syncs();
            node.client().queues().put(List.of(ProducerRecord.of(TOPIC, "job")));
            syncs.add(faults.syncs() - before);
        }
        // Many puts also meet a checkpoint, because a simulated node has a tiny journal.
        assertEquals(1, Collections.min(syncs), syncs::toString);
        for (int partition = 0; partition < 3; partition++) {
            assertTrue(node.committedValues(TOPIC, partition).size() >= 20, "jobs without a key are spread");
        }
    }

    /// A proxy's repetition is not marked as in doubt.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRepetitionFindsItsFirstAttemptUnderANewLeaderAndWithMorePartitions(boolean inDoubt) {
        var cluster = VirtualCluster.ofThree(TOPIC, 1);
        var ticket = write(cluster.node(1), request("first", ByteString.EMPTY)).getTicket();
        var request = request("once", ticket);
        var first = write(cluster.node(2), request);
        assertFalse(first.getRepeated());
        int leader =
                cluster.node(1).describe(TOPIC).getPartitions(0).getLeader().getBrokerId();
        cluster.crash(leader);
        cluster.runFor(Duration.ofSeconds(20));
        var other = cluster.node(leader % 3 + 1);
        grow(other);
        cluster.runFor(Duration.ofSeconds(1));

        var again = write(other, request.setInDoubt(inDoubt));
        assertTrue(again.getRepeated());
        assertEquals(first.getRecordsList(), again.getRecordsList());
        write(other, request("next", again.getTicket()));
        assertEquals(List.of("first", "once"), other.committedValues(TOPIC, 0));
        assertEquals(List.of("next"), other.committedValues(TOPIC, 1));
    }

    /// A proxy has repeated the call, and the client has fallen back to a transaction.
    @Test
    void aStalledAttemptIsRefusedAsItsRepetitionWas() {
        var cluster = new VirtualCluster(3, 1).startAll();
        cluster.createTopic(TOPIC, 3);
        var leader = cluster.node(2);
        int partition = leader.describe(TOPIC).getPartitionsList().stream()
                .filter(described -> described.getLeader().getBrokerId() == 2)
                .findFirst()
                .orElseThrow()
                .getPartition();
        var request = request(
                "once", write(leader, request("first", ByteString.EMPTY)).getTicket());
        request.getRecordsBuilder(0).setPartition(partition);
        cluster.cut(3, 1);
        var more = CreatePartitionsRequest.newBuilder().setName(TOPIC).setPartitions(4);
        Thread.startVirtualThread(() -> leader.admin().createPartitions(more.build()));
        cluster.runFor(Duration.ofMillis(200));

        assertTrue(write(leader, request).getTicketRefused());
        assertTrue(write(cluster.node(3), request).getTicketRefused(), "by a broker that knows of three partitions");
    }

    @Test
    void aRepetitionKeepsItsTicketWhileThePartitionTakesNoRecords() {
        var cluster = VirtualCluster.ofThree(TOPIC, 1);
        int leader =
                cluster.node(1).describe(TOPIC).getPartitions(0).getLeader().getBrokerId();
        var node = cluster.node(leader);
        node.client().admin().alterTopic(TOPIC, Map.of("min.insync.replicas", "3"), Set.of());
        var request =
                request("once", write(node, request("first", ByteString.EMPTY)).getTicket());
        write(node, request);
        cluster.kill(leader % 3 + 1);
        cluster.runFor(Duration.ofSeconds(20));

        assertTrue(write(node, request).getRepeated());

        assertEquals(List.of("first", "once"), node.committedValues(TOPIC, 0));
    }

    @Test
    void aTicketThatAnotherRequestHasUsedIsRefused() {
        var node = ofOne(Map.of(), 1).node(1);
        var shared = write(node, request("first", ByteString.EMPTY)).getTicket();
        var next = write(node, request("one", shared)).getTicket();

        assertTrue(write(node, request("other", shared)).getTicketRefused());
        write(node, request("two", next));
        assertTrue(write(node, request("other", shared)).getTicketRefused());

        assertEquals(List.of("first", "one", "two"), node.committedValues(TOPIC, 0));
    }

    @Test
    @Tag("slow")
    void aTicketIsRefusedIfThePartitionHasNoRoomForItsProducer() {
        var node = new VirtualCluster(1, 1)
                .withLimits(1, 34 << 20, 100_000)
                .startAll()
                .node(1);
        node.createTopic(TOPIC, 1, Map.of());
        var ticket = write(node, request("first", ByteString.EMPTY)).getTicket();
        var append = AppendRequest.newBuilder().setTopic(TOPIC).setPartition(0).setAcks(Acks.ACKS_NONE);
        append.getRecordsBuilder().addRecordsBuilder();
        var full = assertThrows(StatusRuntimeException.class, () -> {
            for (int i = 0; i < 100_000; i++) {
                append.getProducerBuilder().setClientId("writer-" + i);
                node.producer().append(append.build());
            }
        });
        assertEquals(
                ErrorReason.ERROR_REASON_OVERLOADED,
                Problems.fromThrowable(full).getReason());

        assertTrue(write(node, request("second", ticket)).getTicketRefused());
    }

    @Test
    void aPutFollowsALoweredLimit() {
        var node = ofOne(Map.of(), 1).node(1);
        put(node.client(), "first");
        node.client().admin().alterTopic(TOPIC, Map.of("max.message.bytes", "2000"), Set.of());

        node.client().queues().put(Collections.nCopies(9, ProducerRecord.of(TOPIC, KEY, "x".repeat(500))));

        assertEquals(10, node.committedValues(TOPIC, 0).size());
    }

    @Test
    void theLibraryStoresAJobOnceIfItsAnswerIsLostWhileTheTopicGrows() {
        var cluster = VirtualCluster.ofThree(TOPIC, 1);
        int leader =
                cluster.node(1).describe(TOPIC).getPartitions(0).getLeader().getBrokerId();
        var other = cluster.node(leader % 3 + 1);
        try (var client = WeirlogClient.connect(cluster.clientAddresses())) {
            put(client, "first");
            // The leader stores the job, but cannot acknowledge it before the attempt times out.
            int follower = (leader + 1) % 3 + 1;
            cluster.pause(follower);
            var doubtful =
                    CompletableFuture.runAsync(() -> put(client, "once"), Executors.newVirtualThreadPerTaskExecutor());
            cluster.runFor(Duration.ofMillis(100));
            assertFalse(doubtful.isDone());
            cluster.kill(leader);
            cluster.resume(follower);
            cluster.start(leader);
            grow(other);
            doubtful.join();
            cluster.awaitServing();
            put(client, "next");
        }
        assertEquals(1, Collections.frequency(other.committedValues(TOPIC, 0), "once"));
        assertEquals(List.of("next"), other.committedValues(TOPIC, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRefusedRepetitionDoesNotDenyItsFirstAttempt(boolean inDoubt) {
        var node = ofOne(Map.of(), 1).node(1);
        var request =
                request("small", write(node, request("first", ByteString.EMPTY)).getTicket());
        var records = request.getRecordsBuilder(0);
        records.addRecords(records.getRecords(0).toBuilder().setValue(ByteString.copyFromUtf8("x".repeat(3_000))));
        write(node, request);
        node.client().admin().alterTopic(TOPIC, Map.of("max.message.bytes", "2000"), Set.of());
        var failure = assertThrows(StatusRuntimeException.class, () -> write(node, request.setInDoubt(inDoubt)));
        assertEquals("UNKNOWN", Problems.fromThrowable(failure).getMetadataOrThrow(Problems.OUTCOME_KEY));
    }

    @Test
    void aPutFollowsChangesOfItsTopicAtOnce() {
        var node = ofOne(Map.of(), 1).node(1);
        put(node.client(), "first");
        grow(node);
        put(node.client(), "moved");
        assertEquals(List.of("moved"), node.committedValues(TOPIC, 1));

        node.deleteTopic(TOPIC);
        node.createTopic(TOPIC, 2, Map.of("max.message.bytes", "2000"));
        put(node.client(), "anew");
        node.client().queues().put(Collections.nCopies(9, ProducerRecord.of(TOPIC, KEY, "x".repeat(500))));
        var failure = assertThrows(WeirlogException.class, () -> put(node.client(), "x".repeat(3_000)));
        assertEquals(ErrorReason.ERROR_REASON_RECORD_TOO_LARGE, failure.reason());
        assertEquals(10, node.committedValues(TOPIC, 1).size());
    }

    @Test
    void aTicketIsNeitherIssuedNorUsedWhileOlderBrokersMayRun() {
        ByteString foreign;
        try (var cluster = ofOne(Map.of(), 1)) {
            foreign = write(cluster.node(1), request("first", ByteString.EMPTY)).getTicket();
            var damaged = request("never", foreign.substring(0, 3));
            var failure = assertThrows(StatusRuntimeException.class, () -> write(cluster.node(1), damaged));
            assertEquals(
                    ErrorReason.ERROR_REASON_INVALID_REQUEST,
                    Problems.fromThrowable(failure).getReason());
        }
        var node = new VirtualCluster(1, 1).withFeatureLevel(6).startAll().node(1);
        node.createTopic(TOPIC, 1, Map.of());
        var request = request("once", foreign);
        assertEquals(ByteString.EMPTY, write(node, request).getTicket());
        assertTrue(write(node, request.setInDoubt(true)).getRepeated());
        assertEquals(List.of("once"), node.committedValues(TOPIC, 0));
    }
}
