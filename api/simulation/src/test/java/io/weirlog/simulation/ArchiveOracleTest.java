package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Durability;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.HostPort;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.wire.Payload;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// The leader of a compacted topic owes uploads after an unclean election, unless it has lost its whole backup.
class ArchiveOracleTest {
    private static final ClassLoader CLASSES = new PatchedClasses(List.of(), Map.of());

    @Test
    void aLeaderWithoutAnyRecordOfItsBackupWaitsForAnOperator() throws Exception {
        play(false);
    }

    @Test
    void aLeaderWithARecordOfItsBackupOwesUploads() throws Exception {
        play(true);
    }

    @SuppressWarnings("unchecked")
    private static void play(boolean keepsRecord) throws ReflectiveOperationException {
        var scenario = Class.forName(UncleanLeader.class.getName(), true, CLASSES)
                .getConstructor()
                .newInstance();
        ((Consumer<Boolean>) scenario).accept(keepsRecord);
    }

    /// A follower misses all archived records or all but one, and is elected. The JDK's types let the test call this
    /// in [PatchedClasses].
    public static final class UncleanLeader implements Consumer<Boolean> {
        private static final TopicPartition ID = new TopicPartition(ClusterSim.TOPIC, 0);
        private static final long SETTLE_MICROS = 3_000_000;

        private final ClusterSim cluster =
                new ClusterSim("", new SimWorld(0, Optional.empty()), plan(), new SimSwitches(), Optional.empty());
        private final SimArchive archive = cluster.archive.orElseThrow();
        private int records;

        @Override
        public void accept(Boolean keepsRecord) {
            cluster.clients.enter(() -> {
                start();
                electShortLog(keepsRecord);
                if (keepsRecord) {
                    checkOwesUploads();
                } else {
                    checkWaitsForOperator();
                }
                assertEquals(cluster.oracle.committedEnd(ID), archivedEnd());
                assertEquals(Optional.empty(), archive.unrest());
            });
        }

        private void start() {
            cluster.setCalm(true);
            cluster.activities().addAll(List.of(archive, new SimCompaction(cluster)));
            new SimSetUp(cluster).setUp();
            cluster.nodes().forEach(SimNode::start);
            cluster.controller.start();
            cluster.runFor(SETTLE_MICROS);
        }

        private void electShortLog(boolean keepsRecord) {
            var first = leader();
            var second = cluster.node(3 - first.number());
            if (keepsRecord) {
                append(1);
            }
            second.stayAway(true);
            second.kill();
            append(2);
            assertEquals(records, archivedEnd());
            first.stayAway(true);
            first.kill();
            second.start();
            cluster.runFor(SETTLE_MICROS);
            assertEquals(second, leader());
        }

        private void checkOwesUploads() {
            archive.store.refusePuts(_ -> true);
            append(4);
            assertTrue(archive.unrest().orElseThrow().contains("not archived"));
            archive.store.refusePuts(_ -> false);
            cluster.runFor(SETTLE_MICROS);
        }

        private void checkWaitsForOperator() {
            append(4);
            assertEquals(2, archivedEnd());
            assertEquals(Optional.empty(), archive.unrest());

            cluster.node(3 - leader().number()).start();
            for (var isOn : List.of(false, true)) {
                cluster.alterConfig(TopicConfigs.REMOTE_STORAGE_ENABLE, isOn);
                cluster.runFor(SETTLE_MICROS);
            }
        }

        private void append(int count) {
            var host = HostPort.find(leader().life().orElseThrow().partitions(), ID)
                    .orElseThrow();
            var batch = new RecordBatchBuilder(Compression.NONE, 128);
            for (var i = 0; i < count; i++) {
                records++;
                batch.append(records, ByteBuffer.allocate(4).putInt(records).array(), new byte[1], List.of());
            }
            host.later(() -> {
                host.collect(new AppendCommand(
                        Payload.of(batch.build()), count, Acks.ALL, Optional.empty(), 60_000_000_000L, _ -> {}));
                host.endTurn();
            });
            cluster.runFor(SETTLE_MICROS);
        }

        private SimNode leader() {
            return cluster.node(
                    cluster.latestPartition(ID).leader().orElseThrow().value());
        }

        private long archivedEnd() {
            return archive.oracle.truth(ID).end();
        }

        private static SimPlan plan() {
            Set<Ingredient> ingredients = Set.of(Workload.ARCHIVE, Workload.COMPACTION, Fault.UNCLEAN_ELECTION);
            return new SimPlan(
                    ingredients,
                    /* nodes= */ 2,
                    /* partitions= */ 1,
                    /* replicas= */ 2,
                    /* inSyncMin= */ 1,
                    Durability.FSYNC,
                    /* isLong= */ false,
                    /* faultEveryMicros= */ 1,
                    /* calmMicros= */ 0,
                    /* sessionMillis= */ 500,
                    /* lagMillis= */ 1_000,
                    /* syncMicros= */ 200,
                    /* appendEveryMicros= */ 1,
                    /* inFlightMax= */ 1,
                    /* throttlesMoves= */ false,
                    Optional.empty(),
                    Optional.of(ArchivePlan.of(new Random(0), ingredients).later(ArchivePlan.KEEP_MILLIS)),
                    Optional.empty(),
                    /* tellsEveryEvent= */ false);
        }
    }
}
