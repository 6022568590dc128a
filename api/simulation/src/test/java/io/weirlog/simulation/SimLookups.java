package io.weirlog.simulation;

import io.weirlog.common.TopicPartition;
import java.time.Duration;
import java.util.Random;

/// Clients that ask for the end of a partition while leaders change. Nobody may be told less than what was
/// committed when the question was asked: whoever begins to read there would take it for the future.
final class SimLookups implements Activity {
    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private boolean stopped;

    SimLookups(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("lookups");
    }

    @Override
    public void startOn(TopicPartition id) {
        world.after(random.nextInt(100_000), () -> next(id));
    }

    @Override
    public void stop() {
        stopped = true;
    }

    private void next(TopicPartition id) {
        if (stopped) {
            return;
        }
        world.after(100_000 + random.nextInt(900_000), () -> next(id));
        cluster.likelyLeader(id, random)
                .life()
                .filter(SimLife::isOpen)
                .ifPresent(life -> life.here(() -> ask(life, id)));
    }

    private void ask(SimLife life, TopicPartition id) {
        var committed = cluster.oracle.committedEnd(id);
        life.reads().latest(id).ifPresent(answer -> {
            var _ = life.partitions()
                    .confirmLeader(id, answer.judgedIn(), Duration.ofSeconds(1))
                    .thenAccept(leads -> {
                        if (leads && life.isAlive()) {
                            world.count("latest offset told");
                            cluster.oracle.readers.latestTold(life, id, answer, committed);
                        }
                    });
        });
    }
}
