package io.weirlog.cli.inspect;

import picocli.CommandLine.Command;

@Command(
        name = "metadata",
        description = "Look into the metadata of a controller, running or not, and mend a torn log.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            MetadataDumpCommand.class,
            MetadataHashCommand.class,
            MetadataExportCommand.class,
            MetadataRepairCommand.class,
            MetadataForceSingleCommand.class
        })
public final class MetadataCommand {
    static final String DIRECTORY = "A controller's data folder. The node may run: nothing is written.";
}
