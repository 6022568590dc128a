package io.weirlog.metadata.controller;

import io.weirlog.metadata.command.IsrChange;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RequestId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// The changes that take work from a demoted broker.
///
/// @param leaving the in-sync sets that it leaves
/// @param handover the partitions that need it in sync, and only change their leaders
public record Relief(Demotion demotion, List<IsrChange> leaving, FullLeaders.Handover handover) {
    public List<MetadataCommand> commands(Supplier<RequestId> ids) {
        var commands = new ArrayList<MetadataCommand>();
        if (!leaving.isEmpty()) {
            commands.add(new MetadataCommand.AlterIsr(ids.get(), demotion.broker(), demotion.epoch(), leaving));
        }
        if (!handover.successors().isEmpty()) {
            commands.add(handover.command(ids.get()));
        }
        return commands;
    }

    int size() {
        return leaving.size() + handover.successors().size();
    }
}
