package io.weirlog.cli.queue;

import io.weirlog.cli.support.CommandFailed;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "alter",
        description = "Change a queue's settings or topics. Settings that you do not specify stay" + " unchanged.")
final class QueueAlterCommand extends NamedQueueCommand {
    @Mixin
    private final QueueFlags flags = new QueueFlags();

    @Option(
            names = "--remove-topic",
            paramLabel = "NAME",
            description = "A topic to remove from the queue, with its unfinished jobs; may be repeated.")
    private Set<String> removed = new TreeSet<>();

    @Override
    public Integer call() throws CommandFailed {
        if (flags.topics().isEmpty() && removed.isEmpty() && flags.settings().isEmpty()) {
            throw new CommandFailed(
                    "nothing to change: give a setting such as --max-attempts, --topic or --remove-topic");
        }
        try (var client = bootstrap.client()) {
            client.queues().alter(name, flags.topics(), removed, flags.settings(), this::warn);
            var queue = client.queues().status(name);
            print(() -> "altered " + QueueOutput.title(queue.description()), () -> QueueOutput.json(queue));
        }
        return ExitCode.OK;
    }
}
