package io.weirlog.cli.queue;

import io.weirlog.cli.support.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "pause", description = "Stop handing out jobs. Running jobs finish, and you can still add new jobs.")
final class QueuePauseCommand extends NamedQueueCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            client.queues().pause(name);
            print(() -> "paused queue " + name, () -> Json.object("paused", name));
        }
        return ExitCode.OK;
    }
}
