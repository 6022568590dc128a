package io.weirlog.metadata.core;

import io.weirlog.metadata.command.CordonAction;
import io.weirlog.metadata.command.ElectionKind;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RebalanceRequest;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.metadata.image.RebalanceImage.Move;
import io.weirlog.metadata.image.RebalanceImage.State;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Starts, advances and ends the one rebalance of a cluster. Its list of moves in flight changes in the same log entry
/// as their partitions. So no move starts after a pause, and a cancel misses none.
///
/// | a move          | its partition           | effect                          |
/// |-----------------|-------------------------|---------------------------------|
/// | enters the list | is as it was planned    | the reassignment starts         |
/// | enters the list | has changed             | the move is left out            |
/// | leaves the list | has reached the target  | the preferred leader is elected |
/// | leaves the list | is still moving there   | the reassignment is cancelled   |
final class RebalanceRules {
    private RebalanceRules() {}

    static Decision alter(MetadataState state, MetadataCommand.AlterRebalance command) {
        var id = command.requestId();
        var active = state.rebalance().filter(RebalanceImage::isActive);
        return switch (command.request()) {
            case RebalanceRequest.Start(var goal) ->
                active.isPresent()
                        ? Decision.reject(
                                RejectReason.REASSIGNMENT_IN_PROGRESS,
                                "another rebalance is running or paused: wait for it, or cancel it")
                        : start(state, id, goal);
            case RebalanceRequest.ChangeState(var next) ->
                active.map(now -> advance(state, id, now, now.with(next, now.progress(), now.inFlight())))
                        .orElseGet(() -> Decision.reject(RejectReason.NO_REASSIGNMENT, "no rebalance is running"));
            case RebalanceRequest.Advance(var next) ->
                active.filter(now -> now.version() == next.version())
                        .map(now -> advance(state, id, now, next))
                        .orElseGet(() -> Decision.reject(RejectReason.NO_REASSIGNMENT, "the rebalance has changed"));
        };
    }

    private static Decision start(MetadataState state, RequestId id, RebalanceImage.Goal goal) {
        if (goal.trigger().length() > MetadataLimits.REJECT_MESSAGE_CHARS_MAX) {
            return Decision.reject(RejectReason.LIMIT_EXCEEDED, "the trigger of a rebalance is too long");
        }
        var batch = new Batch(state);
        for (var broker : goal.removed()) {
            if (!state.brokers().containsKey(broker)) {
                return Decision.reject(RejectReason.BROKER_NOT_FOUND, "there is no broker " + broker);
            }
            // An automatic rebalance sets no cordon, so that a dead broker can get replicas again when it returns.
            if (!goal.isAutomatic()) {
                batch.add(CordonRules.alter(
                        batch.state(), new MetadataCommand.AlterCordon(id, broker, CordonAction.CORDON, List.of())));
            }
        }
        return decision(
                batch,
                new RebalanceImage(
                        state.index(), state.index(), State.RUNNING, goal, RebalanceImage.Progress.NONE, List.of()));
    }

    private static Decision advance(MetadataState state, RequestId id, RebalanceImage now, RebalanceImage next) {
        if (next.inFlight().size() > MetadataLimits.REBALANCE_MOVES_IN_FLIGHT_MAX
                || next.note().length() > MetadataLimits.REJECT_MESSAGE_CHARS_MAX
                || next.progress().slowedBytesPerSecond().orElse(1) <= 0) {
            return Decision.reject(RejectReason.LIMIT_EXCEEDED, "a step of the rebalance is out of bounds");
        }
        var wanted = new LinkedHashSet<>(next.isActive() ? next.inFlight() : List.<Move>of());
        var batch = new Batch(state);
        var inFlight = new ArrayList<Move>();
        for (var move : now.inFlight()) {
            if (wanted.remove(move)) {
                inFlight.add(move);
            } else {
                end(batch, id, move);
            }
        }
        for (var move : wanted) {
            if (begin(batch, id, move)) {
                inFlight.add(move);
            }
        }
        return decision(
                batch,
                new RebalanceImage(now.id(), state.index(), next.state(), now.goal(), next.progress(), inFlight));
    }

    private static boolean begin(Batch batch, RequestId id, Move move) {
        // A move must keep the replica count. It ends with all targets in sync, so the in-sync set cannot shrink.
        if (move.to().size() != move.from().size() || !holds(batch, move, move::canStartAt)) {
            return false;
        }
        reassign(batch, id, new ReplicaMove(move.partition(), Optional.of(move.to())));
        return holds(batch, move, move::isRunningAt) || holds(batch, move, move::isFinishedAt);
    }

    /// A move continues as an ordinary reassignment if its cancel would lose records or a needed in-sync replica.
    private static void end(Batch batch, RequestId id, Move move) {
        if (holds(batch, move, partition -> move.isRunningAt(partition) && !needsAddedReplica(partition))) {
            reassign(batch, id, new ReplicaMove(move.partition(), Optional.empty()));
        } else if (holds(batch, move, move::isFinishedAt)) {
            batch.add(ElectionRules.elect(
                    batch.state(),
                    new MetadataCommand.ElectLeaders(id, ElectionKind.PREFERRED, List.of(move.partition()))));
        }
    }

    /// Whether an added replica is in sync in place of an original one that is not.
    private static boolean needsAddedReplica(PartitionImage partition) {
        return !partition.settledReplicas().containsAll(partition.inSyncReplicas())
                && !partition.inSyncReplicas().containsAll(partition.settledReplicas());
    }

    private static void reassign(Batch batch, RequestId id, ReplicaMove move) {
        batch.add(ReassignmentRules.alter(
                batch.state(), new MetadataCommand.AlterReassignments(id, List.of(move), true)));
    }

    private static boolean holds(Batch batch, Move move, Predicate<PartitionImage> condition) {
        return batch.state()
                .topics()
                .byId(move.partition().topicId())
                .flatMap(topic -> topic.partition(move.partition().partition()))
                .filter(condition)
                .isPresent();
    }

    private static Decision decision(Batch batch, RebalanceImage rebalance) {
        var events = new ArrayList<>(batch.decision().events());
        events.add(new MetadataEvent.RebalanceChanged(rebalance));
        return new Decision(events, new MetadataReply.Done(rebalance.version()));
    }
}
