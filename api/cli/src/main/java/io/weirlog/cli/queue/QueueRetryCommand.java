package io.weirlog.cli.queue;

import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(
        name = "retry",
        description = "End the wait of jobs that are waiting for a retry, so that workers can get" + " them now.")
final class QueueRetryCommand extends NamedQueueCommand {
    @Option(
            names = "--job",
            paramLabel = JobName.LABEL,
            converter = JobName.Converter.class,
            description = "Only this job, such as mail-0@17. Default: all.")
    private Optional<JobName> only = Optional.empty();

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var queues = client.queues();
            if (only.isPresent()
                    && !queues.retry(name, only.get().partition(), only.get().offset())) {
                throw new CommandFailed("job " + only.get() + " does not wait for a retry");
            }
            long retried = only.isPresent() ? 1 : queues.retryAll(name);
            print(
                    () -> "made " + Quantities.count(retried, "job") + " ready",
                    () -> Json.object("retried", new JsonPrimitive(retried)));
        }
        return ExitCode.OK;
    }
}
