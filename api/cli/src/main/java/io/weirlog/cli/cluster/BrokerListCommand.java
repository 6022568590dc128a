package io.weirlog.cli.cluster;

import io.weirlog.cli.support.ClientCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "list", description = "List all brokers.")
final class BrokerListCommand extends ClientCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var brokers = client.admin().describeCluster().brokers();
            var cordoned = client.disks().cordonedBrokers();
            print(BrokerOutput.columns(cordoned), brokers);
        }
        return ExitCode.OK;
    }
}
