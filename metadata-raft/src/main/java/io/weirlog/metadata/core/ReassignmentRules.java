package io.weirlog.metadata.core;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.command.ElectionReason;
import io.weirlog.metadata.command.MetadataCommand.AlterReassignments;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.Reassignment;
import io.weirlog.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Starts, changes and cancels partition reassignments (KIP-455). [PartitionChange] decides when one is complete.
///
/// | Request                        | New replicas                                      |
/// |--------------------------------|---------------------------------------------------|
/// | a target, no move in progress  | the current ones, followed by those to be added   |
/// | a target, a move in progress   | the original ones, followed by those to be added  |
/// | cancel the move                | the original ones                                 |
final class ReassignmentRules {
    private ReassignmentRules() {}

    static Decision alter(MetadataState state, AlterReassignments command) {
        return Batch.decide(
                state,
                command.moves(),
                "reassignments",
                MetadataLimits.MOVES_PER_COMMAND_MAX,
                (current, move) -> decide(current, move, command.onlySettled()));
    }

    private static Decision decide(MetadataState state, ReplicaMove move, boolean onlySettled) {
        var topic = state.topics().byId(move.partition().topicId());
        var found = topic.flatMap(known -> known.partition(move.partition().partition()));
        if (topic.isEmpty() || found.isEmpty()) {
            return Decision.reject(RejectReason.PARTITION_NOT_FOUND, "there is no partition " + move.partition());
        }
        var partition = found.get();
        var original = partition.settledReplicas();
        var name = topic.get().name() + "-" + partition.partition();
        if (state.has(Feature.MOVES_NAME_PARTITION_EPOCHS)
                && move.plannedAt().orElse(partition.partitionEpoch()) != partition.partitionEpoch()) {
            return Decision.reject(RejectReason.INVALID_REPLICAS, name + " has changed since its move was planned");
        }
        var problems = new CommandProblems();
        if (move.target().isPresent()) {
            checkTarget(state, original, move.target().get(), problems);
            move.target().get().stream()
                    .filter(broker -> !partition.replicas().contains(broker))
                    .forEach(added -> CordonRules.checkNewReplica(state, added, problems));
        } else if (partition.reassignment().isEmpty()) {
            problems.add(RejectReason.NO_REASSIGNMENT, "%s is not being reassigned", name);
        }
        if (!problems.isEmpty()) {
            return problems.rejection().map(Decision::reject).orElseThrow();
        }
        var reassignment = new Reassignment(original, move.target().orElse(original));
        if (losesRecords(partition, reassignment.all())) {
            return Decision.reject(
                    RejectReason.WOULD_LOSE_RECORDS,
                    "of %s only replicas to be dropped hold all records: wait until one of %s is in sync"
                            .formatted(name, reassignment.all()));
        }
        if (dropsUncomparedLog(state, partition, reassignment.all())) {
            return Decision.reject(
                    RejectReason.WOULD_LOSE_RECORDS,
                    "a replica to be dropped may have the most complete log of %s: wait until the recovery has compared it"
                            .formatted(name));
        }
        var reply = new MetadataReply.Done(state.index());
        if (partition.reassignment().equals(Optional.of(reassignment))) {
            return new Decision(List.of(), reply);
        }
        if (onlySettled
                && move.target().isPresent()
                && partition.reassignment().isPresent()
                && !extendsGrowth(topic.get(), partition, move.target().get().size())) {
            return Decision.reject(
                    RejectReason.REASSIGNMENT_IN_PROGRESS,
                    "%s is on its way to %s already: wait for that, or call it off"
                            .formatted(name, partition.reassignment().get().target()));
        }
        var change = new PartitionChange(state, topic.get(), ElectionReason.REASSIGNED, Losses.NONE);
        var events = new ArrayList<MetadataEvent>();
        change.of(partition, reassignment).ifPresent(events::add);
        int planned = partition
                .reassignment()
                .map(Reassignment::target)
                .orElse(original)
                .size();
        if (reassignment.target().size() < planned) {
            endOfGrowth(topic.get()).ifPresent(events::add);
        }
        return CapacityRules.withinRoom(state, new Decision(events, reply));
    }

    /// A growth begins as soon as one broker has joined. It must not block an operator who asks for more replicas.
    static boolean extendsGrowth(TopicImage topic, PartitionImage partition, int replicas) {
        return topic.configs().containsKey(TopicConfigs.REPLICAS_GROW)
                && partition.removingReplicas().isEmpty()
                && replicas > partition.replicas().size();
    }

    /// An operator who takes a replica away, or cancels its addition, has chosen the replication factor.
    private static Optional<MetadataEvent> endOfGrowth(TopicImage topic) {
        var configs = new TreeMap<>(topic.configs());
        return configs.remove(TopicConfigs.REPLICAS_GROW) == null
                ? Optional.empty()
                : Optional.of(new MetadataEvent.TopicConfigsChanged(topic.id(), topic.name(), configs));
    }

    private static void checkTarget(
            MetadataState state, List<BrokerId> original, List<BrokerId> target, CommandProblems problems) {
        int max = MetadataLimits.REPLICAS_PER_PARTITION_MAX;
        if (target.isEmpty() || target.size() > max) {
            problems.add(RejectReason.INVALID_REPLICAS, "a partition has 1 to %s replicas, not %s", max, target.size());
            return;
        }
        if (new HashSet<>(target).size() != target.size()) {
            problems.add(RejectReason.INVALID_REPLICAS, "%s names a broker twice", target);
        }
        for (var broker : target) {
            if (!state.brokers().containsKey(broker)) {
                problems.add(RejectReason.BROKER_NOT_FOUND, "there is no broker %s", broker);
            } else if (!original.contains(broker) && !state.isServing(broker)) {
                problems.add(RejectReason.INVALID_REPLICAS, "broker %s is out of service or about to stop", broker);
            }
        }
    }

    private static boolean dropsUncomparedLog(MetadataState state, PartitionImage partition, List<BrokerId> kept) {
        var review = partition.review();
        return partition.replicas().stream()
                .filter(replica ->
                        review.holders().contains(replica) || review.foreign().contains(replica))
                .anyMatch(replica -> !kept.contains(replica)
                        && !state.history().recovery().excused().contains(replica));
    }

    /// Replicas that an ongoing reassignment added may be the only ones left in sync, and must then not be dropped.
    private static boolean losesRecords(PartitionImage partition, List<BrokerId> kept) {
        var complete =
                partition.leader().isPresent() || !partition.inSyncReplicas().isEmpty()
                        ? partition.inSyncReplicas()
                        : partition.eligibleLeaderReplicas();
        return !complete.isEmpty() && complete.stream().noneMatch(kept::contains);
    }
}
