package io.weirlog.metadata.core;

import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RebalanceRequest;
import java.util.List;

/// The metadata state machine. Applying a command is a pure function, so all voters reach the same state (M2).
///
/// A command produces events and a reply, and the events produce the new state. The order matters: the machine first
/// expires old cached replies, then answers a duplicate request from the cache, and only then decides the command.
///
/// Rejections are cached too. An earlier attempt of the same request may still be in flight, and must not be applied
/// after its sender has received a rejection. Transient rejections are the exception. The cache has no texts, so a
/// repeated command is decided once more to explain its rejection, without any effect.
///
/// Replies to `RecordGeneration` are not cached either. That command is idempotent, and busy brokers would keep the
/// cache full in every snapshot. The same holds for rebalance steps, changes of archive heads, directory
/// assignments, and the rooms of nodes.
public final class MetadataMachine {
    private MetadataMachine() {}

    /// @param index the index of `command`, above that of `state`: see [MetadataState#indexOf]
    public static Applied apply(MetadataState state, long index, MetadataCommand command) {
        var before = state.advancedTo(index);
        var earlier = before.requests().find(command.requestId());
        if (earlier.isPresent()) {
            var reply = earlier.get()
                    .to(command, () -> gated(before, command, state.index()).reply());
            return new Applied(before, List.of(), reply);
        }
        var decision = gated(before, command, state.index());
        var current = before.evolve(decision.events());
        var lackOfRoom = MetadataRoom.refusal(command, before, current);
        if (lackOfRoom.isPresent()) {
            return new Applied(before, List.of(), lackOfRoom.get());
        }
        long skipped = current.history().skipped() - state.history().skipped();
        if (skipped > 0) {
            current = current.advancedTo(index + skipped);
        }
        boolean kept = !(command instanceof MetadataCommand.RecordGeneration)
                && !(command instanceof MetadataCommand.RegisterRoom)
                && !(command instanceof MetadataCommand.AssignDirectories)
                && !(command instanceof MetadataCommand.AlterRebalance(var _, RebalanceRequest.Advance _))
                && !(command instanceof MetadataCommand.AlterArchive(var _, ArchiveRequest.Commit _))
                && !(command instanceof MetadataCommand.AlterArchive(var _, ArchiveRequest.AdvanceStart _))
                && (!decision.mayPass() || !current.has(Feature.MISSING_BROKERS_MAY_COME));
        return new Applied(
                kept ? current.answered(command, decision.reply()) : current, decision.events(), decision.reply());
    }

    private static Decision gated(MetadataState state, MetadataCommand command, long formerIndex) {
        return FeatureGate.refusalOfCommand(state.featureLevel(), command)
                .map(Decision::reject)
                .orElseGet(() -> {
                    var decision = decide(state, command, formerIndex);
                    return CutRules.refusal(state, command, decision)
                            .map(Decision::reject)
                            .orElse(decision);
                });
    }

    private static Decision decide(MetadataState state, MetadataCommand command, long formerIndex) {
        return switch (command) { // No default: a new command must not compile until it is handled.
            case MetadataCommand.RegisterBroker register -> BrokerRules.register(state, register);
            case MetadataCommand.FenceBroker fence -> BrokerRules.fence(state, fence);
            case MetadataCommand.FenceBrokers fence -> BrokerRules.fenceTogether(state, fence);
            case MetadataCommand.UnfenceBroker unfence -> BrokerRules.unfence(state, unfence);
            case MetadataCommand.DrainBroker drain -> BrokerRules.drain(state, drain);
            case MetadataCommand.AlterCordon alter -> CordonRules.alter(state, alter);
            case MetadataCommand.CancelDrain cancel -> BrokerRules.cancelDrain(state, cancel);
            case MetadataCommand.RecordGeneration record -> GenerationRules.record(state, record);
            case MetadataCommand.AssignDirectories assign -> DirectoryRules.assign(state, assign);
            case MetadataCommand.UnregisterBroker unregister -> BrokerRules.unregister(state, unregister);
            case MetadataCommand.AlterIsr alter -> IsrRules.alter(state, alter);
            case MetadataCommand.ElectLeaders elect -> ElectionRules.elect(state, elect);
            case MetadataCommand.AlterReassignments alter -> ReassignmentRules.alter(state, alter);
            case MetadataCommand.AlterRebalance alter -> RebalanceRules.alter(state, alter);
            case MetadataCommand.AlterArchive alter -> ArchiveRules.alter(state, alter.request());
            case MetadataCommand.AlterTrash alter -> TrashRules.alter(state, alter.request());
            case MetadataCommand.AlterHistory alter -> HistoryRules.alter(state, alter, formerIndex);
            case MetadataCommand.AllocateProducerIds allocate -> IdRules.allocate(state, allocate);
            case MetadataCommand.ReserveSchemaIds reserve -> IdRules.reserve(state, reserve);
            case MetadataCommand.CreateTopic create -> TopicRules.create(state, create);
            case MetadataCommand.DeleteTopic delete -> TopicRules.delete(state, delete);
            case MetadataCommand.CreateTopics create -> TopicRules.createAll(state, create);
            case MetadataCommand.DeleteTopics delete -> TopicRules.deleteAll(state, delete);
            case MetadataCommand.CreatePartitions create -> TopicRules.grow(state, create);
            case MetadataCommand.AlterTopicConfigs alter -> ConfigRules.alter(state, alter);
            case MetadataCommand.AlterSite alter -> ConfigRules.alterSite(state, alter);
            case MetadataCommand.AlterSettings alter -> SettingRules.alter(state, alter);
            case MetadataCommand.RegisterController register -> ControllerRules.register(state, register);
            case MetadataCommand.RegisterRoom register -> CapacityRules.register(state, register);
            case MetadataCommand.UnregisterController unregister -> ControllerRules.unregister(state, unregister);
            case MetadataCommand.FinalizeFeatureLevel level -> FeatureGate.finalizeLevel(state, level);
            case MetadataCommand.FinalizeWithRenames level -> ReservedNames.finalizeLevel(state, level);
            case MetadataCommand.AlterAccess alter -> AccessChanges.alter(state, alter.request());
            case MetadataCommand.CheckState _ -> new Decision(List.of(), new MetadataReply.Done(state.index()));
        };
    }
}
