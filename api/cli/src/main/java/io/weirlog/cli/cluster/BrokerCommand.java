package io.weirlog.cli.cluster;

import picocli.CommandLine.Command;

@Command(
        name = "broker",
        description = "List, describe, drain, cordon and evacuate brokers.",
        subcommands = {
            BrokerListCommand.class,
            BrokerDescribeCommand.class,
            BrokerDrainCommand.class,
            CordonCommands.CordonBroker.class,
            CordonCommands.UncordonBroker.class,
            BrokerEvacuateCommand.class,
            BrokerUnregisterCommand.class
        })
public final class BrokerCommand {}
