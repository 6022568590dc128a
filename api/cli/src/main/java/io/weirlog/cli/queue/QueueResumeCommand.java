package io.weirlog.cli.queue;

import io.weirlog.cli.support.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "resume", description = "Hand out the jobs of a paused queue again.")
final class QueueResumeCommand extends NamedQueueCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            client.queues().resume(name);
            print(() -> "resumed queue " + name, () -> Json.object("resumed", name));
        }
        return ExitCode.OK;
    }
}
