package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.CordonAction;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.TopicRef;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimRecoveryOperatorTest {
    private static final BrokerId CORDONED = new BrokerId(1);
    private static final int ROUNDS = 10;
    private static final long ROUND_MICROS = 400_000;

    @ParameterizedTest
    @CsvSource({"2, true", "3, false"})
    void aCordonIsLiftedOnlyIfALostPartitionNeedsItsBroker(int replicas, boolean staysCordoned) {
        var cluster = metadataOfThreeBrokers(replicas);
        var lost = new TopicPartition(ClusterSim.TOPIC, cluster.plan.partitions());
        var metadata = cluster.metadata;
        var copy = metadata.length() - 1;
        metadata.setUp(new MetadataCommand.CreatePartitions(
                metadata.newRequest(), new TopicRef.ByName(ClusterSim.TOPIC_NAME), lost.partition() + 1, List.of()));
        metadata.rollBack(
                copy, new MetadataCommand.AlterHistory(metadata.newRequest(), new HistoryRequest.BeginEra(true)));
        metadata.setUp(
                new MetadataCommand.AlterCordon(metadata.newRequest(), CORDONED, CordonAction.CORDON, List.of()));
        assertTrue(image(cluster).partition(lost).isEmpty());
        assertTrue(image(cluster).broker(CORDONED).orElseThrow().isCordoned());

        var operator = new SimRecoveryOperator(cluster, new SimCaller(cluster, new Random(0)), false);
        for (var round = 0; round < ROUNDS; round++) {
            operator.addLostPartitions(image(cluster));
            cluster.runFor(ROUND_MICROS);
        }

        assertTrue(image(cluster).partition(lost).isPresent());
        assertEquals(
                staysCordoned, image(cluster).broker(CORDONED).orElseThrow().isCordoned());
    }

    /// Returns a calm cluster whose nodes do not run.
    private static ClusterSim metadataOfThreeBrokers(int replicas) {
        var plan = LongStream.iterate(0, seed -> seed + 1)
                .mapToObj(seed -> SimPlan.of(seed, false))
                .filter(each -> each.nodes() == 3 && each.replicas() == replicas)
                .filter(each -> !each.has(Operation.RISING_LEVEL) && !each.has(Workload.ARCHIVE))
                .findFirst()
                .orElseThrow();
        var cluster = new ClusterSim(0, plan, new SimSwitches(), Optional.empty());
        new SimSetUp(cluster).setUp();
        cluster.setCalm(true);
        return cluster;
    }

    private static MetadataImage image(ClusterSim cluster) {
        return MetadataImage.of(cluster.metadata.latest());
    }
}
