package io.weirlog.cli.cluster;

import picocli.CommandLine.Command;

@Command(
        name = "config",
        description = "Show the settings of nodes, and change them without a restart.",
        subcommands = {
            ConfigGetCommand.class,
            ConfigSetCommand.class,
            ConfigUnsetCommand.class,
            ConfigConvertCommand.class
        })
public final class ConfigCommand {}
