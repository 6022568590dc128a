package io.weirlog.cli;

import picocli.CommandLine.Command;

@Command(
        name = "cluster",
        description = "Show the cluster and its health, upgrade it.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {ClusterInfoCommand.class, ClusterHealthCommand.class, ClusterUpgradeCommand.class})
final class ClusterCommand {}
