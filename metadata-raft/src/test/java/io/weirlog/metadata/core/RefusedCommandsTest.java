package io.weirlog.metadata.core;

import static io.weirlog.metadata.RegistrationBuilder.registration;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.CordonAction;
import io.weirlog.metadata.command.ElectionKind;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.command.RebalanceRequest;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.NodeRoom;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.metadata.image.SiteImage;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/// A refused command leaves almost nothing in the metadata, however often it comes.
@Isolated("other tests would count as growth of the heap")
class RefusedCommandsTest {
    private static final int REPETITIONS = Integer.getInteger("weirlog.refusals", 100_000);
    private static final long MIB = 1 << 20;
    private static final BrokerId STRANGER = new BrokerId(99);
    private static final BrokerEpoch EPOCH = new BrokerEpoch(1);
    private static final UUID UNKNOWN = new UUID(9, 9);
    private static final TopicPartition NOWHERE = new TopicPartition(new TopicId(UNKNOWN), 0);
    private static final TopicRef TOPIC = new TopicRef.ByName("t");
    private static final String LONG_TEXT = "界".repeat(1_000);
    private static final Map<String, String> UNKNOWN_CONFIGS =
            Map.of("a" + LONG_TEXT, "1", "b" + LONG_TEXT, "1", "c" + LONG_TEXT, "1");

    /// These are refused only under the id of another request.
    private static final Set<Class<?>> ALWAYS_VALID =
            Set.of(MetadataCommand.FenceBrokers.class, MetadataCommand.CheckState.class);

    private final Cluster cluster = new Cluster();
    private final MetadataCommand first = Commands.create("t", 1, 1);

    private void found(int level) {
        cluster.raiseLevel(level);
        cluster.accepted(registration(1, UNKNOWN)
                .endpoints(Map.of("client", new Endpoint("broker", 7171)))
                .features(FeatureRange.SUPPORTED)
                .build());
        cluster.accepted(first);
    }

    private static List<Function<RequestId, MetadataCommand>> kinds() {
        var misplaced = misplaced();
        var move = new ReplicaMove(NOWHERE, Optional.empty());
        return List.of(
                id -> registration(2, UNKNOWN).requestId(id).endpoints(Map.of()).build(),
                id -> new MetadataCommand.FenceBroker(id, STRANGER, EPOCH),
                id -> new MetadataCommand.FenceBrokers(id, List.of()),
                id -> new MetadataCommand.UnfenceBroker(id, STRANGER, EPOCH),
                id -> new MetadataCommand.DrainBroker(id, STRANGER, EPOCH),
                id -> new MetadataCommand.CancelDrain(id, STRANGER, EPOCH),
                id -> new MetadataCommand.AlterCordon(id, STRANGER, CordonAction.CORDON, List.of()),
                id -> new MetadataCommand.RecordGeneration(id, STRANGER, EPOCH, UNKNOWN, 1),
                id -> new MetadataCommand.AssignDirectories(id, STRANGER, EPOCH, 0, Map.of()),
                id -> new MetadataCommand.AlterSettings(
                        id, Optional.empty(), UNKNOWN_CONFIGS, Set.of(), OptionalLong.empty(), 0),
                id -> new MetadataCommand.UnregisterBroker(id, STRANGER, EPOCH),
                id -> new MetadataCommand.AlterIsr(id, STRANGER, EPOCH, List.of()),
                id -> new MetadataCommand.ElectLeaders(id, ElectionKind.PREFERRED, Collections.nCopies(20, NOWHERE)),
                id -> new MetadataCommand.AlterReassignments(id, Collections.nCopies(20, move), false),
                id -> new MetadataCommand.AlterRebalance(
                        id, new RebalanceRequest.ChangeState(RebalanceImage.State.PAUSED)),
                id -> new MetadataCommand.AlterArchive(id, new ArchiveRequest.Claim(LONG_TEXT)),
                id -> new MetadataCommand.AlterTrash(
                        id, new TrashRequest.BeginRestore(NOWHERE.topicId(), misplaced, false)),
                id -> new MetadataCommand.AlterHistory(id, new HistoryRequest.Choose(NOWHERE, STRANGER)),
                id -> new MetadataCommand.AllocateProducerIds(id, STRANGER, EPOCH),
                id -> new MetadataCommand.ReserveSchemaIds(id, -2, -1),
                id -> new MetadataCommand.AlterSite(id, SiteImage.NONE.next(), true),
                id -> new MetadataCommand.CreateTopic(id, misplaced),
                id -> new MetadataCommand.DeleteTopic(id, "x".repeat(249)),
                id -> new MetadataCommand.CreateTopics(id, List.of(misplaced, misplaced)),
                id -> new MetadataCommand.DeleteTopics(id, Collections.nCopies(20, new TopicRef.ByName("missing"))),
                id -> new MetadataCommand.CreatePartitions(id, TOPIC, 2, misplaced.replicas()),
                id -> new MetadataCommand.AlterTopicConfigs(id, TOPIC, UNKNOWN_CONFIGS, Set.of()),
                id -> new MetadataCommand.RegisterController(id, STRANGER, UNKNOWN, Map.of(), FeatureRange.SUPPORTED),
                id -> new MetadataCommand.RegisterRoom(id, STRANGER, new NodeRoom(MIB, 1, 1)),
                id -> new MetadataCommand.UnregisterController(id, STRANGER, UNKNOWN),
                id -> new MetadataCommand.FinalizeFeatureLevel(id, 99),
                id -> new MetadataCommand.FinalizeWithRenames(id, 99),
                id -> new MetadataCommand.AlterAccess(id, new AccessRequest.DeleteUser(LONG_TEXT)),
                id -> new MetadataCommand.CheckState(id, Optional.empty()));
    }

    /// A topic that exists, on a broker that does not. Its rejection has the longest text.
    private static NewTopic misplaced() {
        return new NewTopic("t", NOWHERE.topicId(), 15, 1, Collections.nCopies(15, List.of(STRANGER)), Map.of());
    }

    private static RequestId requestOf(long user) {
        return new RequestId(Commands.request().value(), OptionalLong.of(user));
    }

    private MetadataCommand refuse(Function<RequestId, MetadataCommand> kind) {
        var command = kind.apply(requestOf(1));
        if (ALWAYS_VALID.contains(command.getClass())) {
            cluster.rejection(new MetadataCommand.DeleteTopic(command.requestId(), "missing"));
        }
        var applied = cluster.apply(command);
        assertEquals(List.of(), applied.events(), command::toString);
        assertFalse(applied.reply() instanceof MetadataReply.Done, command::toString);
        return command;
    }

    @Test
    void everyKindOfCommandIsTriedAndNoTextIsKept() {
        found(FeatureRange.SUPPORTED.max());
        int bytesBefore = SnapshotCodec.encode(cluster.state()).length;
        var tried = kinds().stream().map(kind -> refuse(kind).getClass()).collect(Collectors.toSet());

        assertEquals(Set.of(MetadataCommand.class.getPermittedSubclasses()), tried);
        int grownBytes = SnapshotCodec.encode(cluster.state()).length - bytesBefore;
        assertTrue(grownBytes < 64 * tried.size(), grownBytes + " bytes");
    }

    @Test
    @Tag("long")
    @Timeout(1200)
    void manyRefusalsOfEachKindLeaveTheHeapAsItWas() {
        found(FeatureRange.SUPPORTED.max());
        long before = liveBytes();
        long most = 0;
        for (var kind : kinds()) {
            var name = refuse(kind).getClass().getSimpleName();
            for (int i = 1; i < REPETITIONS; i++) {
                refuse(kind);
            }
            long grown = liveBytes() - before;
            assertTrue(grown < 10 * MIB, () -> name + " has left " + (grown >> 10) + " KiB");
            most = Math.max(most, grown);
        }
        System.out.println("refusals have left at most " + (most >> 10) + " KiB");
    }

    /// Voters of the last release hash these texts too, so they must stay until the level is raised.
    @Test
    @Tag("long")
    void theTextsThatALowerLevelKeepsTakeLittleHeap() throws Exception {
        found(FeatureRange.FLOOR);
        long before = liveBytes();
        for (int i = 0; i < 24_000; i++) {
            refuse(id -> new MetadataCommand.CreateTopic(id, misplaced()));
        }
        var loaded = SnapshotCodec.decode(SnapshotCodec.encode(cluster.state()));

        long eachBytes = (liveBytes() - before) / 2;
        assertTrue(eachBytes < 16 * MIB, (eachBytes >> 10) + " KiB");
        assertEquals(SnapshotCodec.hash(cluster.state()), SnapshotCodec.hash(loaded));
    }

    private static long liveBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    @Test
    void aRetryGetsTheFirstTextWhileThatHoldsAndTheReasonAfterwards() {
        found(FeatureRange.SUPPORTED.max());
        var again = Commands.create("t", 1, 1);
        var rejected = cluster.rejection(again);
        assertEquals(rejected, cluster.rejection(again));

        cluster.accepted(Commands.delete("t"));

        var later = cluster.rejection(again);
        assertEquals(RejectReason.TOPIC_ALREADY_EXISTS, later.reason());
        assertTrue(later.message().contains("(topic already exists)"), later::message);
        assertTrue(cluster.state().topics().byName("t").isEmpty());
    }

    @Test
    void theRaiseOfTheLevelDropsTheTexts() {
        found(FeatureRange.FLOOR);
        var command = new MetadataCommand.CreateTopic(Commands.request(), misplaced());
        var rejected = cluster.rejection(command);
        int bytesBefore = SnapshotCodec.encode(cluster.state()).length;
        assertEquals(rejected, cluster.rejection(command));

        cluster.raiseLevel(FeatureRange.SUPPORTED.max());

        assertTrue(SnapshotCodec.encode(cluster.state()).length < bytesBefore - 900);
        assertEquals(rejected, cluster.rejection(command));
    }

    @Test
    void oneUsersRefusalsDisplaceNoAnswerOfAnother() {
        found(FeatureRange.SUPPORTED.max());
        var others = new MetadataCommand.DeleteTopic(requestOf(2), "later");
        cluster.rejection(others);

        for (int i = 0; i < 10_000; i++) {
            refuse(id -> new MetadataCommand.DeleteTopic(id, "missing"));
        }

        assertTrue(cluster.state().requests().answers().size() < 10_000);
        cluster.create("later", 1, Map.of());
        assertEquals(RejectReason.TOPIC_NOT_FOUND, cluster.rejection(others).reason());
        assertInstanceOf(MetadataReply.TopicCreated.class, cluster.apply(first).reply());
    }
}
