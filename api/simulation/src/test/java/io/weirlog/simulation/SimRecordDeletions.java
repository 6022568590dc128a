package io.weirlog.simulation;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.partition.DeletionResult;
import io.weirlog.replication.partition.PartitionView;
import java.util.Optional;
import java.util.Random;

/// Deletes records. [EndOracle] checks that all replicas follow, and [ReaderOracle] that readers miss no others.
final class SimRecordDeletions implements Activity {
    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;

    SimRecordDeletions(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("record deletions");
    }

    @Override
    public void start() {
        cluster.untilCalm(random, cluster.plan.scaled(6_000_000), () -> delete(cluster.anyPartition(random)));
    }

    /// Asks for what readers can see by now, or a part of it.
    private void delete(TopicPartition partition) {
        var life = cluster.latestPartition(partition)
                .leader()
                .flatMap(leader -> cluster.node(leader.value()).life())
                .filter(SimLife::isOpen);
        if (life.isEmpty() || !(life.get().view(partition).orElse(null) instanceof PartitionView.Leading leading)) {
            return;
        }
        var start = leading.start().value();
        var room = leading.highWatermark().value() - start;
        var whole = random.nextInt(3) == 0 || room <= 0;
        // The oracle of an archive has to know how far a deletion may go.
        var all = cluster.tier.map(_ -> leading.highWatermark());
        var before = whole ? all : Optional.of(new Offset(start + random.nextLong(room + 1)));
        cluster.tier.ifPresent(
                tier -> tier.truth(partition).release(before.orElseThrow().value()));
        life.get().here(() -> {
            var _ = life.get().partitions().deleteRecords(partition, before).thenAccept(result -> {
                world.count("deletion: " + result.getClass().getSimpleName());
                cluster.oracle.replicas.deletionAnswered(life.get(), partition);
                if (cluster.oracle.truth(partition).deletedUpTo > start) {
                    world.tookEffect(Operation.RECORD_DELETIONS);
                }
                if (result instanceof DeletionResult.OutOfRange refusal) {
                    throw new ClusterOracle.Violation(
                            "T1: " + life.get() + " refuses to delete before " + before + ": " + refusal);
                }
            });
        });
    }
}
