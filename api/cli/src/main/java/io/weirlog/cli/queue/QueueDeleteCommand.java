package io.weirlog.cli.queue;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

@Command(
        name = "delete",
        description = "Delete a queue and the state of its jobs. Its topics stay. Asks for" + " confirmation.")
final class QueueDeleteCommand extends NamedQueueCommand {
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            confirmation.require(
                    streams(), "Delete queue " + name + " and forget which of its jobs are done?", "deleted");
            client.queues().delete(name);
            print(() -> "deleted queue " + name + "; its topics stay", () -> Json.object("deleted", name));
        }
        return ExitCode.OK;
    }
}
