package io.weirlog.simulation;

import io.weirlog.replication.DirectoryMoves;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/// Moves replicas between the disks of their brokers. Each must end on the disk that was asked for last, and on no
/// other (L9).
final class SimDiskMoves implements Activity {
    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final Map<SimReplica, Path> targets = new LinkedHashMap<>();

    SimDiskMoves(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("disk moves");
    }

    @Override
    public void start() {
        cluster.untilCalm(random, cluster.plan.scaled(3_000_000), this::choose);
        repeatRequests();
    }

    private void choose() {
        var movable = (random.nextBoolean() ? SimReplica.all(cluster) : SimReplica.ofMainTopic(cluster))
                .stream()
                        .filter(replica -> replica.node().folders().size() > 1
                                && replica.log().isPresent())
                        .toList();
        if (movable.isEmpty()) {
            return;
        }
        var replica = movable.get(random.nextInt(movable.size()));
        replica.node().folders().stream()
                .filter(folder -> !isIn(replica, folder))
                .findFirst()
                .ifPresent(folder -> targets.put(replica, folder));
    }

    private static boolean isIn(SimReplica replica, Path folder) {
        return replica.log().filter(log -> log.directory().startsWith(folder)).isPresent();
    }

    /// A restart forgets a move, so clients repeat their requests.
    private void repeatRequests() {
        world.after(50_000 + random.nextInt(200_000), this::repeatRequests);
        targets.keySet()
                .removeIf(replica ->
                        !replica.image().replicas().contains(replica.node().id()));
        for (var replica : List.copyOf(targets.keySet())) {
            replica.node().life().filter(SimLife::isOpen).ifPresent(life -> life.here(() -> request(life, replica)));
        }
    }

    private void request(SimLife life, SimReplica replica) {
        var target = targets.get(replica);
        if (target != null
                && replica.node().folders().contains(target)
                && life.partitions().moves().request(replica.id(), target) == DirectoryMoves.Outcome.DONE
                && isIn(replica, target)) {
            world.tookEffect(Operation.DISK_MOVES);
            targets.remove(replica);
        }
    }

    @Override
    public Optional<String> unrest() {
        return targets.entrySet().stream()
                .filter(move -> !cluster.isLeftWithoutReplicas(move.getKey().id()))
                .map(move -> "L9: " + move.getKey() + " has not moved to " + move.getValue())
                .findFirst();
    }

    @Override
    public void check() {
        for (var replica : SimReplica.all(cluster)) {
            var node = replica.node();
            var copies = node.folders().stream()
                    .filter(folder -> node.disk().exists(folder.resolve(replica.name())))
                    .toList();
            ClusterOracle.check(copies.size() <= 1, "L9: %s is in each of %s", replica, copies);
        }
    }
}
