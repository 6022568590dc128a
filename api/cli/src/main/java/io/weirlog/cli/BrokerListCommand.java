package io.weirlog.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "list", description = "List all brokers.")
final class BrokerListCommand extends ClientCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var brokers = client.admin().describeCluster().brokers();
            print(() -> Brokers.table(brokers), () -> Json.array(brokers, Brokers::json));
        }
        return ExitCode.OK;
    }
}
