package io.weirlog.cli.cluster;

import io.weirlog.cli.change.CheckChangeCommand;
import picocli.CommandLine.Command;

@Command(
        name = "cluster",
        description = "Describe the cluster, check its health, rebalance it, and upgrade it.",
        subcommands = {
            ClusterInfoCommand.class,
            ClusterHealthCommand.class,
            CheckChangeCommand.class,
            ClusterRebalanceCommand.class,
            ClusterUpgradeCommand.class
        })
public final class ClusterCommand {}
