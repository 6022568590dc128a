package io.weirlog.cli.cluster;

import picocli.CommandLine.Command;

@Command(
        name = "cluster",
        description = "Describe the cluster, check its health, rebalance it, and upgrade it.",
        subcommands = {
            ClusterInfoCommand.class,
            ClusterHealthCommand.class,
            ClusterRebalanceCommand.class,
            ClusterUpgradeCommand.class
        })
public final class ClusterCommand {}
