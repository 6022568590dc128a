package io.weirlog.cli.queue;

import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "describe", description = "Show a queue's settings, its jobs by state, and its partitions.")
final class QueueDescribeCommand extends NamedQueueCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var queue = client.queues().status(name);
            print(() -> QueueOutput.text(queue), () -> QueueOutput.json(queue));
            queue.obstacles().forEach(this::warn);
            for (var one : queue.description().partitions()) {
                one.problem()
                        .ifPresent(
                                why -> streams().report(one.partition() + " may have more jobs: " + why.getMessage()));
            }
        }
        return ExitCode.OK;
    }
}
