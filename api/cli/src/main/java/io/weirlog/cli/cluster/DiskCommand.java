package io.weirlog.cli.cluster;

import picocli.CommandLine.Command;

@Command(
        name = "disk",
        description = "List, cordon and empty the brokers' data directories.",
        subcommands = {
            DiskListCommand.class,
            CordonCommands.CordonDisk.class,
            CordonCommands.UncordonDisk.class,
            DiskEvacuateCommand.class,
            DiskMoveCommand.class,
            DiskGiveUpCommand.class
        })
public final class DiskCommand {}
