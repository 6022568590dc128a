package io.weirlog.cli.cluster;

import picocli.CommandLine.Command;

@Command(
        name = "broker",
        description = "List, describe, drain and evacuate brokers.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            BrokerListCommand.class,
            BrokerDescribeCommand.class,
            BrokerDrainCommand.class,
            BrokerEvacuateCommand.class,
            BrokerUnregisterCommand.class
        })
public final class BrokerCommand {}
