package io.weirlog.cli.inspect;

import picocli.CommandLine.Command;

@Command(
        name = "metadata",
        description = "Inspect the metadata of a running or stopped controller, and repair a partly written"
                + " metadata log.",
        subcommands = {
            MetadataDumpCommand.class,
            MetadataHashCommand.class,
            MetadataExportCommand.class,
            MetadataRepairCommand.class,
            MetadataForceSingleCommand.class,
            RepairCommands.SetMetadataAside.class
        })
public final class MetadataCommand {
    static final String DIRECTORY =
            "A controller's data directory. The command only reads it, so you need not stop the node.";
}
