package io.weirlog.cli.queue;

import io.weirlog.cli.support.IfNotExists;
import io.weirlog.v1.ErrorReason;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

@Command(
        name = "create",
        description = {
            "Create a queue.",
            "Without --topic, the queue takes its jobs from the topic with the same name as the queue."
                    + " The command creates that topic if it is missing."
        })
final class QueueCreateCommand extends NamedQueueCommand {
    @Mixin
    private final QueueFlags flags = new QueueFlags();

    @Mixin
    private final IfNotExists ifNotExists = new IfNotExists();

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var created = ifNotExists.create(ErrorReason.ERROR_REASON_QUEUE_EXISTS, () -> {
                client.queues().create(name, flags.topics(), flags.settings(), this::warn);
                return client.queues().status(name);
            });
            var queue = created.orElseGet(() -> client.queues().status(name));
            print(
                    () -> (created.isPresent() ? "created " : "kept the existing ")
                            + QueueOutput.title(queue.description()),
                    () -> QueueOutput.json(queue));
        }
        return ExitCode.OK;
    }
}
