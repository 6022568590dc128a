package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.RegistrationBuilder;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RejectReason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class GenerationRulesTest {
    private static final BrokerId ONE = new BrokerId(1);
    private static final UUID DISK = new UUID(5, 1);
    private static final UUID OTHER_DISK = new UUID(5, 2);

    private final Cluster cluster = new Cluster();
    private int starts;

    /// Broker 1 has recorded generation 7, and then all brokers have crashed together.
    private void crash(int replicas) {
        cluster.raiseLevel(3);
        start(List.of(DISK), Map.of(DISK, 0L));
        for (var broker = 2; broker <= replicas; broker++) {
            cluster.register(broker);
        }
        cluster.create("t", replicas, Map.of());
        cluster.accepted(record(DISK, 7));
        cluster.accepted(new MetadataCommand.FenceBrokers(
                Commands.request(),
                cluster.state().brokers().values().stream()
                        .map(broker -> new MetadataCommand.BrokerLife(broker.id(), broker.epoch()))
                        .toList()));
    }

    private void start(List<UUID> directories, Map<UUID, Long> generations) {
        cluster.accepted(registration(directories, generations));
    }

    /// That of a new process, which has seen all metadata so far.
    private MetadataCommand registration(List<UUID> directories, Map<UUID, Long> generations) {
        return RegistrationBuilder.registration(1, new UUID(7, ++starts))
                .directories(directories)
                .generations(generations)
                .metadataIndex(OptionalLong.of(cluster.state().index()))
                .build();
    }

    private MetadataCommand record(UUID directory, long generation) {
        return new MetadataCommand.RecordGeneration(Commands.request(), ONE, cluster.epoch(1), directory, generation);
    }

    /// A busy directory records one every few seconds, and each kept answer is part of every snapshot.
    @Test
    void recordedGenerationsLeaveNoAnswersBehind() {
        crash(2);
        var answers = cluster.state().requests().answers().size();
        var first = record(DISK, 8);
        cluster.accepted(first);
        for (var generation = 9; generation <= 100; generation++) {
            cluster.accepted(record(DISK, generation));
        }
        cluster.accepted(first);
        assertEquals(Map.of(DISK, 100L), cluster.state().generations(ONE));
        assertEquals(answers, cluster.state().requests().answers().size());
    }

    @Test
    void anOlderCopyIsNotElectedAndAnotherReplicaIs() {
        crash(2);
        start(List.of(DISK), Map.of(DISK, 6L));
        assertEquals(Optional.empty(), cluster.partition().leader());
        cluster.restart(2);
        assertEquals(List.of(new BrokerId(2)), cluster.partition().inSyncReplicas());
        assertEquals(Optional.of(new BrokerId(2)), cluster.partition().leader());
    }

    @Test
    void theRecordedGenerationOrALaterOneIsTrustedBesideANewDirectory() {
        crash(2);
        for (var generation : List.of(7L, 8L)) {
            start(List.of(DISK, OTHER_DISK), Map.of(DISK, generation, OTHER_DISK, 0L));
            assertEquals(Optional.of(ONE), cluster.partition().leader());
        }
    }

    @Test
    void aLateRegistrationOfAKilledProcessLeavesItsSuccessorInPlace() {
        crash(2);
        var late = registration(List.of(DISK), Map.of(DISK, 7L));
        start(List.of(DISK), Map.of(DISK, 7L));
        cluster.accepted(record(DISK, 8));
        var successor = cluster.epoch(1);

        assertEquals(RejectReason.STALE_BROKER_EPOCH, cluster.rejection(late).reason());
        assertEquals(successor, cluster.epoch(1));
        assertEquals(Optional.of(ONE), cluster.partition().leader());
    }

    @Test
    void aLateRegistrationCountsBelowTheFeatureLevel() {
        cluster.raiseLevel(2);
        var late = registration(List.of(DISK), Map.of());
        start(List.of(DISK), Map.of());
        cluster.accepted(late);
        assertEquals(cluster.state().index(), cluster.epoch(1).value());
    }

    @Test
    void anOnlyReplicaLeadsFromAnOlderCopy() {
        crash(1);
        start(List.of(DISK), Map.of(DISK, 0L));
        assertEquals(Optional.of(ONE), cluster.partition().leader());
    }

    @Test
    void aGenerationIsNeverLoweredAndOutlivesASnapshot() throws Exception {
        crash(2);
        start(List.of(DISK), Map.of(DISK, 2L));
        assertEquals(List.of(), cluster.accepted(record(DISK, 3)).events());
        var restored = SnapshotCodec.decode(SnapshotCodec.encode(cluster.state()));
        assertEquals(Map.of(DISK, 7L), restored.generations(ONE));
    }

    @Test
    void onlyRegisteredDirectoriesHaveGenerations() {
        crash(2);
        assertEquals(
                RejectReason.INVALID_BROKER,
                cluster.rejection(record(OTHER_DISK, 1)).reason());
        start(List.of(OTHER_DISK), Map.of(OTHER_DISK, 0L));
        assertEquals(Map.of(), cluster.state().generations());
    }

    @Test
    void nothingIsRecordedBelowTheFeatureLevel() {
        start(List.of(DISK), Map.of(DISK, 0L));
        assertEquals(
                RejectReason.UNSUPPORTED_FEATURE_LEVEL,
                cluster.rejection(record(DISK, 1)).reason());
    }
}
