package io.weirlog.metadata.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.balance.BalanceMachine.Input;
import io.weirlog.metadata.balance.BalanceMachine.Placement;
import io.weirlog.metadata.balance.ClusterLoad.Role;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.metadata.image.RebalanceImage.Move;
import io.weirlog.metadata.image.RebalanceImage.State;
import io.weirlog.metadata.image.RebalanceImage.Work;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One controller's work on one rebalance.
///
/// | stage      | event                                                       | next       |
/// |------------|-------------------------------------------------------------|------------|
/// | PLAN       | brokers and replicas are back, or the patience has run out  | MOVE       |
/// | PLAN       | the planner refuses, or cannot empty a removed broker       | failed     |
/// | MOVE       | no move can start, or a removed broker still has replicas   | PLAN       |
/// | MOVE       | a plan that was made around moves in flight has finished    | PLAN       |
/// | MOVE       | all moves have finished                                     | PLAN_DISKS |
/// | PLAN_DISKS |                                                             | MOVE_DISKS |
/// | MOVE_DISKS | all moves have finished                                     | done       |
/// | any        | a broker's role changes, or a move is given up              | PLAN       |
final class RebalanceRun {
    private enum Stage {
        PLAN,
        MOVE,
        PLAN_DISKS,
        MOVE_DISKS
    }

    final long id;
    final DiskQueue disks = new DiskQueue();
    private final List<BrokerId> removed;
    private final Pace pace;
    private final MoveQueue queue = new MoveQueue();
    private final Durations<Move> obstructed = new Durations<>();
    private Map<BrokerId, Role> plannedRoles = Map.of();
    private Stage stage = Stage.PLAN;
    private long planWantedMillis;
    private OptionalLong blockedMillis = OptionalLong.empty();
    private boolean planned;
    /// Whether the plan left out partitions that were already moving, so that another plan must follow.
    private boolean partial;
    private long skippedPartitions;
    private String replanReason = "";

    RebalanceRun(RebalanceImage rebalance, long nowMillis) {
        this.id = rebalance.id();
        this.removed = rebalance.goal().removed();
        this.pace = new Pace(rebalance.goal().baselineMicros(), nowMillis);
        this.planWantedMillis = nowMillis;
    }

    boolean needsDetails(BrokerId broker, State state) {
        return (state == State.RUNNING && (stage == Stage.PLAN || stage == Stage.PLAN_DISKS)) || disks.isBusy(broker);
    }

    /// Returns the rebalance's next state.
    ///
    /// @param missing the brokers that have been down only briefly
    /// @param directories an output list that receives the directory placements to request from brokers
    RebalanceImage step(Input now, RebalanceImage rebalance, List<BrokerId> missing, List<Placement> directories) {
        var step = new Step(now, rebalance);
        var surveyedFor = stage;
        pace.observe(now.survey(), now.millis());
        boolean gaveUp = step.settle();
        step.followRoles();
        if (step.state == State.PAUSED) {
            planWantedMillis = now.millis(); // Restart the wait for missing brokers after a pause.
        }
        // A plan needs a survey with details, and metadata without the moves that were given up.
        if (step.state == State.RUNNING && stage == surveyedFor && !gaveUp) {
            if (stage == Stage.PLAN) {
                step.plan(missing);
            } else if (stage == Stage.PLAN_DISKS) {
                disks.replace(DiskPlanner.plan(step.load(), List.of()));
                stage = Stage.MOVE_DISKS;
            }
            if (stage == Stage.MOVE) {
                step.move(directories);
            } else if (stage == Stage.MOVE_DISKS) {
                step.moveDisks();
            }
        }
        directories.addAll(disks.requests());
        return step.result();
    }

    private final class Step {
        private final Input now;
        private final RebalanceImage rebalance;
        private final List<Move> inFlight = new ArrayList<>();
        private State state;
        private Work done;
        private String note = "";

        Step(Input now, RebalanceImage rebalance) {
            this.now = now;
            this.rebalance = rebalance;
            this.state = rebalance.state();
            this.done = rebalance.progress().done();
        }

        /// Classifies the moves in flight as running, finished or obstructed. Returns whether any was abandoned.
        boolean settle() {
            queue.started(rebalance.inFlight());
            done = done.plus(disks.settle(now));
            for (var move : rebalance.inFlight()) {
                var partition = now.image().partition(move.partition());
                if (partition.filter(move::isRunningAt).isPresent()) {
                    inFlight.add(move);
                } else if (partition.filter(move::isFinishedAt).isPresent()) {
                    done = done.plus(Work.of(List.of(move)));
                } else {
                    replan("a moving partition was deleted or reassigned");
                }
            }
            var obstacles = new LinkedHashMap<Move, String>();
            inFlight.forEach(move -> MoveQueue.obstacle(now, move).ifPresent(why -> obstacles.put(move, why)));
            obstacles.values().stream().findFirst().ifPresent(why -> note = "waiting: " + why);
            obstructed.update(obstacles.keySet(), now.millis());
            var hopeless = obstructed.since(now.millis() - now.settings().patienceMillis()).stream()
                    .filter(move -> !mayHaveLastGoodCopy(move))
                    .toList();
            hopeless.forEach(move -> replan(obstacles.getOrDefault(move, "")));
            return inFlight.removeAll(hopeless);
        }

        private boolean mayHaveLastGoodCopy(Move move) {
            return now.image()
                    .partition(move.partition())
                    .filter(partition -> now.survey().needsAddedReplicas(move.partition(), partition))
                    .isPresent();
        }

        void followRoles() {
            for (var broker : now.image().brokers()) {
                var role = ClusterLoad.role(broker, now.survey(), removed);
                if (role == Role.LEAVING && rebalance.goal().isAutomatic() && !broker.fenced()) {
                    state = State.DONE;
                    note = "ended early: broker " + broker.id() + " is back";
                } else if (planned && role != plannedRoles.get(broker.id())) {
                    replan("broker " + broker.id() + (role == Role.OPEN ? " has joined" : " takes no replicas"));
                }
            }
        }

        private void replan(String reason) {
            replanReason = "planned again: " + reason;
            planAgain();
        }

        private void planAgain() {
            if (stage != Stage.PLAN) {
                stage = Stage.PLAN;
                planWantedMillis = now.millis();
            }
        }

        ClusterLoad load() {
            return ClusterLoad.of(
                    now.image(), now.survey(), removed, now.settings().diskPercent());
        }

        void plan(List<BrokerId> missing) {
            var awaited = awaited(missing);
            if (awaited.isPresent()) {
                note = "waiting for " + awaited.get();
                return;
            }
            var load = load();
            switch (BalancePlanner.plan(load)) {
                case BalancePlan.Refused(var message) -> fail(message);
                case BalancePlan.Planned plan -> {
                    boolean empties =
                            plan.moves().stream().anyMatch(move -> !Collections.disjoint(move.from(), removed));
                    var kept = Removal.firstKept(now.image(), removed);
                    if (kept.isPresent()
                            && !empties
                            && inFlight.isEmpty()
                            && !Removal.awaitsReassignment(now.image(), removed)) {
                        failIfItLasts(kept.get());
                        return;
                    }
                    blockedMillis = OptionalLong.empty();
                    queue.replace(plan.moves());
                    if (rebalance.goal().baselineMicros().isPresent()) {
                        queue.spacing.measure(load);
                    }
                    disks.replace(plan.diskMoves());
                    plannedRoles = load.brokers().stream()
                            .collect(Collectors.toMap(ClusterLoad.Broker::id, ClusterLoad.Broker::role));
                    skippedPartitions = load.partitions().stream()
                                    .filter(partition -> !partition.movable())
                                    .count()
                            - inFlight.size();
                    planned = true;
                    partial = !inFlight.isEmpty();
                    stage = Stage.MOVE;
                }
            }
        }

        /// Names the broker or replicas to wait for, because a plan made during a restart would leave them out.
        private Optional<String> awaited(List<BrokerId> missing) {
            if (now.millis() - planWantedMillis >= now.settings().patienceMillis()) {
                return Optional.empty();
            }
            var fenced = now.image().brokers().stream()
                    .filter(BrokerImage::fenced)
                    .map(BrokerImage::id)
                    .toList();
            return missing.stream()
                    .filter(broker -> !removed.contains(broker))
                    .findFirst()
                    .map(broker -> "broker " + broker)
                    .or(() -> partitions()
                            .filter(partition ->
                                    partition.leader().isPresent() && !ClusterLoad.isInSync(partition, fenced))
                            .findAny()
                            .map(_ -> "replicas that are catching up"));
        }

        private Stream<PartitionImage> partitions() {
            return now.image().topics().stream().flatMap(topic -> topic.partitions().stream());
        }

        private void failIfItLasts(String obstacle) {
            blockedMillis = OptionalLong.of(blockedMillis.orElse(now.millis()));
            note = "waiting: " + obstacle;
            if (now.millis() - blockedMillis.getAsLong() >= now.settings().patienceMillis()) {
                fail(obstacle);
            }
        }

        private void fail(String message) {
            state = State.FAILED;
            note = message;
        }

        void move(List<Placement> directories) {
            if (!queue.moves().isEmpty() && !queue.spacing.isDue(now.millis())) {
                return;
            }
            inFlight.addAll(queue.next(now, inFlight, pace.movesPerBroker(), directories));
            if (!inFlight.isEmpty() || !rebalance.inFlight().isEmpty() || !disks.isIdle()) {
                return;
            }
            if (!queue.moves().isEmpty()) {
                replan(MoveQueue.obstacle(now, queue.moves().iterator().next())
                        .orElse("partitions or disks have changed"));
            } else if (partial) {
                planAgain();
            } else if (removed.stream().allMatch(broker -> now.image().state().replicaCount(broker) == 0)) {
                stage = Stage.PLAN_DISKS;
            } else if (Removal.awaitsReassignment(now.image(), removed)) {
                note = "waiting for other reassignments on the removed brokers";
            } else {
                replan("a removed broker still has replicas");
            }
        }

        void moveDisks() {
            disks.start(pace.movesPerBroker());
            if (disks.isIdle()) {
                state = State.DONE;
                if (skippedPartitions > 0) {
                    note = "partitions left out, because they were moving or lacked an in-sync replica: "
                            + skippedPartitions;
                } else if (disks.dropped() > 0) {
                    note = "moves between disks that could not be made: " + disks.dropped();
                }
            }
        }

        RebalanceImage result() {
            // Stay active while a move may hold the last good copy of a batch, because ending would cancel the move.
            inFlight.stream().filter(this::mayHaveLastGoodCopy).findFirst().ifPresent(move -> {
                state = rebalance.state();
                note = "waiting for the repair of " + MoveQueue.name(now.image(), move);
            });
            var sent = MoveQueue.bySender(now.image(), inFlight, Move::sizeBytes);
            pace.follow(done.moves(), sent.values().stream().reduce(disks.largestBytes(), Math::max));
            var written = MoveQueue.bySender(now.image(), inFlight, Move::writtenBytesPerSecond);
            written.keySet().stream()
                    .sorted()
                    .forEach(broker -> now.survey()
                            .of(broker)
                            .filter(report -> report.moveBytesPerSecond().orElse(Long.MAX_VALUE)
                                    <= written.getOrDefault(broker, 0L))
                            .filter(_ -> state.isActive())
                            .ifPresent(_ -> note = "clients write faster than broker " + broker
                                    + " may copy: raise reassignment.bytes.per.second"));
            var running = inFlight.stream()
                    .filter(new HashSet<>(rebalance.inFlight())::contains)
                    .toList();
            var progress = new RebalanceImage.Progress(
                    done,
                    planned
                            ? Work.of(queue.moves()).plus(Work.of(running)).plus(disks.left())
                            : rebalance.progress().left(),
                    inFlight.isEmpty() && disks.isIdle()
                            ? OptionalLong.empty()
                            : pace.bytesPerSecond(
                                    now.survey(), written.values().stream().reduce(0L, Math::max)),
                    note.isEmpty() ? replanReason : note);
            return rebalance.with(state, progress, inFlight);
        }
    }
}
