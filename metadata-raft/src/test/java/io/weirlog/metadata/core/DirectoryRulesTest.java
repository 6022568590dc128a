package io.weirlog.metadata.core;

import static io.weirlog.metadata.RegistrationBuilder.registration;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.image.PartitionImage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Broker 1 has the last complete replicas of three partitions: one on each disk, and one in an unknown directory.
class DirectoryRulesTest {
    private static final BrokerId ONE = new BrokerId(1);
    private static final UUID A = new UUID(5, 1);
    private static final UUID B = new UUID(5, 2);

    private final Cluster cluster = new Cluster();

    private void prepare(String durability) {
        cluster.raiseLevel(4);
        start(Map.of(A, 0L, B, 0L), false);
        cluster.register(2);
        cluster.accepted(Commands.create("t", 3, 2, Map.of("min.insync.replicas", "1", "durability", durability)));
        cluster.accepted(assign(0, Map.of(id(0), Optional.of(A), id(1), Optional.of(B))));
        cluster.accepted(new MetadataCommand.RecordGeneration(Commands.request(), ONE, cluster.epoch(1), B, 7));
        cluster.fence(2);
    }

    private TopicPartition id(int partition) {
        return new TopicPartition(cluster.topic().id(), partition);
    }

    private MetadataCommand assign(long version, Map<TopicPartition, Optional<UUID>> changes) {
        return new MetadataCommand.AssignDirectories(Commands.request(), ONE, cluster.epoch(1), version, changes);
    }

    private void start(Map<UUID, Long> generations, boolean clean) {
        cluster.accepted(registration(1, new UUID(7, cluster.state().index()))
                .cleanlyStopped(clean ? Optional.of(cluster.epoch(1)) : Optional.empty())
                .directories(List.copyOf(generations.keySet()))
                .generations(generations)
                .build());
    }

    private Map<TopicPartition, UUID> recorded() {
        return cluster.state().replicaDirectories(ONE).byPartition();
    }

    @ParameterizedTest
    @CsvSource({
        "fsync, absent, false, [0]",
        "page-cache, absent, true, [0]",
        "page-cache, absent, false, []",
        "fsync, older, true, [0]",
        "fsync, older, false, []"
    })
    void onlyAReplicaInASoundDirectoryLeads(String durability, String loss, boolean clean, String led) {
        prepare(durability);
        start(loss.equals("absent") ? Map.of(A, 0L) : Map.of(A, 0L, B, 6L), clean);
        var leading = cluster.topic().partitions().stream()
                .filter(partition -> partition.leader().isPresent());
        assertEquals(led, leading.map(PartitionImage::partition).toList().toString());
    }

    @Test
    void aDelayedReportChangesNothing() throws Exception {
        prepare("fsync");
        cluster.accepted(assign(1, Map.of(id(0), Optional.empty(), id(9), Optional.of(A))));
        cluster.accepted(assign(1, Map.of(id(0), Optional.of(A))));
        var ofFormerLife = assign(2, Map.of(id(0), Optional.of(A)));
        start(Map.of(A, 0L, B, 7L), true);
        assertEquals(
                RejectReason.STALE_BROKER_EPOCH, cluster.rejection(ofFormerLife).reason());
        assertEquals(Map.of(id(1), B), recorded());
        assertEquals(
                cluster.state().replicaDirectories(),
                SnapshotCodec.decode(SnapshotCodec.encode(cluster.state())).replicaDirectories());
    }

    /// The estimate of the metadata's heap has no room for copies.
    @Test
    void aDecodedImageSharesItsIds() throws Exception {
        prepare("fsync");
        var image = SnapshotCodec.decode(SnapshotCodec.encode(cluster.state()));
        var topic = image.topics().byName("t").orElseThrow();
        var broker = Objects.requireNonNull(image.brokers().get(ONE));
        var table = image.replicaDirectories(ONE).byPartition();

        assertSame(topic.id(), table.firstKey().topicId());
        assertSame(broker.directories().get(broker.directories().indexOf(A)), table.get(id(0)));
        var replicas = topic.partitions().getFirst().replicas();
        assertSame(broker.id(), replicas.get(replicas.indexOf(ONE)));
    }

    @Test
    void aRecordEndsWithItsReplicaItsDirectoryOrItsTopic() {
        prepare("fsync");
        cluster.accepted(assign(1, Map.of(id(2), Optional.of(A))));
        cluster.unfence(2);
        cluster.alterIsr(1, 1, 2);
        var move = new ReplicaMove(id(0), Optional.of(List.of(new BrokerId(2))));
        cluster.accepted(new MetadataCommand.AlterReassignments(Commands.request(), List.of(move), false));
        start(Map.of(A, 0L), true);
        assertEquals(Map.of(id(2), A), recorded());
        cluster.accepted(new MetadataCommand.DeleteTopic(Commands.request(), new TopicRef.ByName("t")));
        assertEquals(Map.of(), recorded());
    }

    @Test
    void nothingIsRecordedBelowTheFeatureLevel() {
        start(Map.of(A, 0L), false);
        assertEquals(
                RejectReason.UNSUPPORTED_FEATURE_LEVEL,
                cluster.rejection(assign(0, Map.of())).reason());
    }
}
