package io.weirlog.simulation;

import static io.weirlog.log.fault.Operation.SYNC;
import static io.weirlog.log.fault.Operation.WRITE;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.partition.PartitionView;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/// Does harm, as the plan has it, and mends everything in the end.
final class SimFaults implements Activity {
    private static final List<Long> CLOCK_STEPS_MILLIS = List.of(3_600_000L, -3_600_000L, 864_000_000L, -864_000_000L);

    /// These affect any running broker. The others may miss, so their effect is noted where it shows.
    private static final Set<Fault> IMMEDIATE = EnumSet.of(
            Fault.KILL,
            Fault.PAUSE,
            Fault.ISOLATE,
            Fault.CONTROLLER_UNREACHABLE,
            Fault.SLOW_NETWORK,
            Fault.CLEAN_RESTART,
            Fault.CONTROLLER_CHANGE,
            Fault.FLAPPING,
            Fault.CLOCK_STEP);

    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final List<Fault> kinds;
    private final List<Fault> unused;
    private long slowMetadataUntilMicros;

    SimFaults(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("faults");
        this.kinds = cluster.plan.among(Fault.STRIKES);
        this.unused = new ArrayList<>(kinds);
    }

    long metadataDelayMicros() {
        long micros = random.nextInt(5_000);
        if (world.nowMicros() >= slowMetadataUntilMicros) {
            return micros;
        }
        world.tookEffect(Fault.SLOW_METADATA);
        return micros + random.nextInt(2_000_000);
    }

    long downMicros() {
        return cluster.plan.scaled(
                random.nextInt(3) == 0 ? 50_000 + random.nextInt(200_000) : 200_000 + random.nextInt(4_000_000));
    }

    @Override
    public void start() {
        world.after(cluster.plan.scaled(2_000_000), this::next);
    }

    /// Strikes now, and again until the cluster is calm.
    void next() {
        if (cluster.isCalm() || kinds.isEmpty()) {
            return;
        }
        var every = cluster.plan.faultEveryMicros();
        world.after(every / 2 + random.nextLong(every), this::next);
        var kind = nextKind();
        var node = cluster.node(1 + random.nextInt(cluster.plan.nodes()));
        if (node.isRunning() && IMMEDIATE.contains(kind)) {
            world.tookEffect(kind);
        }
        world.note(kind.name(), node.number(), 0, 0);
        world.say(() -> "fault: " + kind + " n" + node.number());
        strike(kind, node);
    }

    /// Each kind strikes once before any repeats, because a short run has only about ten faults.
    private Fault nextKind() {
        return unused.isEmpty()
                ? kinds.get(random.nextInt(kinds.size()))
                : unused.remove(random.nextInt(unused.size()));
    }

    private void strike(Fault kind, SimNode node) {
        var micros = cluster.plan.scaled(100_000L + random.nextInt(3_000_000));
        switch (kind) {
            case KILL -> node.kill();
            case LOSSY_CRASH -> crash(node, kind);
            case LOSSY_CRASH_OF_ALL -> {
                if (random.nextBoolean()) {
                    cluster.nodes().forEach(each -> crash(each, kind));
                }
            }
            case CRASH_IN_OPERATION -> {
                var disk = node.disk().faults();
                disk.crashAt(disk.boundaries() + 1 + random.nextInt(40));
            }
            case PAUSE -> {
                node.pause();
                world.after(micros, node::resume);
            }
            case ISOLATE -> isolate(node, micros, true, true);
            case ONE_WAY -> isolate(node, micros, random.nextBoolean(), false);
            case CONTROLLER_UNREACHABLE -> {
                cluster.network.cutController(node.number(), true);
                world.after(micros, () -> cluster.network.cutController(node.number(), false));
            }
            case CONNECTION_RESET -> cluster.network.resetOne();
            case SLOW_NETWORK -> cluster.network.slowFor(micros);
            case SLOW_DISK -> {
                node.slowDiskFor(micros);
                // Most is lost where much waits for a sync.
                if (random.nextInt(4) == 0) {
                    world.after(random.nextLong(micros), () -> {
                        if (!cluster.isCalm()) {
                            node.crash();
                        }
                    });
                }
            }
            case FAILING_DISK ->
                node.disk().faults().failNth(random.nextBoolean() ? SYNC : WRITE, 1 + random.nextInt(10));
            case CLEAN_RESTART -> node.stopCleanly();
            case FULL_DISK -> {
                node.fillDisk(random.nextInt(random.nextBoolean() ? 100 : 3_000));
                world.after(micros, node::freeDisk);
            }
            case LOST_PROPOSALS -> {
                cluster.metadata.lossy(true);
                if (random.nextBoolean()) {
                    world.after(micros, () -> cluster.metadata.lossy(false));
                } else {
                    world.after(leaveAndJoin(node), () -> cluster.metadata.lossy(false));
                }
            }
            case CONTROLLER_CHANGE -> cluster.controller.changesFor(micros / 3);
            case SLOW_METADATA -> slowMetadataUntilMicros = world.nowMicros() + micros;

            case WIPE -> {
                if (random.nextBoolean() && cluster.rot.flips.canDoWithout(node)) {
                    world.tookEffect(kind);
                    cluster.wiped();
                    node.wipe();
                }
            }
            case CLOCK_STEP -> node.stepClock(CLOCK_STEPS_MILLIS.get(random.nextInt(CLOCK_STEPS_MILLIS.size())));
            case SUCCESSION ->
                endLeaders(cluster.anyTarget(random), 3, new LeaderEpoch(0), world.nowMicros() + 5_000_000);
            case CRASH_AND_CUT -> {
                crash(node, kind);
                isolateFromBrokers(node, cluster.plan.scaled(2_000_000) + micros);
            }
            case FLAPPING -> {
                for (var i = 0L; i < 5; i++) {
                    world.after(i * 150_000, () -> isolate(node, 80_000, true, true));
                }
            }
            default -> throw new IllegalArgumentException(kind + " is injected elsewhere");
        }
    }

    private void crash(SimNode node, Fault kind) {
        if (node.isRunning() && cluster.rot.mayLosePower(node)) {
            world.tookEffect(kind);
        }
        node.crash();
    }

    private void isolate(SimNode node, long micros, boolean inbound, boolean both) {
        var withController = random.nextInt(3) > 0;
        for (var other = withController ? 0 : 1; other <= cluster.plan.nodes(); other++) {
            if (other != node.number() && (both || random.nextBoolean())) {
                if (!both && node.isRunning()) {
                    world.tookEffect(Fault.ONE_WAY);
                }
                if (inbound || both) {
                    cluster.network.cut(other, node.number(), true);
                }
                if (!inbound || both) {
                    cluster.network.cut(node.number(), other, true);
                }
            }
        }
        world.after(micros, () -> {
            for (var other = 0; other <= cluster.plan.nodes(); other++) {
                cluster.network.cut(other, node.number(), false);
                cluster.network.cut(node.number(), other, false);
            }
        });
    }

    /// A follower leaves the in-sync set and joins it again and again: it may be gone by the time that a late
    /// command takes it in.
    ///
    /// @return how long that takes
    private long leaveAndJoin(SimNode node) {
        var everyMicros = cluster.plan.lagMillis() * 1000 + 1_200_000;
        for (var i = 0L; i < 3; i++) {
            world.after(
                    i * everyMicros, () -> isolateFromBrokers(node, everyMicros - 200_000 - random.nextInt(400_000)));
        }
        return 3 * everyMicros;
    }

    private void isolateFromBrokers(SimNode node, long micros) {
        if (cluster.isCalm()) {
            return;
        }
        var hears = random.nextBoolean();
        for (var other : cluster.nodes()) {
            if (other != node) {
                cluster.network.cut(
                        hears ? node.number() : other.number(), hears ? other.number() : node.number(), true);
            }
        }
        world.after(
                micros,
                () -> cluster.nodes().forEach(other -> {
                    cluster.network.cut(other.number(), node.number(), false);
                    cluster.network.cut(node.number(), other.number(), false);
                }));
    }

    /// Each leader has time for a few records that its followers may not get.
    private void endLeaders(TopicPartition partition, int left, LeaderEpoch ended, long untilMicros) {
        if (left == 0 || cluster.isCalm() || world.nowMicros() > untilMicros) {
            return;
        }
        var image = cluster.latestPartition(partition);
        var leads = image.leaderEpoch().isAfter(ended)
                && image.leader()
                        .flatMap(leader -> cluster.node(leader.value()).life())
                        .flatMap(life -> life.view(partition))
                        .filter(view -> view instanceof PartitionView.Leading(var epoch, var _, var _, var _)
                                && epoch.equals(image.leaderEpoch()))
                        .isPresent();
        if (leads) {
            world.tookEffect(Fault.SUCCESSION);
            var leader = cluster.node(image.leader().orElseThrow().value());
            world.after(random.nextInt(60_000), leader::kill);
        }
        world.after(
                20_000,
                () -> endLeaders(partition, leads ? left - 1 : left, leads ? image.leaderEpoch() : ended, untilMicros));
    }

    /// Mends all that was done.
    @Override
    public void calm() {
        cluster.network.healAll();
        cluster.metadata.lossy(false);
        cluster.metadata.awayFor(0);
        slowMetadataUntilMicros = 0;
        for (var node : cluster.nodes()) {
            node.noteDiskFaults();
            node.disk().faults().calm();
            node.slowDiskFor(0);
            node.freeDisk();
            node.resume();
            if (!node.isRunning()) {
                node.start();
            }
        }
    }
}
