package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.HostPort;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.directory.HighWatermarkCheckpoint;
import io.weirlog.wire.Payload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/// The oracle looks only between events. It accepts a watermark that a leader reached in its last event, and no other.
class ReplicaOracleTest {
    private static final ClassLoader CLASSES = new PatchedClasses(List.of(), Map.of());

    @Test
    void aLeaderCommitsAndClosesItsLogInOneEvent() throws Exception {
        assertEquals(1, committedAfterRestart(1, "closes"));
    }

    @Test
    void aLeaderCommitsAndDiesInOneEvent() throws Exception {
        assertEquals(1, committedAfterRestart(1, "dies"));
    }

    @Test
    void aLeaderCommitsAfterItsBrokerHasReleasedIt() throws Exception {
        assertEquals(1, committedAfterRestart(1, "released"));
    }

    @Test
    void aReleasedLeaderDoesNotExcuseAWatermarkThatItNeverReached() {
        var violation = assertThrows(RuntimeException.class, () -> committedAfterRestart(2, "released"));
        assertTrue(violation.toString().contains("watermark 1, nobody announced it"), violation::toString);
    }

    @Test
    void aSavedWatermarkThatNoLeaderReachedIsAViolation() {
        var violation = assertThrows(RuntimeException.class, () -> committedAfterRestart(2, "closes"));
        assertTrue(violation.toString().contains("watermark 1, nobody announced it"), violation::toString);
    }

    @SuppressWarnings("unchecked")
    private static int committedAfterRestart(int replicas, String ending) throws ReflectiveOperationException {
        var scenario = Class.forName(LastEvent.class.getName(), true, CLASSES)
                .getConstructor()
                .newInstance();
        return ((BiFunction<Integer, String, Integer>) scenario).apply(replicas, ending);
    }

    /// A leader appends a record in its last event, and restarts with a saved watermark after it. The record is
    /// committed only if the leader has no follower. The JDK's types let the test call this in [PatchedClasses].
    public static final class LastEvent implements BiFunction<Integer, String, Integer> {
        private static final TopicPartition ID = new TopicPartition(ClusterSim.TOPIC, 0);

        @Override
        public Integer apply(Integer replicas, String ending) {
            var world = new SimWorld(0, Optional.empty());
            var cluster = new ClusterSim("", world, plan(replicas), new SimSwitches(), Optional.empty());
            cluster.clients.enter(() -> play(cluster, ending));
            return cluster.oracle.truth(ID).committed.size();
        }

        private static void play(ClusterSim cluster, String ending) {
            cluster.setCalm(true);
            new SimSetUp(cluster).setUp();
            cluster.nodes().forEach(SimNode::start);
            cluster.controller.start();
            cluster.runFor(3_000_000);
            var leader = cluster.node(
                    cluster.latestPartition(ID).leader().orElseThrow().value());
            cluster.nodes().stream().filter(node -> !node.equals(leader)).forEach(SimNode::kill);
            var life = leader.life().orElseThrow();
            var host = HostPort.find(life.partitions(), ID).orElseThrow();
            var log = host.soundLog().orElseThrow();
            leader.stayAway(true);
            if (ending.equals("released")) {
                life.here(() -> HostPort.forget(life.partitions(), ID));
            }
            host.later(() -> {
                host.collect(oneRecord());
                host.endTurn();
                if (ending.equals("closes")) {
                    assertTrue(host.handover().take(log));
                } else {
                    leader.kill();
                }
            });
            cluster.runFor(10_000);
            leader.kill();
            assertEquals(List.of(), cluster.oracle.truth(ID).committed);
            try {
                for (var folder : leader.folders()) {
                    HighWatermarkCheckpoint.write(leader.disk(), folder, Map.of(ID, new Offset(1)));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            leader.start();
            cluster.runFor(2_000_000);
        }

        private static AppendCommand oneRecord() {
            var batch = new RecordBatchBuilder(Compression.NONE, 128);
            batch.append(0, null, new byte[1], List.of());
            return new AppendCommand(
                    Payload.of(batch.build()), 1, Acks.ALL, Optional.empty(), 60_000_000_000L, _ -> {});
        }

        private static SimPlan plan(int replicas) {
            return new SimPlan(
                    Set.of(),
                    /* nodes= */ replicas,
                    /* partitions= */ 1,
                    replicas,
                    /* inSyncMin= */ 1,
                    Durability.PAGE_CACHE,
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
                    Optional.empty(),
                    Optional.empty(),
                    /* tellsEveryEvent= */ false);
        }
    }
}
