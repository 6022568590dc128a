package io.weirlog.cli.queue;

import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(name = "kick", description = "Hand out dead jobs again, the oldest first.")
final class QueueKickCommand extends NamedQueueCommand {
    @Option(
            names = {"-n", "--max-jobs"},
            paramLabel = "N",
            description = "The maximum number of jobs; default: all.")
    private long maxJobs = Long.MAX_VALUE;

    @Option(
            names = "--redrive",
            description = "Append the jobs to their original topics, so that Kafka's share consumers get them. All"
                    + " other readers of those topics then get the records again too.")
    private boolean redrive;

    @Override
    public Integer call() {
        requirePositive("--max-jobs", maxJobs);
        try (var client = bootstrap.client()) {
            var kicked = redrive
                    ? client.queues().redrive(name, maxJobs)
                    : client.queues().kick(name, maxJobs);
            print(
                    () -> "kicked " + Quantities.count(kicked, "job"),
                    () -> Json.object("kicked", new JsonPrimitive(kicked)));
            warnOfObstacles(client);
        }
        return ExitCode.OK;
    }

    private void warnOfObstacles(WeirlogClient client) {
        try {
            client.queues().status(name).obstacles().forEach(this::warn);
        } catch (WeirlogException e) {
            warn("the kick is stored, but the queue cannot be described: " + e.getMessage());
        }
    }
}
