package io.weirlog.cli.cluster;

import picocli.CommandLine.Command;

@Command(
        name = "cluster",
        description = "Show the cluster and its health, upgrade it.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {ClusterInfoCommand.class, ClusterHealthCommand.class, ClusterUpgradeCommand.class})
public final class ClusterCommand {}
