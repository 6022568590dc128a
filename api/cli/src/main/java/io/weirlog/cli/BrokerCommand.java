package io.weirlog.cli;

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
final class BrokerCommand {}
