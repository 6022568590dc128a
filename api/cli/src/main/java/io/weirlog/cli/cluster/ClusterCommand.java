package io.weirlog.cli.cluster;

import io.weirlog.cli.change.CheckChangeCommand;
import io.weirlog.cli.setup.ClusterInitCommand;
import io.weirlog.cli.setup.ClusterPackCommand;
import io.weirlog.cli.setup.ClusterUnpackCommand;
import picocli.CommandLine.Command;

@Command(
        name = "cluster",
        description = "Set up a cluster, describe it, check its health, rebalance it, and upgrade it.",
        subcommands = {
            ClusterInitCommand.class,
            ClusterUnpackCommand.class,
            ClusterPackCommand.class,
            ClusterInfoCommand.class,
            ClusterHealthCommand.class,
            CheckChangeCommand.class,
            ClusterRebalanceCommand.class,
            ClusterUpgradeCommand.class
        })
public final class ClusterCommand {}
