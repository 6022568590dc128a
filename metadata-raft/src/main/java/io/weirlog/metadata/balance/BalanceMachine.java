package io.weirlog.metadata.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.RebalanceRequest;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.RebalanceImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The active controller's part in rebalancing: it starts the rebalances of `balance.auto`, and carries out the active
/// one. The [Healer] works beside it. Each term has a new machine, which needs only the metadata.
///
/// In each round the caller surveys the brokers as [#needsSurvey] and [#needsDetails] say, calls [#step] with the same
/// image, and carries out the effects in their order. Any effect may be lost.
///
/// A broker that joins or is cordoned causes a new plan, and moves in progress continue. Moves that need a stopped
/// broker or an overfull disk are cancelled after two minutes, unless the new replica is in sync while an old one is
/// not. If no plan would help, `balance.auto` tries again after ten minutes. None of these waits exceeds
/// `balance.dead.broker.timeout`, and all begin again with a new term.
public final class BalanceMachine {
    /// The pause of automatic rebalances after a cancellation, which gives the operator time to disable `balance.auto`.
    private static final long AFTER_CANCEL_MILLIS = 3_600_000;

    private static final long WATCH_MILLIS = 10_000;

    /// @param millis the time of a monotonic clock
    /// @param wallMillis milliseconds since 1970
    public record Input(MetadataImage image, Survey survey, BalanceSettings settings, long millis, long wallMillis) {}

    /// A replica belongs in this data directory, whether it exists already or is about to be created.
    public record Placement(BrokerId broker, TopicPartition partition, String directory) {}

    public sealed interface Effect {
        record Place(List<Placement> placements) implements Effect {}

        record Propose(RebalanceRequest request) implements Effect {}

        record Heal(Replacements replacements) implements Effect {}

        /// Warns that `balance.auto` should start a rebalance, but has found no plan.
        record Warn(String message) implements Effect {}
    }

    /// @param helps whether a plan addresses the reason. A non-empty plan is not enough, because traffic drifts
    private record Trigger(String reason, List<BrokerId> removed, Predicate<BalancePlan.Planned> helps) {}

    private final Durations<BrokerId> fenced = new Durations<>();
    private final Durations<BrokerId> away = new Durations<>();
    private final Durations<BrokerId> present = new Durations<>();
    /// The unfenced brokers that did not answer the last survey. The list is kept for rounds without a survey.
    private List<BrokerId> silent = List.of();

    private final Healer healer = new Healer();
    /// The dead brokers for which a rebalance was already attempted.
    private List<BrokerId> attempted = List.of();
    /// The brokers that the active automatic rebalance empties.
    private final Durations<BrokerId> emptying = new Durations<>();

    /// Replacements pause after a dead broker returns, because it must open its logs and others may return too.
    private long recoveringUntilMillis = Long.MIN_VALUE;

    private long overruledUntilMillis = Long.MIN_VALUE;
    private @Nullable RebalanceRun run;
    private boolean triggered;
    private long nextWatchMillis = Long.MIN_VALUE;
    private long endedId;

    public boolean needsSurvey(MetadataImage image, BalanceSettings settings, long nowMillis) {
        return active(image).isPresent() || healer.isSurveying() || isWatchDue(settings, nowMillis);
    }

    private boolean isWatchDue(BalanceSettings settings, long nowMillis) {
        return settings.auto() && nowMillis >= nextWatchMillis;
    }

    /// Whether the survey must list this broker's replicas and their traffic.
    public boolean needsDetails(MetadataImage image, BrokerId broker) {
        var current = run;
        return healer.isSurveying()
                || active(image)
                        .map(rebalance -> current == null
                                || current.id != rebalance.id()
                                || current.needsDetails(broker, rebalance.state()))
                        .orElse(triggered);
    }

    public List<Effect> step(Input now) {
        var missing = followBrokers(now);
        var effects = new ArrayList<Effect>();
        var placements = new ArrayList<Placement>();
        var active = active(now.image());
        if (run != null && (active.isEmpty() || active.get().id() != run.id)) {
            placements.addAll(run.disks.cancels());
            run = null;
        }
        followRebalance(now);
        boolean starting = healer.isSurveying() && now.settings().auto() && heal(now, effects, placements);
        healer.schedule(now);
        if (active.isPresent()) {
            if (run == null) {
                run = new RebalanceRun(active.get(), now.millis());
            }
            var next = run.step(now, active.get(), missing, placements);
            if (!next.equals(active.get())) {
                effects.add(new Effect.Propose(new RebalanceRequest.Advance(next)));
            }
        } else if (!starting) {
            watch(now, missing, effects);
        }
        if (!placements.isEmpty()) {
            effects.addFirst(new Effect.Place(placements));
        }
        return effects;
    }

    /// A broker has refused a placement, so it is not requested again. Returns whether that ends a move.
    public boolean refused(Placement placement) {
        return run != null && run.disks.refused(placement);
    }

    private static Optional<RebalanceImage> active(MetadataImage image) {
        return image.state().rebalance().filter(RebalanceImage::isActive);
    }

    /// Returns the brokers that are away, and may only be restarting.
    private List<BrokerId> followBrokers(Input now) {
        if (needsSurvey(now.image(), now.settings(), now.millis())) {
            silent = brokers(
                    now,
                    broker -> !broker.fenced() && now.survey().of(broker.id()).isEmpty());
        }
        var missing = new ArrayList<>(
                brokers(now, broker -> broker.fenced() || broker.draining() || silent.contains(broker.id())));
        var unfenced = brokers(now, broker -> !broker.fenced());
        if (fenced.since(now.millis() - now.settings().deadBrokerMillis()).stream()
                .anyMatch(unfenced::contains)) {
            recoveringUntilMillis = now.millis() + now.settings().patienceMillis();
        }
        fenced.update(brokers(now, BrokerImage::fenced), now.millis());
        present.update(unfenced, now.millis());
        away.update(missing, now.millis());
        missing.removeAll(away.since(now.millis() - now.settings().patienceMillis()));
        return missing;
    }

    private static List<BrokerId> brokers(Input now, Predicate<BrokerImage> condition) {
        return now.image().brokers().stream()
                .filter(condition)
                .map(BrokerImage::id)
                .toList();
    }

    private void followRebalance(Input now) {
        var last = now.image().state().rebalance().filter(rebalance -> !rebalance.isActive());
        if (last.isPresent() && last.get().id() != endedId) {
            endedId = last.get().id();
            boolean overruled = last.get().state() == RebalanceImage.State.CANCELLED
                    && now.settings().auto();
            nextWatchMillis = now.millis()
                    + (overruled ? AFTER_CANCEL_MILLIS : now.settings().patienceMillis());
            overruledUntilMillis = overruled ? nextWatchMillis : Long.MIN_VALUE;
            if (overruled) {
                attempted = List.of();
            }
        }
        emptying.update(active(now.image()).isPresent() ? removedAutomatically(now.image()) : List.of(), now.millis());
        attempted =
                attempted.stream().filter(fenced.since(now.millis())::contains).toList();
    }

    /// Returns the brokers that the latest rebalance took for dead, and that are fenced now.
    static List<BrokerId> removedAutomatically(MetadataImage image) {
        return image
                .state()
                .rebalance()
                .map(RebalanceImage::goal)
                .filter(RebalanceImage.Goal::isAutomatic)
                .map(RebalanceImage.Goal::removed)
                .orElseGet(List::of)
                .stream()
                .filter(id -> image.broker(id).filter(BrokerImage::fenced).isPresent())
                .toList();
    }

    /// Handles overdue replicas. A rebalance empties a dead broker if nothing blocks it, because it shows its progress,
    /// adapts its pace and can be cancelled. The healer leaves that broker to it for one more dead-broker timeout,
    /// and replaces all other replicas.
    ///
    /// @return whether a rebalance was proposed
    private boolean heal(Input now, List<Effect> effects, List<Placement> placements) {
        long timeoutAgoMillis = now.millis() - now.settings().deadBrokerMillis();
        boolean free = active(now.image()).isEmpty() && now.millis() >= overruledUntilMillis;
        var reserved = new ArrayList<>(free ? List.<BrokerId>of() : removedAutomatically(now.image()));
        reserved.removeAll(emptying.since(timeoutAgoMillis));
        var dead = fenced.since(timeoutAgoMillis).stream()
                .filter(broker -> now.image().state().replicaCount(broker) > 0)
                .toList();
        var overdue = healer.overdue(now, dead).stream()
                .filter(replica -> now.millis() >= recoveringUntilMillis && !reserved.contains(replica.broker()))
                .toList();
        var plan =
                HealPlan.of(now.image(), now.survey(), overdue, now.settings().diskPercent());
        if (free && !plan.moves().isEmpty() && plan.blocked().isEmpty() && !attempted.containsAll(dead)) {
            attempted = dead;
            var trigger = new Trigger("broker " + dead.getFirst() + " is dead", dead, whole -> relieves(whole, dead));
            if (attempt(now, trigger) instanceof Effect.Propose start) {
                effects.add(start);
                return true;
            }
        }
        healer.start(now, plan, effects, placements);
        return false;
    }

    private void watch(Input now, List<BrokerId> missing, List<Effect> effects) {
        var settings = now.settings();
        if (!isWatchDue(settings, now.millis())) {
            return;
        }
        var triggers = missing.isEmpty() ? triggers(now) : List.<Trigger>of();
        boolean detailed = triggered;
        triggered = !triggers.isEmpty() && !detailed;
        if (triggers.isEmpty()) {
            nextWatchMillis = now.millis() + Math.min(WATCH_MILLIS, settings.patienceMillis());
        } else if (detailed) {
            nextWatchMillis = now.millis() + settings.retryMillis();
            startFirst(now, triggers, effects);
        }
    }

    private List<Trigger> triggers(Input now) {
        if (HealPlanner.isHalfFenced(now.image())) {
            return List.of();
        }
        var settings = now.settings();
        var triggers = new ArrayList<Trigger>();
        var full = brokers(
                now,
                broker -> now.survey().disks(broker.id()).stream()
                        .anyMatch(disk -> disk.isOverfull(settings.diskPercent())));
        if (!full.isEmpty()) {
            triggers.add(new Trigger(
                    "a disk of broker " + full.getFirst() + " is filling up", List.of(), plan -> relieves(plan, full)));
        }
        // Wait until the broker has been present for a while, so that brokers added together share one plan.
        Imbalance.of(now.image())
                .map(Imbalance::emptiest)
                .filter(present.since(now.millis() - settings.patienceMillis())::contains)
                .ifPresent(broker -> triggers.add(new Trigger(
                        "broker " + broker + " has less than half of its share",
                        List.of(),
                        plan -> plan.moves().stream()
                                .anyMatch(move -> move.adding().contains(broker)))));
        return triggers;
    }

    private static boolean relieves(BalancePlan.Planned plan, List<BrokerId> brokers) {
        return plan.moves().stream().flatMap(move -> move.removing().stream()).anyMatch(brokers::contains)
                || plan.diskMoves().stream().anyMatch(move -> brokers.contains(move.broker()));
    }

    private static void startFirst(Input now, List<Trigger> triggers, List<Effect> effects) {
        for (var trigger : triggers) {
            effects.add(attempt(now, trigger));
            if (effects.getLast() instanceof Effect.Propose) {
                return;
            }
        }
    }

    private static Effect attempt(Input now, Trigger trigger) {
        var load = ClusterLoad.of(
                now.image(), now.survey(), trigger.removed(), now.settings().diskPercent());
        return switch (BalancePlanner.plan(load)) {
            case BalancePlan.Refused(var message) -> new Effect.Warn(trigger.reason() + "; " + message);
            case BalancePlan.Planned plan
            when !trigger.helps().test(plan) -> new Effect.Warn(trigger.reason() + "; no move would help");
            case BalancePlan.Planned _ ->
                new Effect.Propose(new RebalanceRequest.Start(new RebalanceImage.Goal(
                        trigger.removed(),
                        trigger.reason(),
                        now.wallMillis(),
                        now.survey().highest(Survey.Report::usualMicros))));
        };
    }
}
