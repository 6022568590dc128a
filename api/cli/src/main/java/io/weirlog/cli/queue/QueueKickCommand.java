package io.weirlog.cli.queue;

import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Plans;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.Uuids;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.QueueServiceGrpc;
import java.util.Optional;
import java.util.UUID;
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

    @Option(
            names = "--job",
            paramLabel = JobName.LABEL,
            converter = JobName.Converter.class,
            description = "Only this dead job, such as mail.dead-0@4.")
    private Optional<JobName> job = Optional.empty();

    @Option(names = "--dry-run", description = "Only show the plan.")
    private boolean dryRun;

    @Override
    public Integer call() {
        requirePositive("--max-jobs", maxJobs);
        if (job.isPresent() && (redrive || maxJobs != Long.MAX_VALUE)) {
            throw usageError("--job excludes --redrive and --max-jobs");
        }
        var control = ControlQueueRequest.newBuilder().setQueue(name).setRequestId(Uuids.bytes(UUID.randomUUID()));
        job.ifPresentOrElse(
                one -> control.setKickJob(one.position()),
                () -> control.getRedriveBuilder().setMaxJobs(maxJobs));
        boolean controls = redrive || job.isPresent();
        try (var client = bootstrap.client()) {
            if (dryRun) {
                var kick = KickQueueRequest.newBuilder().setQueue(name).setMaxJobs(maxJobs);
                var plan = Plans.text(
                        new Plans(client.calls(), streams()).plan(controls ? control.build() : kick.build()));
                print(() -> plan, () -> Json.object("plan", plan));
                return ExitCode.OK;
            }
            long kicked = controls
                    ? client.calls()
                            .call(QueueServiceGrpc.getControlQueueMethod(), control.build())
                            .getJobs()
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
