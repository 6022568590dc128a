package io.weirlog.cli.queue;

import io.weirlog.cli.support.ClientCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(
        name = "list",
        description = {
            "List all queues.",
            "If a broker that coordinates queues is unreachable, the list lacks its queues, and the"
                    + " command exits with 1."
        })
final class QueueListCommand extends ClientCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var list = client.queues().list();
            var paused = client.queues().listPaused();
            print(QueueOutput.columns(paused::contains), list.queues());
            list.missing().forEach(why -> streams().report("queues may be missing: " + why.getMessage()));
            return list.missing().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }
}
