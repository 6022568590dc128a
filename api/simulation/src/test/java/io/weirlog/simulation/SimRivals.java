package io.weirlog.simulation;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import java.util.Random;

/// Brings about an unclean election of a replica with another history than the committed one, which chance hardly does.
/// A leader is cut off and goes on writing. Its successor commits other records, and then only the first can lead.
record SimRivals(ClusterSim cluster, Random random, TopicPartition id) implements Activity {
    SimRivals(ClusterSim cluster) {
        this(cluster, cluster.world.random("rivals"), cluster.partitionIds().getFirst());
    }

    @Override
    public void start() {
        if (!cluster.plan.unclean() || random.nextInt(4) == 0) {
            return;
        }
        cluster.world.after(500_000 + random.nextInt(700_000), () -> {
            var image = cluster.latestPartition(id);
            image.leader()
                    .flatMap(leader -> cluster.node(leader.value()).life())
                    .filter(SimLife::isOpen)
                    .ifPresent(life -> {
                        cutOff(life.number(), true);
                        for (var batches = random.nextInt(25); batches > 0; batches--) {
                            life.here(() -> cluster.producers.appendUnwatched(life, id, random));
                        }
                        awaitSuccessor(life.number(), image.leaderEpoch());
                    });
        });
    }

    private void cutOff(int number, boolean isCut) {
        cluster.network.cutController(number, isCut);
        for (var other : cluster.nodes()) {
            cluster.network.cut(number, other.number(), isCut);
            cluster.network.cut(other.number(), number, isCut);
        }
    }

    private void awaitSuccessor(int first, LeaderEpoch epoch) {
        cluster.world.after(random.nextInt(300_000), () -> {
            if (cluster.isCalm()) {
                return;
            }
            if (!hasSuccessorWritten(epoch)) {
                awaitSuccessor(first, epoch);
                return;
            }
            cluster.world.count("leader of another history returns");
            cluster.network.cutController(first, false);
            for (var other : cluster.nodes()) {
                if (other.number() != first) {
                    cluster.network.cutController(other.number(), true);
                    cluster.world.after(700_000 + random.nextInt(500_000), () -> cutOff(other.number(), false));
                }
            }
        });
    }

    /// In a run with an archive, the successor's records must be archived too.
    private boolean hasSuccessorWritten(LeaderEpoch epoch) {
        if (cluster.archive.isEmpty()) {
            return cluster.oracle.truth(id).committed.stream().anyMatch(entry -> entry.epoch() > epoch.value());
        }
        return MetadataImage.of(cluster.metadata.latest())
                .archiveHead(id)
                .flatMap(ArchiveHead::lastEpoch)
                .filter(last -> last.isAfter(epoch))
                .isPresent();
    }
}
