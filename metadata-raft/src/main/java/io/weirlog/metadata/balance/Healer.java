package io.weirlog.metadata.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.balance.BalanceMachine.Effect;
import io.weirlog.metadata.balance.BalanceMachine.Input;
import io.weirlog.metadata.balance.BalanceMachine.Placement;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.RebalanceImage.Move;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Replaces the replicas that have been offline for `balance.dead.broker.timeout`. It uses ordinary reassignments, so
/// it needs no rebalance and waits for none. It keeps only timers, and makes a new [HealPlan] from each survey.
final class Healer {
    /// A time in the distant past that can be subtracted from a clock reading without overflow.
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final Durations<ReplicaId> offline = new Durations<>();
    private boolean surveying;
    private long surveyedMillis = NEVER;
    private long startedMillis = NEVER;
    private List<Obstacle> warned = List.of();

    /// Whether the next round needs a survey with the details of all brokers.
    boolean isSurveying() {
        return surveying;
    }

    /// Ends a round. Surveys are frequent after moves have started, because further ones may wait for their turn.
    void schedule(Input now) {
        boolean needed = now.settings().auto()
                && ReplicaId.outOfSync(now.image()).findAny().isPresent();
        long pauseMillis = Math.min(now.settings().surveyMillis(), surveyedMillis - startedMillis);
        surveying = needed && now.millis() - surveyedMillis >= pauseMillis;
        if (!needed) {
            offline.update(List.of(), now.millis());
            warned = List.of();
        }
    }

    /// Evaluates the survey, and returns the replicas to replace.
    ///
    /// @param dead the brokers that have been fenced for the timeout. Other fenced brokers may only be restarting
    List<ReplicaId> overdue(Input now, List<BrokerId> dead) {
        surveyedMillis = now.millis();
        var all = ReplicaId.outOfSync(now.image())
                .filter(replica -> !now.survey().isOnline(replica.broker(), replica.partition()))
                .toList();
        offline.update(all, now.millis());
        var lasting = new HashSet<>(offline.since(now.millis() - now.settings().deadBrokerMillis()));
        return all.stream()
                .filter(replica -> now.image()
                                .broker(replica.broker())
                                .filter(BrokerImage::fenced)
                                .isPresent()
                        ? dead.contains(replica.broker())
                        : lasting.contains(replica))
                .toList();
    }

    /// Starts as many of the plan's moves as the brokers can take.
    void start(Input now, HealPlan plan, List<Effect> effects, List<Placement> directories) {
        var busy = runningCopies(now);
        var placed = new HashMap<Survey.Disk, Long>();
        var next = new ArrayList<Move>();
        for (var move : plan.moves()) {
            var workers = MoveQueue.workers(now.image(), move).toList();
            if (next.size() < MetadataLimits.MOVES_PER_COMMAND_MAX
                    && workers.stream().allMatch(broker -> busy.getOrDefault(broker, 0) < Pace.MOVES_PER_BROKER_MAX)) {
                next.add(move);
                workers.forEach(broker -> busy.merge(broker, 1, Integer::sum));
                move.adding().stream()
                        .filter(broker ->
                                now.survey().replica(broker, move.partition()).isEmpty())
                        .forEach(broker ->
                                MoveQueue.place(now, move, broker, placed).ifPresent(directories::add));
            }
        }
        if (!next.isEmpty()) {
            startedMillis = now.millis();
            next.stream()
                    .collect(Collectors.partitioningBy(move -> move.canStartAt(
                            now.image().partition(move.partition()).orElseThrow())))
                    .forEach((settled, moves) ->
                            effects.add(new Effect.Heal(new Replacements(now.image(), moves, settled))));
        }
        warn(plan, effects);
    }

    /// Counts each broker's running copies that replace an out-of-sync replica. Other moves may never end, so they do
    /// not count towards the limit.
    private Map<BrokerId, Integer> runningCopies(Input now) {
        var stalled = new HashSet<>(offline.since(now.millis() - now.settings().patienceMillis()));
        var busy = new HashMap<BrokerId, Integer>();
        ReplicaId.outOfSync(now.image()).forEach(replica -> {
            var partition = now.image().partition(replica.partition()).orElseThrow();
            if (partition.addingReplicas().contains(replica.broker())
                    && !partition.inSyncReplicas().containsAll(partition.removingReplicas())
                    && !stalled.contains(replica)) {
                partition
                        .leader()
                        .ifPresent(leader -> List.of(leader, replica.broker())
                                .forEach(broker -> busy.merge(broker, 1, Integer::sum)));
            }
        });
        return busy;
    }

    private void warn(HealPlan plan, List<Effect> effects) {
        var obstacles = plan.blocked().values().stream()
                .filter(obstacle -> obstacle != Obstacle.HALF_FENCED)
                .distinct()
                .toList();
        if (!warned.containsAll(obstacles)) {
            effects.add(new Effect.Warn(
                    "offline replicas cannot be replaced " + obstacles + "; see: weirlog explain cluster"));
        }
        warned = obstacles;
    }
}
