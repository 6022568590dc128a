package io.weirlog.metadata.core;

import static io.weirlog.metadata.RegistrationBuilder.registration;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.balance.Survey;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.ItemResult;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.NodeRoom;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The machine gives a node no more than the room that it has registered.
class RoomTest {
    private static final long MIB = 1 << 20;

    private Cluster cluster = new Cluster();

    /// Starts one broker for each number, with room for so many files.
    private void start(int... files) {
        cluster = new Cluster();
        cluster.raiseLevel(Feature.NODE_ROOM.since());
        for (int i = 0; i < files.length; i++) {
            cluster.accepted(registration(i + 1, new UUID(2, i))
                    .endpoints(Map.of("client", new Endpoint("broker", 7171)))
                    .features(FeatureRange.SUPPORTED)
                    .build());
            cluster.accepted(room(i + 1, 1024 * MIB, files[i]));
        }
    }

    private static MetadataCommand room(int node, long heapBytes, long files) {
        return new MetadataCommand.RegisterRoom(
                Commands.request(), new BrokerId(node), new NodeRoom(heapBytes, 10_000, files));
    }

    private int replicas(int broker) {
        return cluster.state().replicaCount(new BrokerId(broker));
    }

    private ItemResult move(int partition, int... target) {
        var brokers = Arrays.stream(target).mapToObj(BrokerId::new).toList();
        var move = new ReplicaMove(new TopicPartition(cluster.topic().id(), partition), Optional.of(brokers));
        var reply = cluster.accepted(new MetadataCommand.AlterReassignments(Commands.request(), List.of(move), false))
                .reply();
        return ((MetadataReply.Batch) reply).results().getFirst();
    }

    @Test
    void aTopicIsCreatedExactlyIfSomePlacementFits() {
        for (int seed = 0; seed < 1_000; seed++) {
            var random = new Random(seed);
            int[] files = random.ints(1 + random.nextInt(5), 0, 12).toArray();
            int partitions = 1 + random.nextInt(12);
            int factor = 1 + random.nextInt(files.length);
            start(files);
            var reply = cluster.apply(Commands.create("t", partitions, factor)).reply();
            assertEquals(
                    fits(files.clone(), partitions, factor),
                    reply instanceof MetadataReply.TopicCreated,
                    "seed " + seed);
            for (int i = 0; i < files.length; i++) {
                assertTrue(replicas(i + 1) <= files[i], "seed " + seed);
            }
        }
    }

    /// Gives each partition the brokers with the most slots, which finds a placement if there is one.
    private static boolean fits(int[] slots, int partitions, int factor) {
        for (int partition = 0; partition < partitions; partition++) {
            Arrays.sort(slots);
            IntStream.range(slots.length - factor, slots.length).forEach(i -> slots[i]--);
        }
        return Arrays.stream(slots).allMatch(left -> left >= 0);
    }

    @Test
    void aRefusedRequestSucceedsOnceThereIsRoom() {
        start(5);
        cluster.accepted(Commands.create("t", 4, 1));
        var grow = new MetadataCommand.CreatePartitions(Commands.request(), new TopicRef.ByName("t"), 6, List.of());
        var refusal = cluster.rejection(grow);
        assertEquals(RejectReason.NO_ROOM, refusal.reason());
        assertEquals(
                "node 1 has no room for 2 more replicas: it has 4, and its limit of open files allows 5; raise that"
                        + " limit (LimitNOFILE, ulimit -n), add brokers, or delete topics",
                refusal.message());
        cluster.accepted(room(1, 1024 * MIB, 6));
        cluster.accepted(grow);
    }

    @Test
    void aClusterBeyondItsRoomGoesOn() {
        start(10);
        cluster.accepted(Commands.create("t", 10, 1));
        cluster.accepted(room(1, 0, 0));
        assertEquals(
                RejectReason.TOPIC_ALREADY_EXISTS,
                cluster.rejection(Commands.create("t", 10, 1)).reason());
        cluster.accepted(Commands.create(ReservedTopics.OFFSETS, 16, 1));
        cluster.accepted(Commands.delete("t"));
    }

    @Test
    void aFullBrokerDoesNotStopTheOthers() {
        start(1_000, 1_000);
        cluster.accepted(room(1, MIB, 1_000));
        cluster.accepted(Commands.create("t", 400, 1));
        int held = replicas(1);
        assertEquals(0, cluster.state().room().slots(new BrokerId(1)));
        cluster.accepted(Commands.create("u", 50, 1));
        assertTrue(cluster.rejection(Commands.create("v", 500, 1)).message().startsWith("node 1 has no room"));
        cluster.accepted(room(1, MIB / 2, 1_000));
        cluster.accepted(Commands.create("v", 500, 1));
        assertEquals(held, replicas(1));
    }

    @Test
    void otherStateTakesOnlyFreeSlots() {
        start(1_000, 1_000);
        cluster.accepted(Commands.create("t", 10, 1));
        var full = new BrokerId(1);
        cluster.accepted(
                new MetadataCommand.RegisterRoom(Commands.request(), full, new NodeRoom(MIB, 10_000, 1_000, MIB)));
        assertEquals(0, cluster.state().room().slots(full));
        assertTrue(cluster.rejection(Commands.create("u", 1, 2)).message().contains("1 MiB of segments"));
        cluster.accepted(Commands.create("u", 500, 1));
        assertEquals(5, replicas(1));
    }

    @Test
    void aControllerMustHoldTheMetadataUntilItLeaves() throws Exception {
        start(10_000);
        var id = new BrokerId(9);
        var life = new UUID(9, 9);
        assertEquals(
                RejectReason.BROKER_NOT_FOUND,
                cluster.rejection(room(9, MIB, 0)).reason());
        cluster.accepted(new MetadataCommand.RegisterController(
                Commands.request(), id, life, Map.of("raft", new Endpoint("c", 7173)), FeatureRange.SUPPORTED));
        assertEquals(
                RejectReason.INVALID_BROKER, cluster.rejection(room(9, -1, 0)).reason());
        cluster.accepted(room(9, MIB, 0));
        assertEquals(
                cluster.state().rooms(),
                SnapshotCodec.decode(SnapshotCodec.encode(cluster.state())).rooms());
        cluster.accepted(Commands.create("t", 100, 1));
        var large = Commands.create("large", 9_000, 1);
        assertTrue(cluster.rejection(large).message().startsWith("node 9 has no room for more metadata"));
        cluster.accepted(new MetadataCommand.UnregisterController(Commands.request(), id, life));
        cluster.accepted(large);
    }

    @Test
    void aMoveNeedsASlotUnlessItRelievesABrokerBeyondItsRoom() {
        start(3, 0, 0);
        cluster.accepted(Commands.create("t", 3, 1));
        assertInstanceOf(ItemResult.Refused.class, move(0, 2));
        cluster.accepted(room(1, 1024 * MIB, 2));
        assertInstanceOf(ItemResult.Refused.class, move(0, 1, 2));
        assertInstanceOf(ItemResult.Refused.class, move(0, 2, 3));
        assertInstanceOf(ItemResult.Accepted.class, move(0, 2));
        assertInstanceOf(ItemResult.Accepted.class, move(0, 1));
    }

    @Test
    void plansAvoidAFullBroker() {
        start(6, 0, 0);
        cluster.accepted(Commands.create("t", 6, 1));
        cluster.accepted(room(3, 1024 * MIB, 6));
        var full = new BrokerId(2);
        for (var plan : List.of(
                ReassignmentPlan.resize(cluster.state(), cluster.topic(), 2),
                ReassignmentPlan.spread(
                        cluster.state(),
                        cluster.topic(),
                        List.copyOf(cluster.state().brokers().keySet())),
                cluster.evacuation(new BrokerId(1), Survey.NONE, _ -> false))) {
            var moves = assertInstanceOf(ReassignmentPlan.Planned.class, plan).moves();
            assertEquals(
                    Set.of(false),
                    Set.copyOf(moves.stream()
                            .map(move -> move.target().contains(full))
                            .toList()));
        }
    }

    @Test
    void noRoomIsRegisteredBelowItsLevel() {
        cluster.register(1);
        assertEquals(
                RejectReason.UNSUPPORTED_FEATURE_LEVEL,
                cluster.rejection(room(1, MIB, 1)).reason());
    }
}
