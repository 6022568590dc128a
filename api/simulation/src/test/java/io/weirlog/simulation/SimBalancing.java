package io.weirlog.simulation;

import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.server.InternalTopicRules;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.v1.AlterRebalanceRequest;
import io.weirlog.v1.AlterSettingsRequest;
import io.weirlog.v1.BalanceServiceGrpc;
import io.weirlog.v1.RebalanceAction;
import io.weirlog.v1.SettingsServiceGrpc;
import io.weirlog.v1.StartRebalanceRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/// An operator starts, pauses and cancels rebalances, or switches `balance.auto` on, also beside a paused rebalance.
/// After the faults the rebalance must end, with all replication factors kept and a removed broker empty.
final class SimBalancing implements Activity {
    private final ClusterSim cluster;
    private final Random random;
    private final SimCaller operator;
    private final boolean automatic;
    /// Whether a rebalance stays paused during the faults, so that only healing moves replicas.
    private final boolean staysPaused;

    private final Map<TopicId, Integer> factors = new HashMap<>();

    SimBalancing(ClusterSim cluster) {
        this.cluster = cluster;
        this.random = cluster.world.random("balancing");
        this.operator = new SimCaller(cluster, random);
        this.automatic = random.nextInt(4) < (cluster.plan.isLong() ? 3 : 1);
        this.staysPaused = automatic && random.nextBoolean();
    }

    @Override
    public void start() {
        image().topics().stream()
                .filter(topic -> !InternalTopics.isInternal(topic.name()))
                .forEach(topic -> factors.put(topic.id(), topic.replicationFactor()));
        // A removed broker stays cordoned, so a run removes only one.
        var leaving = cluster.likelyLeader(cluster.anyPartition(random), random);
        cluster.clients.spawn(() -> {
            while (true) {
                operator.pause(400_000);
                act(leaving);
            }
        });
    }

    private void act(SimNode leaving) {
        var wantsAuto = automatic && !cluster.isCalm();
        if (isAuto() != wantsAuto) {
            operator.call(
                    SettingsServiceGrpc.getAlterSettingsMethod(),
                    AlterSettingsRequest.newBuilder()
                            .putSet("balance.auto", Boolean.toString(wantsAuto))
                            .build());
        }
        var active = active();
        if (active.isPresent()) {
            steer(active.get());
        } else if ((!automatic || staysPaused) && !cluster.isCalm()) {
            var request = StartRebalanceRequest.newBuilder();
            if (!automatic && random.nextInt(4) > 0) {
                request.addRemovedBrokerIds(leaving.number());
            }
            operator.call(BalanceServiceGrpc.getStartRebalanceMethod(), request.build());
        }
    }

    private void steer(RebalanceImage rebalance) {
        if (!rebalance.inFlight().isEmpty()) {
            cluster.world.tookEffect(Operation.BALANCING);
            cluster.world.count(automatic ? "balance.auto moves" : "a requested rebalance moves");
        }
        if (staysPaused && !cluster.isCalm()) {
            if (rebalance.state() == RebalanceImage.State.RUNNING) {
                alter(RebalanceAction.REBALANCE_ACTION_PAUSE);
            }
        } else if (rebalance.state() == RebalanceImage.State.PAUSED) {
            alter(RebalanceAction.REBALANCE_ACTION_RESUME);
        } else if (!cluster.isCalm() && random.nextInt(12) == 0) {
            alter(
                    random.nextBoolean()
                            ? RebalanceAction.REBALANCE_ACTION_PAUSE
                            : RebalanceAction.REBALANCE_ACTION_CANCEL);
        }
    }

    private void alter(RebalanceAction action) {
        operator.call(
                BalanceServiceGrpc.getAlterRebalanceMethod(),
                AlterRebalanceRequest.newBuilder().setAction(action).build());
    }

    private MetadataImage image() {
        return MetadataImage.of(cluster.metadata.latest());
    }

    private boolean isAuto() {
        return cluster.controller.tasks.config.get(StorageKeys.BALANCE_AUTO);
    }

    private Optional<RebalanceImage> active() {
        return cluster.metadata.latest().rebalance().filter(RebalanceImage::isActive);
    }

    @Override
    public Optional<String> unrest() {
        return isAuto()
                ? Optional.of("balance.auto is still on")
                : active().map(rebalance -> "the rebalance goes on: " + rebalance);
    }

    @Override
    public void check() {
        if (cluster.oracle.recovery.hasAdoptedLogs()) {
            return; // An adopted log adds a replica, on any broker.
        }
        var image = image();
        factors.forEach((id, factor) -> image.topic(id).stream()
                .flatMap(topic -> topic.partitions().stream())
                .forEach(partition -> ClusterOracle.check(
                        partition.settledReplicas().size() == factor,
                        "balance: %s had %s replicas",
                        partition,
                        factor)));
        InternalTopicRules.topics(image).stream()
                .filter(topic -> topic.partitions().stream().noneMatch(cluster::isLeftWithoutReplicas))
                .map(topic -> InternalTopicRules.shortfall(image, topic))
                .forEach(shortfall -> ClusterOracle.check(shortfall.isEmpty(), "balance: %s", shortfall));
        image.state().rebalance().stream()
                .filter(last -> last.state() == RebalanceImage.State.DONE && !automatic)
                .flatMap(last -> last.goal().removed().stream())
                .forEach(broker -> ClusterOracle.check(
                        image.state().replicaCount(broker) == 0,
                        "balance: the removed broker %s has replicas",
                        broker));
    }
}
