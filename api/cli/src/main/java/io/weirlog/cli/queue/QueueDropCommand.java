package io.weirlog.cli.queue;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Plans;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.QueueServiceGrpc;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "drop",
        description = "Remove one unfinished job from a queue. The queue counts the job as 'gone',"
                + " not as done or dead. Asks for confirmation.")
final class QueueDropCommand extends NamedQueueCommand {
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Option(
            names = "--job",
            required = true,
            paramLabel = JobName.LABEL,
            converter = JobName.Converter.class,
            description = "The job, such as mail-0@17.")
    private Optional<JobName> named = Optional.empty();

    @Override
    public Integer call() throws CommandFailed {
        var job = named.orElseThrow();
        try (var client = bootstrap.client()) {
            var request = ControlQueueRequest.newBuilder().setQueue(name).setDropJob(job.position());
            boolean isDropped = confirmation.isGiven()
                    ? client.queues().drop(name, job.partition(), job.offset())
                    : new Plans(client.calls(), streams())
                            .carryOut(
                                    QueueServiceGrpc.getControlQueueMethod(),
                                    request.build(),
                                    confirmation,
                                    "Drop it?",
                                    "dropped")
                            .response()
                            .filter(done -> done.getJobs() > 0)
                            .isPresent();
            if (!isDropped) {
                throw new CommandFailed("queue " + name + " has no unfinished job " + job);
            }
            print(() -> "dropped job " + job, () -> Json.object("dropped", job.toString()));
        }
        return ExitCode.OK;
    }
}
