package io.weirlog.cli.topic;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.IfNotExists;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.NewTopic;
import io.weirlog.v1.ErrorReason;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "create", description = "Create a topic.")
final class TopicCreateCommand extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the topic.")
    private String name = "";

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "The number of partitions. The default is the node's num.partitions, which is 1 unless you"
                    + " have changed it.")
    private Optional<Integer> partitions = Optional.empty();

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "The number of replicas of each partition. The default is 3, or the number of brokers if"
                    + " there are fewer than 3.")
    private Optional<Integer> replicationFactor = Optional.empty();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "A config such as retention.ms=7d; may be repeated.")
    private Map<String, String> configs = new TreeMap<>();

    @Mixin
    private final IfNotExists ifNotExists = new IfNotExists();

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var wanted = new NewTopic(
                    name, optionalInt(partitions), optionalInt(replicationFactor), Converters.plainConfigs(configs));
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

    private static OptionalInt optionalInt(Optional<Integer> given) {
        return given.map(OptionalInt::of).orElse(OptionalInt.empty());
    }
}
