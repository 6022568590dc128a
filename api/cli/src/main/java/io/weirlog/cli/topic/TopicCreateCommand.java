package io.weirlog.cli.topic;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.IfNotExists;
import io.weirlog.cli.support.Quantities;
import io.weirlog.v1.ErrorReason;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "create", description = "Create a topic.")
final class TopicCreateCommand extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the topic.")
    private String name = "";

    @Mixin
    private final TopicFlags flags = new TopicFlags();

    @Mixin
    private final IfNotExists ifNotExists = new IfNotExists();

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var wanted = flags.named(name);
            var created = ifNotExists.create(
                    ErrorReason.ERROR_REASON_TOPIC_EXISTS, () -> client.admin().createTopic(wanted));
            var topic = created.orElseGet(() -> client.admin().describeTopic(name));
            print(
                    () -> (created.isPresent() ? "created" : "kept the existing") + " topic " + topic.name() + " with "
                            + Quantities.count(topic.partitions().size(), "partition"),
                    () -> TopicJson.of(topic));
        }
        return ExitCode.OK;
    }
}
