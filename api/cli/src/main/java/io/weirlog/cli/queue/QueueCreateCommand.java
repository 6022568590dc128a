package io.weirlog.cli.queue;

import io.weirlog.cli.support.IfNotExists;
import io.weirlog.client.Admin;
import io.weirlog.client.TopicConfig;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.ShellCommand;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.v1.ErrorReason;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

@Command(
        name = "create",
        description = {
            "Create a queue.",
            "Without --topic, the queue takes its jobs from the topic with the same name as the queue."
                    + " The broker creates that topic and the dead topic if they are missing."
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
                    () -> (created.isPresent() ? "created " : "kept the existing ") + QueueOutput.title(queue),
                    () -> QueueOutput.json(queue));
            streams().out().flush();
            queue.description().summary().topics().keySet().forEach(topic -> noteDeletion(client.admin(), topic));
        }
        return ExitCode.OK;
    }

    /// The notice goes to standard error, because scripts read the output.
    private void noteDeletion(Admin admin, String topic) {
        try {
            admin.describeTopic(topic).configs().stream()
                    .filter(config -> config.key().equals(TopicConfigs.RETENTION_QUEUE))
                    .map(TopicConfig::value)
                    .filter(owner -> !owner.isEmpty())
                    .forEach(owner -> streams().report("notice: " + deletion(topic, owner)));
        } catch (WeirlogException e) {
            warn("cannot tell whether topic " + topic + " deletes finished jobs: " + e.getMessage());
        }
    }

    private String deletion(String topic, String owner) {
        return (owner.equals(name)
                        ? "finished jobs are deleted from topic " + topic + ", also for its other readers"
                        : "jobs are deleted from topic " + topic + " as soon as queue " + owner + " has finished them")
                + "; to keep them: " + ShellCommand.format("weirlog topic alter %s -c retention.queue=", topic);
    }
}
