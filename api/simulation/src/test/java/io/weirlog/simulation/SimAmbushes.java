package io.weirlog.simulation;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.IsrChange;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.TopicConfigs;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongSupplier;

/// Repeats the [Ambush] of a run, one at a time, until the faults end.
final class SimAmbushes implements Activity {
    private static final long LOOK_MICROS = 20_000;
    /// A leader notices a lagging follower at a tick, and so up to this much after the limit.
    private static final long NOTICE_MICROS = 1_200_000;

    private final ClusterSim cluster;
    private final SimWorld world;
    private final SimNetwork network;
    private final Random random;
    private Optional<SimNode> absent = Optional.empty();

    /// A partition with its running leader and one of its other replicas.
    private record Target(TopicPartition id, SimNode leader, SimNode follower) {}

    SimAmbushes(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.network = cluster.network;
        this.random = world.random("ambushes");
    }

    @Override
    public void start() {
        cluster.plan.ambush().ifPresent(kind -> later(micros(300, 900), () -> next(kind)));
    }

    private void next(Ambush kind) {
        long pauseMicros = target(kind).map(target -> strike(kind, target)).orElse(LOOK_MICROS);
        later(pauseMicros, () -> next(kind));
    }

    /// Ambushes begin once there are records to lose. A lone leader may also be a coordinator, and needs no
    /// follower in sync.
    private Optional<Target> target(Ambush kind) {
        var isLone = kind == Ambush.LONE_LEADER;
        var replicas = isLone ? SimReplica.all(cluster) : SimReplica.ofMainTopic(cluster);
        var follower = replicas.get(random.nextInt(replicas.size()));
        var image = follower.image();
        return image.leader()
                .map(leader -> cluster.node(leader.value()))
                .filter(leader -> leader != follower.node() && isOpen(leader))
                .filter(_ -> cluster.oracle.committedEnd(cluster.partitionIds().getFirst()) > 0)
                .filter(_ -> isLone
                        || (isOpen(follower.node())
                                && image.inSyncReplicas()
                                        .contains(follower.node().id())))
                .map(leader -> new Target(follower.id(), leader, follower.node()));
    }

    private static boolean isOpen(SimNode node) {
        return node.life().filter(SimLife::isOpen).isPresent();
    }

    /// Returns the time until the next ambush, as do the methods that it calls.
    private long strike(Ambush kind, Target target) {
        world.tookEffect(Fault.AMBUSHES);
        world.count("ambush: " + kind);
        world.say(() -> "ambush: " + kind + " " + target);
        return switch (kind) {
            case LONE_LEADER ->
                dieAlone(target.leader(), micros(30, 300)) + (random.nextInt(3) == 0 ? micros(500, 1_200) : 1);
            case DEPOSED_LEADER -> depose(target.leader());
            case DEATH_AT_DECISION -> dieAtDecision();
            case LONG_ABSENCE -> stayAway(target.leader());
            case LOSSY_RETURN -> returnWithLess(target);
            case LATE_JOIN -> delayJoin(target);
            case LATE_SHRINK -> atShrink(target, () -> micros(50, 800));
            case DEATH_AFTER_SHRINK ->
                atShrink(target, () -> {
                    network.stallBatches(target.follower().number(), until(micros(500, 1_500)));
                    dieAlone(target.leader(), micros(10, 150));
                    return 0;
                });
            case RISING_MINIMUM ->
                atShrink(target, () -> {
                    raiseMinimum(target.leader());
                    return micros(5, 20);
                });
            case ROT_AFTER_ROLL -> {
                cluster.rot.strikeRolledSegment();
                yield micros(50, 300);
            }
            case UNNOTICED_MOVE -> moveUnnoticed(target);
        };
    }

    private long dieAlone(SimNode leader, long micros) {
        cluster.nodes().forEach(other -> stall(leader, other, micros + 1));
        later(micros, () -> {
            leader.kill();
            restartSoon(leader);
        });
        return micros;
    }

    private long depose(SimNode leader) {
        var micros = cluster.plan.sessionMillis() * 1000 + micros(100, 700);
        cluster.nodes().forEach(other -> stall(leader, other, micros));
        cutController(leader, micros);
        return micros + micros(50, 300);
    }

    private long dieAtDecision() {
        cluster.transactions.atNextEnd((coordinator, producer) -> {
            dieAlone(coordinator, micros(1, 50));
            later(micros(300, 600), () -> producer.startAnother(1));
        });
        return micros(1_000, 2_000);
    }

    private long stayAway(SimNode node) {
        absent = Optional.of(node);
        node.stayAway(true);
        dieAlone(node, micros(0, 200));
        return cluster.plan.calmMicros();
    }

    private long returnWithLess(Target target) {
        var follower = target.follower();
        var unsyncedMicros = micros(30, 200);
        var stallMicros = micros(500, 1_200);
        follower.slowDiskFor(unsyncedMicros);
        later(unsyncedMicros, () -> {
            follower.crash();
            restartSoon(follower);
            if (random.nextBoolean()) {
                stall(target.leader(), follower, stallMicros);
            } else {
                stall(follower, target.leader(), stallMicros);
            }
        });
        return unsyncedMicros + stallMicros + micros(0, 500);
    }

    /// Half of the time the other followers are fenced for a moment, so that another change overtakes the proposal.
    private long delayJoin(Target target) {
        var fenceMicros = random.nextBoolean() ? cluster.plan.sessionMillis() * 1000 + 150_000 : 0;
        var lateMicros = fenceMicros + micros(100, 500);
        target.follower().kill();
        restartSoon(target.follower());
        atProposal(target, true, () -> {
            stall(target.leader(), target.follower(), lateMicros + micros(0, 200));
            for (var other : cluster.nodes()) {
                if (fenceMicros > 0 && other != target.leader() && other != target.follower()) {
                    cutController(other, fenceMicros);
                }
            }
            return lateMicros;
        });
        return lateMicros + micros(600, 1_000);
    }

    private long atShrink(Target target, LongSupplier blow) {
        var micros = cluster.plan.lagMillis() * 1000 + NOTICE_MICROS;
        network.stallBatches(target.follower().number(), until(micros));
        atProposal(target, false, blow);
        return micros + micros(0, 500);
    }

    /// Waits for the proposal with which the follower joins or leaves the in-sync set.
    ///
    /// @param blow runs then, and returns the delay of the proposal
    private void atProposal(Target target, boolean joins, LongSupplier blow) {
        var follower = target.follower().id();
        cluster.metadata.intercept(
                command -> !cluster.isCalm()
                        && command instanceof MetadataCommand.AlterIsr alter
                        && cluster.latestPartition(target.id()).inSyncReplicas().contains(follower) != joins
                        && alter.changes().stream()
                                .anyMatch(change ->
                                        change.partition().equals(target.id()) && names(change, follower) == joins),
                blow);
    }

    private static boolean names(IsrChange change, BrokerId replica) {
        return change.inSync().stream().anyMatch(member -> member.id().equals(replica));
    }

    private void raiseMinimum(SimNode leader) {
        var micros = micros(50, 400);
        stallMetadata(leader, micros);
        cluster.alterConfig(TopicConfigs.MIN_INSYNC_REPLICAS, cluster.plan.replicas());
        later(micros, () -> cluster.alterConfig(TopicConfigs.MIN_INSYNC_REPLICAS, cluster.plan.inSyncMin()));
    }

    /// A broker without a replica takes the follower's place. If there is none, or the follower is still being
    /// added, only the metadata stall: the number of replicas must stay.
    private long moveUnnoticed(Target target) {
        var micros = micros(300, 1_200);
        var before = cluster.latestPartition(target.id()).settledReplicas();
        var after = new ArrayList<>(before);
        after.remove(target.follower().id());
        cluster.nodes().stream()
                .map(SimNode::id)
                .filter(id -> !before.contains(id))
                .findFirst()
                .ifPresent(after::add);
        stallMetadata(target.follower(), micros);
        if (after.size() != before.size()) {
            return 2 * micros;
        }
        SimBrokerMoves.move(cluster, target.id(), Optional.of(after));
        if (random.nextInt(3) > 0) {
            later(random.nextLong(micros), () -> SimBrokerMoves.move(cluster, target.id(), Optional.of(before)));
        }
        return micros + micros(100, 500);
    }

    private void restartSoon(SimNode node) {
        later(micros(10, 300), () -> {
            if (!node.isRunning() && !node.isAway()) {
                node.start();
            }
        });
    }

    private void cutController(SimNode node, long micros) {
        network.cutController(node.number(), true);
        later(micros, () -> network.cutController(node.number(), false));
    }

    private void stall(SimNode from, SimNode to, long micros) {
        network.stall(from.number(), to.number(), until(micros));
    }

    private void stallMetadata(SimNode node, long micros) {
        node.life().ifPresent(life -> life.feed().stall(until(micros)));
    }

    /// No stall outlasts the faults.
    private long until(long micros) {
        return Math.min(world.nowMicros() + micros, cluster.plan.calmMicros());
    }

    private long micros(long millisMin, long millisMax) {
        return random.nextLong(millisMin * 1000, millisMax * 1000);
    }

    private void later(long micros, Runnable action) {
        world.after(micros, () -> {
            if (!cluster.isCalm()) {
                action.run();
            }
        });
    }

    @Override
    public void calm() {
        absent.ifPresent(node -> node.stayAway(false));
    }
}
