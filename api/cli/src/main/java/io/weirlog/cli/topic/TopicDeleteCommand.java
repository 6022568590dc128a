package io.weirlog.cli.topic;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(name = "delete", description = "Delete a topic with all its records.")
final class TopicDeleteCommand extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the topic.")
    private String name = "";

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            client.admin().deleteTopic(name);
            print(() -> "deleted topic " + name, () -> Json.object("deleted", name));
        }
        return ExitCode.OK;
    }
}
