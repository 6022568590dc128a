package io.weirlog.metadata.core;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.command.ElectionReason;
import io.weirlog.metadata.command.IsrChange;
import io.weirlog.metadata.command.IsrResult;
import io.weirlog.metadata.command.IsrResult.Reason;
import io.weirlog.metadata.command.MetadataCommand.AlterIsr;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Applies the in-sync set changes that leaders and failed replicas request.
final class IsrRules {
    private IsrRules() {}

    private record Result(Optional<MetadataEvent.PartitionChanged> event, IsrResult result) {
        static Result refused(Reason reason) {
            return new Result(Optional.empty(), new IsrResult.Refused(reason));
        }
    }

    /// Decides the changes in order and independently, so a stale change does not affect the others.
    static Decision alter(MetadataState state, AlterIsr command) {
        if (command.changes().size() > MetadataLimits.ISR_CHANGES_PER_COMMAND_MAX) {
            return Decision.reject(
                    RejectReason.LIMIT_EXCEEDED,
                    "%s changes of in-sync sets in one command, at most %s are allowed"
                            .formatted(command.changes().size(), MetadataLimits.ISR_CHANGES_PER_COMMAND_MAX));
        }
        return BrokerRules.guarded(state, command.leader(), command.leaderBrokerEpoch(), leader -> {
            var current = state;
            var events = new ArrayList<MetadataEvent>();
            var results = new ArrayList<IsrResult>(command.changes().size());
            for (var change : command.changes()) {
                var verdict = decide(current, leader.id(), change);
                results.add(verdict.result());
                if (verdict.event().isPresent()) {
                    current = current.evolve(verdict.event().get());
                    events.add(verdict.event().get());
                }
            }
            return new Decision(events, new MetadataReply.IsrAltered(results, state.index()));
        });
    }

    private static Result decide(MetadataState state, BrokerId leader, IsrChange change) {
        var topic = state.topics().byId(change.partition().topicId());
        var partition =
                topic.flatMap(found -> found.partition(change.partition().partition()));
        if (topic.isEmpty() || partition.isEmpty()) {
            return Result.refused(Reason.UNKNOWN_PARTITION);
        }
        return decide(state, leader, change, topic.get(), partition.get());
    }

    private static Result decide(
            MetadataState state, BrokerId broker, IsrChange change, TopicImage topic, PartitionImage before) {
        boolean stays = change.inSync().stream().anyMatch(member -> member.id().equals(broker));
        return stays ? lead(state, broker, change, topic, before) : leave(state, broker, change, topic, before);
    }

    /// Removes a replica whose log has failed from the in-sync and eligible sets, and moves its leadership. The request
    /// must name the current in-sync set without that replica. The last complete replica cannot leave, because no
    /// other has all acknowledged records.
    private static Result leave(
            MetadataState state, BrokerId replica, IsrChange change, TopicImage topic, PartitionImage before) {
        if (!before.replicas().contains(replica)) {
            return Result.refused(Reason.INVALID_IN_SYNC_SET);
        }
        if (!before.leaderEpoch().equals(change.leaderEpoch())) {
            return Result.refused(Reason.STALE_LEADER_EPOCH);
        }
        var others = without(replica, before.inSyncReplicas());
        var eligible = without(replica, before.eligibleLeaderReplicas());
        if (others.equals(before.inSyncReplicas()) && eligible.equals(before.eligibleLeaderReplicas())) {
            return new Result(Optional.empty(), altered(before));
        }
        if (before.partitionEpoch() != change.partitionEpoch()) {
            return Result.refused(Reason.STALE_PARTITION_EPOCH);
        }
        var wanted = change.inSync().stream().map(IsrChange.Member::id).toList();
        if (!new HashSet<>(wanted).equals(new HashSet<>(others)) || (others.isEmpty() && eligible.isEmpty())) {
            return Result.refused(Reason.INVALID_IN_SYNC_SET);
        }
        var event = new PartitionChange(state, topic, ElectionReason.LEADER_GONE, Losses.ofFailedLog(replica))
                .of(before, others);
        var after = event.map(MetadataEvent.PartitionChanged::partition).orElse(before);
        // A failed replica may return with its records, so its leaving must not cause an unclean election (R12), which
        // might even choose the same replica.
        boolean unclean = after.inSyncReplicas().contains(replica)
                || (before.leader().isPresent()
                        && after.leader().isEmpty()
                        && state.has(Feature.ELECTIONS_COMPARE_LOGS)
                        && ReplicationRules.of(state, topic).unclean())
                || event.flatMap(MetadataEvent.PartitionChanged::election)
                        .filter(election -> !election.clean())
                        .isPresent();
        return unclean ? Result.refused(Reason.INVALID_IN_SYNC_SET) : new Result(event, altered(after));
    }

    private static List<BrokerId> without(BrokerId replica, List<BrokerId> replicas) {
        return replicas.stream().filter(other -> !other.equals(replica)).toList();
    }

    /// An identical retry succeeds even though the partition epoch has moved on (R9, KAFKA-14144): the set is
    /// what the leader of this epoch wants it to be.
    private static Result lead(
            MetadataState state, BrokerId leader, IsrChange change, TopicImage topic, PartitionImage before) {
        if (!before.leader().equals(Optional.of(leader))) {
            return Result.refused(Reason.NOT_LEADER);
        }
        if (!before.leaderEpoch().equals(change.leaderEpoch())) {
            return Result.refused(Reason.STALE_LEADER_EPOCH);
        }
        var wanted = change.inSync().stream().map(IsrChange.Member::id).toList();
        var distinct = Set.copyOf(wanted);
        if (distinct.size() != wanted.size() || !before.replicas().containsAll(wanted) || !wanted.contains(leader)) {
            return Result.refused(Reason.INVALID_IN_SYNC_SET);
        }
        if (distinct.equals(new HashSet<>(before.inSyncReplicas()))) {
            return new Result(Optional.empty(), altered(before));
        }
        if (before.partitionEpoch() != change.partitionEpoch()) {
            return Result.refused(Reason.STALE_PARTITION_EPOCH);
        }
        if (!change.inSync().stream().allMatch(member -> isEligible(state, before, member))) {
            return Result.refused(Reason.INELIGIBLE_REPLICA);
        }
        // A draining leader hands over to the joining replica.
        var event = new PartitionChange(state, topic, ElectionReason.DRAINING, Losses.NONE).of(before, wanted);
        return new Result(
                event,
                altered(event.map(MetadataEvent.PartitionChanged::partition).orElse(before)));
    }

    private static IsrResult altered(PartitionImage partition) {
        return new IsrResult.Altered(partition.leaderEpoch(), partition.partitionEpoch());
    }

    private static boolean isEligible(MetadataState state, PartitionImage before, IsrChange.Member member) {
        boolean joins = !before.inSyncReplicas().contains(member.id());
        return Optional.ofNullable(state.brokers().get(member.id()))
                .filter(broker -> broker.epoch().equals(member.epoch()))
                .filter(broker -> !broker.fenced())
                .filter(broker -> before.isHostedBy(broker.id())
                        && !before.review().foreign().contains(broker.id()))
                .filter(broker -> !(joins && broker.draining()))
                .isPresent();
    }
}
