package io.weirlog.metadata.controller;

import io.weirlog.metadata.command.IsrChange;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RequestId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The changes that take work from the demoted brokers. Each partition has at most one.
///
/// @param leaving the in-sync sets that each of them leaves
/// @param handover the partitions that need them in sync, and only change their leaders
public record Relief(Map<Demotion, List<IsrChange>> leaving, FullLeaders.Handover handover) {
    public List<MetadataCommand> commands(Supplier<RequestId> ids) {
        var commands = new ArrayList<MetadataCommand>();
        leaving.forEach((demotion, changes) ->
                commands.add(new MetadataCommand.AlterIsr(ids.get(), demotion.broker(), demotion.epoch(), changes)));
        if (!handover.successors().isEmpty()) {
            commands.add(handover.command(ids.get()));
        }
        return commands;
    }

    boolean isEmpty() {
        return leaving.isEmpty() && handover.successors().isEmpty();
    }
}
