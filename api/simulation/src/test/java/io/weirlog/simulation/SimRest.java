package io.weirlog.simulation;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.replication.partition.PartitionView;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Brings the cluster to rest once the faults are over, and checks that it stays at rest.
final class SimRest {
    private static final long REST_MICROS = 60_000_000;
    /// The longest hold time of a demotion. It repeats the documented value, so that a longer one fails.
    private static final long HOLD_MICROS_MAX = 72_000_000;
    /// The part of the minute that remains after the second longest hold time.
    private static final long AFTER_HOLD_MICROS = REST_MICROS - HOLD_MICROS_MAX / 2;
    /// A lower limit of the lag counts as this one.
    private static final long LAG_MILLIS_LEAST = 750;

    private static final long SCRUB_PASS_MICROS = 500_000;
    private static final long STILL_MICROS = 5_000_000;
    /// Generations and uploads follow the last writes, also those of the cleaner and of a coordinator whose
    /// transaction times out. Then they end too.
    private static final int STILL_ROUNDS_MAX = 4;

    private final ClusterSim cluster;
    private final SimPlan plan;
    private final SimWorld world;
    private final SimMetadata metadata;
    private int visits;

    SimRest(ClusterSim cluster) {
        this.cluster = cluster;
        this.plan = cluster.plan;
        this.world = cluster.world;
        this.metadata = cluster.metadata;
    }

    /// What an operator does. Whoever waits for room comes back without help.
    void restartWhereDisksFailed() {
        visits++;
        cluster.nodes().stream().filter(this::needsOperator).forEach(node -> {
            world.count("node restarted by its operator");
            var restore = cluster.losses.remedyFor(node);
            cluster.damage.killAndRestore(node);
            restore.run();
        });
        world.after(plan.scaled(5_000_000), this::restartWhereDisksFailed);
    }

    /// An operator is needed after a failed write, a journal's replay on a full disk, or a loss in the last complete
    /// replica. Brokers repair all else.
    private boolean needsOperator(SimNode node) {
        // A restart begins a repair anew, and a repair from the archive can take longer than the time between visits.
        boolean interruptsRepairs = visits % 4 == 1;
        return (cluster.plan.has(Fault.FAILING_DISK)
                        && failures(node).anyMatch(why -> interruptsRepairs || !why.contains("until it is repaired")))
                || hasDirectoryToRestart(node)
                || cluster.losses.needsRemedy(node)
                || cluster.damage.needsRemedy(node);
    }

    /// A read error fails a data directory only while a broker lists its logs for a recovery.
    private boolean mayLoseDirectories() {
        return plan.has(Fault.FAILING_DISK) || (plan.has(Fault.READ_ERRORS) && plan.rollsBack());
    }

    /// The directory may have no replica that reports its failure, but only a log that a recovery has discarded.
    private boolean hasDirectoryToRestart(SimNode node) {
        return node.life().filter(SimLife::isOpen).stream()
                .flatMap(life -> life.partitions().disks().dataDirectories().values().stream())
                .flatMap(Optional::stream)
                .anyMatch(why -> mayLoseDirectories()
                        || (why.contains("journal cannot be replayed") && why.contains("No space")));
    }

    private Stream<String> failures(SimNode node) {
        return node.life().stream()
                .flatMap(life -> MetadataImage.of(metadata.latest()).topics().stream()
                        .flatMap(topic -> IntStream.range(0, topic.partitions().size())
                                .mapToObj(number -> life.view(new TopicPartition(topic.id(), number)))))
                .flatMap(view -> view.orElse(null) instanceof PartitionView.Failed(var _, var message)
                                && !message.contains("room")
                        ? Stream.of("a replica on " + node + " is out of service: " + message)
                        : Stream.empty());
    }

    /// Where nobody wants anything and nothing fails, nobody proposes, connects or tries again.
    void checkThatNothingGoesOn() {
        // A replica that knew of a new leader before the leader did was refused. If it comes again too late, it
        // leaves the in-sync set for a moment.
        cluster.runFor(Math.max(plan.lagMillis(), LAG_MILLIS_LEAST) * 1000 + 500_000);
        awaitRest();
        var connections = cluster.network.opened();
        long commands;
        long trailing;
        var roundsLeft = stillRoundsMax(world, plan.scaled(STILL_MICROS));
        do {
            var commandsBefore = metadata.proposals();
            var trailingBefore = metadata.trailingProposals();
            cluster.runFor(plan.scaled(STILL_MICROS));
            commands = metadata.proposals() - commandsBefore;
            trailing = metadata.trailingProposals() - trailingBefore;
        } while (commands > 0 && commands == trailing && --roundsLeft > 0);
        var excused = cluster.activities().stream().anyMatch(Activity::retriesForEver) ? trailing : 0;
        ClusterOracle.check(
                commands == excused, "liveness: %s commands to the controller while nothing happens", commands);
        ClusterOracle.check(
                cluster.network.opened() == connections,
                "liveness: %s new connections while nothing happens",
                cluster.network.opened() - connections);
    }

    /// A delayed duplicate of a request may write, although its client has stopped. So the limit counts from the round
    /// in which the last one arrives.
    static long stillRoundsMax(SimWorld world, long roundMicros) {
        return STILL_ROUNDS_MAX + Math.max(0, world.lastCopyMicros() - world.nowMicros()) / roundMicros;
    }

    /// Only the scrubber finds a damaged index that nobody reads, and its last pass may have missed a replica that was
    /// still out of service.
    void awaitScrub() {
        cluster.runFor(SimConfigs.SCRUB_INTERVAL_MILLIS * 1000 + SCRUB_PASS_MICROS);
        awaitRest();
    }

    void awaitRest() {
        var sinceMicros = world.nowMicros();
        var untilMicros = sinceMicros;
        var unrest = unrest();
        while (unrest.isPresent()) {
            var limitMicros = restMicrosMax(cluster.controller.longestHoldMillis(), world.nowMicros() - sinceMicros);
            untilMicros = Math.max(untilMicros, sinceMicros + limitMicros);
            var step = Math.min(untilMicros, world.nowMicros() + 200_000);
            while (world.runNext(step)) {}
            unrest = unrest();
            if (unrest.isPresent() && world.nowMicros() >= untilMicros) {
                throw new ClusterOracle.Violation("liveness: no rest after " + (untilMicros - sinceMicros) / 1_000_000
                        + " s of peace: " + unrest.get());
            }
        }
    }

    /// A demoted broker stays out of the in-sync sets until its links have been good for its hold time. Only the part
    /// of a hold that has passed counts, because a restart or another controller may end the demotion early.
    static long restMicrosMax(long holdMillis, long waitedMicros) {
        long heldMicros = Math.min(waitedMicros, Math.min(holdMillis * 1000, HOLD_MICROS_MAX));
        return Math.max(REST_MICROS, heldMicros + AFTER_HOLD_MICROS);
    }

    private Optional<String> unrest() {
        if (world.nowMicros() < plan.calmMicros() + plan.scaled(3_000_000)) {
            return Optional.of("it has just begun");
        }
        if (!metadata.isSettled()) {
            return Optional.of("commands are on their way to the metadata");
        }
        if (cluster.controller.tasks.hasMaintenance()) {
            return Optional.of("an internal topic lacks replicas or configs");
        }
        if (cluster.network.hasSilentStream()) {
            return Optional.of("a follower has not noticed that its stream is broken");
        }
        // A command of the time of faults may have come a moment ago, and have taken a broker out of service.
        var out = cluster.nodes().stream()
                .filter(node -> node.life().filter(this::isInService).isEmpty())
                .findFirst();
        if (out.isPresent()) {
            return Optional.of(out.get() + " is not in service");
        }
        if (cluster.nodes().stream().anyMatch(this::hasDirectoryToRestart)) {
            return Optional.of("an offline data directory waits for its operator");
        }
        var failed = cluster.nodes().stream().flatMap(this::failures).findFirst();
        if (failed.isPresent()) {
            return failed;
        }

        for (var id : cluster.partitionIds()) {
            var unrest = cluster.isLeftWithoutReplicas(id) ? Optional.<String>empty() : cluster.oracle.end.unrest(id);
            if (unrest.isPresent()) {
                return unrest;
            }
        }
        return cluster.activities().stream()
                .flatMap(activity -> activity.unrest().stream())
                .findFirst();
    }

    boolean isInService(SimLife life) {
        var registered = Optional.ofNullable(metadata.latest().brokers().get(life.id()));
        return registered
                        .filter(broker -> !broker.fenced())
                        .map(broker -> broker.epoch())
                        .equals(life.epoch())
                && life.epoch().isPresent();
    }
}
