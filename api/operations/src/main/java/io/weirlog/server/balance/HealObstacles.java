package io.weirlog.server.balance;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.balance.HealPlan;
import io.weirlog.metadata.balance.Obstacle;
import io.weirlog.metadata.balance.ReplicaId;
import io.weirlog.server.config.LiveConfig;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the offline replicas that `balance.auto` cannot replace. Any broker can tell, because it makes the same plan
/// as the active controller. The lock lets requests share a survey, which lists all replicas of the cluster.
public final class HealObstacles {
    private static final Logger LOG = LoggerFactory.getLogger(HealObstacles.class);
    private static final long REUSE_MILLIS_MAX = 10_000;

    private final BalanceCalls brokers;
    private final LiveConfig config;
    private final Executor executor;
    private CompletableFuture<Map<ReplicaId, Obstacle>> last = CompletableFuture.completedFuture(Map.of());
    private long reusedUntilNanos = System.nanoTime();

    /// @param executor runs blocking tasks
    public HealObstacles(BalanceCalls brokers, LiveConfig config, Executor executor) {
        this.brokers = brokers;
        this.config = config;
        this.executor = executor;
    }

    /// Asks no broker unless a replica is overdue. The result is empty after a failure, so health reports the rest.
    ///
    /// @param times supplies a test of whether a replica has been out of sync since a time. It may be costly
    public synchronized CompletableFuture<Map<ReplicaId, Obstacle>> find(
            MetadataImage image, Supplier<BiPredicate<ReplicaId, Instant>> times) {
        var settings = Rebalancer.settings(config);
        if (!settings.auto()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        var outOfSyncSince = times.get();
        var due = config.clock().instant().minusMillis(settings.deadBrokerMillis());
        var overdue = ReplicaId.outOfSync(image)
                .filter(replica -> outOfSyncSince.test(replica, due))
                .toList();
        if (overdue.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        if (last.isDone() && System.nanoTime() - reusedUntilNanos >= 0) {
            reusedUntilNanos = System.nanoTime()
                    + TimeUnit.MILLISECONDS.toNanos(Math.min(REUSE_MILLIS_MAX, settings.surveyMillis()));
            last = CompletableFuture.supplyAsync(
                            () -> HealPlan.of(image, brokers.survey(image, _ -> true), overdue, settings.diskPercent())
                                    .obstacles(image),
                            executor)
                    .exceptionally(failure -> {
                        LOG.warn("the search for replicas that cannot be replaced has failed", failure);
                        return Map.of();
                    });
        }
        return last.copy();
    }
}
