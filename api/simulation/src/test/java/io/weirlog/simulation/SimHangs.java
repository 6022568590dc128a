package io.weirlog.simulation;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.core.StopCheck;
import io.weirlog.metadata.image.PartitionImage;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// Lets disks hang: among the other faults, where the oracle checks safety, and in the cluster at rest, where the
/// outcome is certain.
final class SimHangs implements Activity {

    /// The timeout, and ample time for the controller and the metadata.
    private static final long SETTLE_MICROS = 1000 * SimDisk.TIMEOUT_MILLIS + 1_500_000;

    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final boolean isOn;

    SimHangs(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("hangs");
        this.isOn = cluster.plan.has(Fault.HANGS);
    }

    @Override
    public void start() {
        if (!isOn) {
            return;
        }
        world.after(cluster.plan.scaled(1_000_000 + random.nextInt(4_000_000)), () -> {
            if (cluster.isCalm()) {
                return;
            }
            start();
            var nodes = random.nextInt(5) == 0
                    ? cluster.nodes()
                    : List.of(cluster.node(1 + random.nextInt(cluster.plan.nodes())));
            for (var node : nodes) {
                hang(node, anyHang());
                world.after(cluster.plan.scaled(200_000 + random.nextInt(4_000_000)), () -> answer(node));
            }
        });
    }

    private SimDisk.Hang anyHang() {
        return random.nextBoolean() ? SimDisk.Hang.SYNCS : SimDisk.Hang.WRITES;
    }

    private void hang(SimNode node, SimDisk.Hang hang) {
        node.life().ifPresent(life -> {
            if (!cluster.isCalm()) {
                world.tookEffect(Fault.HANGS);
            }
            world.note("hang", node.number(), hang.name().hashCode(), 0);
            world.say(() -> "the disk of " + node + " hangs: " + hang);
            life.hangs().hang(hang);
        });
    }

    private void answer(SimNode node) {
        world.say(() -> "the disk of " + node + " answers");
        node.life().ifPresent(life -> life.hangs().answer());
    }

    /// All disks answer again.
    @Override
    public void calm() {
        if (isOn) {
            cluster.nodes().forEach(this::answer);
        }
    }

    /// For a cluster at rest, which it leaves at rest. The checks take long, so only some runs make them.
    void checkAtRest(SimRest rest) {
        var id = cluster.partitionIds().getFirst();
        if (!isOn
                || random.nextInt(5) > 0
                || cluster.latestPartition(id).inSyncReplicas().size() < 2) {
            return;
        }
        // Disks that were late among the faults may still count as slow.
        awaitPrompt();
        checkThatALeaderLeaves(id);
        awaitPrompt();
        rest.awaitRest();
        checkThatNothingMoves(id);
        awaitPrompt();
        rest.awaitRest();
    }

    private void awaitPrompt() {
        var untilMicros = world.nowMicros() + 70_000_000;
        while (!areAllPrompt()) {
            ClusterOracle.check(world.nowMicros() < untilMicros, "liveness: a disk that answers still counts as slow");
            cluster.runFor(200_000);
        }
        cluster.runFor(200_000); // The controller hears of it.
    }

    private boolean areAllPrompt() {
        return cluster.nodes().stream()
                .flatMap(node -> node.life().flatMap(life -> life.hangs().late()).stream())
                .allMatch(late -> late.slowDirectories().isEmpty());
    }

    private void checkThatALeaderLeaves(TopicPartition id) {
        BrokerId leader = cluster.latestPartition(id).leader().orElseThrow();
        hang(cluster.node(leader.value()), anyHang());
        cluster.runFor(SETTLE_MICROS);
        var moved = cluster.latestPartition(id);
        ClusterOracle.check(
                moved.leader().isPresent() && !moved.leader().equals(Optional.of(leader)),
                "liveness: the disk of %s hangs, and no other broker leads",
                leader);
        cluster.runFor(SETTLE_MICROS);
        ClusterOracle.check(
                isNeeded(leader, moved)
                        ? cluster.latestPartition(id).leader().equals(moved.leader())
                        : cluster.latestPartition(id).equals(moved)
                                && !moved.inSyncReplicas().contains(leader),
                "liveness: the disk of %s hangs, and its replica does not stay out of sync",
                leader);
        ClusterOracle.check(
                isNeeded(leader, moved) || isOutpaced(cluster.node(leader.value())),
                "liveness: only the disk of %s hangs, and it stays ready",
                leader);
        world.count("hung leader replaced at rest");
        calm();
    }

    /// A replica that `min.insync.replicas` needs may join again, as a follower.
    private boolean isNeeded(BrokerId replica, PartitionImage partition) {
        var topic = cluster.metadata.latest().topics().byId(ClusterSim.TOPIC).orElseThrow();
        int minimum = StopCheck.minInSync(cluster.metadata.latest(), topic, partition);
        long others = partition.inSyncReplicas().stream()
                .filter(other -> !other.equals(replica))
                .count();
        return others < Math.min(minimum, partition.settledReplicas().size());
    }

    private void checkThatNothingMoves(TopicPartition id) {
        var before = cluster.latestPartition(id);
        cluster.nodes().forEach(node -> hang(node, SimDisk.Hang.SYNCS));
        cluster.runFor(SETTLE_MICROS);
        ClusterOracle.check(
                cluster.latestPartition(id).equals(before), "liveness: all disks hang alike, and a replica has left");
        ClusterOracle.check(
                cluster.nodes().stream().noneMatch(SimHangs::isOutpaced),
                "liveness: all disks hang alike, and a broker is not ready");
        calm();
    }

    private static boolean isOutpaced(SimNode node) {
        return node.life()
                .flatMap(life -> life.hangs().late())
                .filter(late -> late.isOutpaced(node.id()))
                .isPresent();
    }
}
