package io.weirlog.metadata.core;

import static io.weirlog.metadata.RegistrationBuilder.registration;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.balance.Survey;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.CordonAction;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.image.Cordon;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CordonTest {
    private static final BrokerId ONE = new BrokerId(1);
    private static final UUID A = new UUID(0, 1);
    private static final UUID B = new UUID(0, 2);

    private final Cluster cluster = new Cluster();

    @BeforeEach
    void start() {
        cluster.raiseLevel(3);
        register(cluster, 1, Optional.empty(), A, B);
        cluster.register(2, 3);
    }

    private static void register(Cluster in, int broker, Optional<String> rack, UUID... directories) {
        in.accepted(registration(broker, UUID.randomUUID())
                .rack(rack)
                .directories(List.of(directories))
                .build());
    }

    private static MetadataCommand alter(CordonAction action, UUID... directories) {
        return new MetadataCommand.AlterCordon(Commands.request(), ONE, action, List.of(directories));
    }

    private Cordon after(CordonAction action, UUID... directories) {
        cluster.accepted(alter(action, directories));
        return MetadataImage.of(cluster.state()).broker(ONE).orElseThrow().cordon();
    }

    private static List<ReassignmentPlan.Move> moves(ReassignmentPlan plan) {
        return assertInstanceOf(ReassignmentPlan.Planned.class, plan, plan::toString)
                .moves();
    }

    private static void assertSays(String part, Object answer) {
        assertTrue(answer.toString().contains(part), answer::toString);
    }

    @Test
    void actionsChangeOnlyWhatTheyName() throws Exception {
        assertEquals(new Cordon(false, List.of(A), List.of(A)), after(CordonAction.EVACUATE, A));
        assertEquals(new Cordon(true, List.of(A), List.of(A)), after(CordonAction.CORDON));
        assertEquals(
                cluster.state().brokers(),
                SnapshotCodec.decode(SnapshotCodec.encode(cluster.state())).brokers());
        assertEquals(new Cordon(false, List.of(A, B), List.of(A)), after(CordonAction.REPLACE, B, A));
        assertEquals(new Cordon(false, List.of(A, B), List.of()), after(CordonAction.CORDON, A));
        assertEquals(new Cordon(false, List.of(B), List.of()), after(CordonAction.UNCORDON, A));
        assertEquals(Cordon.NONE, after(CordonAction.REPLACE));
    }

    @Test
    void aCordonOutlastsRestartsAndAnUnmountedDisk() {
        after(CordonAction.CORDON, A, B);
        register(cluster, 1, Optional.empty(), A);
        register(cluster, 1, Optional.empty(), A, B);

        assertFalse(cluster.state().acceptsReplicas(ONE));
    }

    @Test
    void otherActionsKeepTheEvacuationOfAnUnmountedDisk() {
        after(CordonAction.EVACUATE, B);
        register(cluster, 1, Optional.empty(), A);

        assertEquals(new Cordon(true, List.of(B), List.of(B)), after(CordonAction.CORDON));
        assertEquals(new Cordon(true, List.of(B), List.of(B)), after(CordonAction.UNCORDON, A));
        assertEquals(Cordon.NONE, after(CordonAction.REPLACE));
    }

    @Test
    void badRequestsAreRefused() {
        assertSays("has no data directory", cluster.rejection(alter(CordonAction.CORDON, new UUID(9, 9))));
        assertSays("another one that is not cordoned", cluster.rejection(alter(CordonAction.EVACUATE, A, B)));
        assertSays("a data directory to empty", cluster.rejection(alter(CordonAction.EVACUATE)));
        assertSays("needs feature level 3", new Cluster().rejection(alter(CordonAction.CORDON)));
    }

    @Test
    void noPlacementUsesACordonedBroker() {
        after(CordonAction.CORDON);
        cluster.accepted(Commands.create("t", 6, 2));
        var state = cluster.state();
        var topic = cluster.topic();
        var two = new BrokerId(2);
        var move = new ReplicaMove(new TopicPartition(topic.id(), 0), Optional.of(List.of(ONE)));

        assertEquals(0, state.load(ONE).replicas());
        assertEquals(List.of(), ReassignmentPlan.growth(state, topic, 3));
        assertSays("cordoned brokers [1]", cluster.rejection(Commands.create("u", 1, 3)));
        assertSays("cordoned brokers [1]", cluster.evacuation(two, Survey.NONE, _ -> false));
        assertSays("cordoned brokers [1]", ReassignmentPlan.resize(state, topic, 3));
        assertSays("1 is cordoned", ReassignmentPlan.spread(state, topic, List.of(ONE, two)));
        assertSays(
                "1 is cordoned",
                cluster.apply(new MetadataCommand.AlterReassignments(Commands.request(), List.of(move), true))
                        .reply());
        assertSays(
                "1 is cordoned",
                cluster.rejection(new MetadataCommand.CreatePartitions(
                        Commands.request(), new TopicRef.ByName("t"), 7, List.of(List.of(ONE, two)))));
    }

    @Test
    void aCordonedBrokerLeadsAndCanGiveUpInternalTopics() {
        cluster.create("t", 3, Map.of());
        after(CordonAction.CORDON);

        assertEquals(Optional.of(ONE), cluster.partition().leader());
        assertEquals(
                "[2, 3]",
                moves(cluster.evacuation(ONE, Survey.NONE, _ -> true))
                        .getFirst()
                        .target()
                        .toString());
    }

    @Test
    void fewerReplicasKeepThoseInSyncAndTheMinimum() {
        cluster.create("t", 3, Map.of("min.insync.replicas", "2"));
        cluster.alterIsr(1, 1, 3);
        after(CordonAction.CORDON);

        assertEquals(
                "[1, 3]",
                moves(ReassignmentPlan.resize(cluster.state(), cluster.topic(), 2))
                        .getFirst()
                        .target()
                        .toString());
        assertSays("min.insync.replicas=2", ReassignmentPlan.resize(cluster.state(), cluster.topic(), 1));
        assertSays("not 0", ReassignmentPlan.resize(cluster.state(), cluster.topic(), 0));
    }

    @Test
    void anyResizeOnlyAddsOrDropsAndKeepsRacks() {
        for (int from = 1; from <= 6; from++) {
            var racked = new Cluster();
            IntStream.range(0, 6).forEach(broker -> register(racked, broker, Optional.of("rack-" + broker % 3)));
            racked.accepted(Commands.create("t", 12, from));
            for (int to = 1; to <= 6; to++) {
                var moves = moves(ReassignmentPlan.resize(racked.state(), racked.topic(), to));
                assertEquals(from == to ? 0 : 12, moves.size());
                for (var move : moves) {
                    assertEquals(to, Set.copyOf(move.target()).size(), move::toString);
                    assertEquals(
                            Math.min(from, to),
                            move.target().stream()
                                    .filter(move.current()::contains)
                                    .count(),
                            move::toString);
                    assertEquals(
                            Math.min(3, to),
                            move.target().stream()
                                    .map(id -> id.value() % 3)
                                    .distinct()
                                    .count(),
                            move::toString);
                }
            }
        }
    }
}
