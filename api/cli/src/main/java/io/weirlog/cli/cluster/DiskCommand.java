package io.weirlog.cli.cluster;

import io.weirlog.cli.inspect.RepairCommands;
import picocli.CommandLine.Command;

@Command(
        name = "disk",
        description = "List, cordon, empty and repair the brokers' data directories.",
        subcommands = {
            DiskListCommand.class,
            CordonCommands.CordonDisk.class,
            CordonCommands.UncordonDisk.class,
            DiskEvacuateCommand.class,
            DiskMoveCommand.class,
            DiskGiveUpCommand.class,
            RepairCommands.SetFilesAside.class,
            RepairCommands.Copy.class,
            RepairCommands.DeleteStray.class,
            RepairCommands.AcceptLoss.class
        })
public final class DiskCommand {}
