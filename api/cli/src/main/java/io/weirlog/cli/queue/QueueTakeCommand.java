package io.weirlog.cli.queue;

import io.weirlog.cli.record.RecordPrinter;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.client.JobResult;
import io.weirlog.server.config.Units;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(
        name = "take",
        description = {
            "Take jobs from a queue, print them, and then report them as done, unless --settle names"
                    + " another result.",
            "Exits with 1 if no job came."
        })
final class QueueTakeCommand extends NamedQueueCommand {
    private static final String REASON = "weirlog queue take";

    enum Outcome {
        DONE,
        RELEASE,
        RETRY,
        BURY
    }

    @Option(
            names = {"-n", "--max-jobs"},
            paramLabel = "N",
            description = "The maximum number of jobs, up to 10000; default 1.")
    private int maxJobs = 1;

    @Option(names = "--timeout", paramLabel = "DURATION", description = "How long to wait for a job; default 5s.")
    private Duration timeout = Duration.ofSeconds(5);

    @Option(
            names = "--settle",
            paramLabel = "done|release|retry|bury",
            description = "The result to report for the printed jobs; default done. With release, the jobs stay in"
                    + " the queue.")
    private Outcome outcome = Outcome.DONE;

    @Override
    public Integer call() throws CommandFailed {
        requirePositive("--max-jobs", maxJobs);
        try (var client = bootstrap.client()) {
            var jobs = client.queues().take(name, maxJobs, timeout);
            if (jobs.isEmpty()) {
                throw new CommandFailed("no job was ready within " + Units.showDuration(timeout));
            }
            var printer = RecordPrinter.ofValues(streams(), output);
            jobs.forEach(job -> printer.print(job.record()));
            if (streams().out().checkError()) {
                client.queues().settle(jobs, JobResult.release());
                throw new CommandFailed("the jobs could not be printed, and stay in the queue");
            }
            client.queues().settle(jobs, result());
        }
        return ExitCode.OK;
    }

    private JobResult result() {
        return switch (outcome) {
            case DONE -> JobResult.done();
            case RELEASE -> JobResult.release();
            case RETRY -> JobResult.retry(REASON);
            case BURY -> JobResult.bury(REASON);
        };
    }
}
