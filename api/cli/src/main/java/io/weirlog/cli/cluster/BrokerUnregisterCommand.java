package io.weirlog.cli.cluster;

import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(
        name = "unregister",
        description =
                "Remove a broker from the cluster permanently. First run `broker evacuate` and stop the" + " broker.")
final class BrokerUnregisterCommand extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The broker's node.id.")
    private int id;

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            client.admin().unregisterBroker(Converters.brokerId(id));
            print(() -> "broker " + id + " is unregistered", () -> Json.object("unregistered", new JsonPrimitive(id)));
        }
        return ExitCode.OK;
    }
}
