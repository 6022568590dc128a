package io.weirlog.cli.topic;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.TopicDescription;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "alter", description = "Change a topic's configs, or add partitions.")
final class TopicAlterCommand extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the topic.")
    private String name = "";

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "A config to set, such as retention.ms=7d; may be repeated.")
    private Map<String, String> configs = new TreeMap<>();

    @Option(
            names = "--delete-config",
            paramLabel = "KEY",
            description = "A config to reset to its default; may be repeated.")
    private Set<String> deleted = new TreeSet<>();

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "The new number of partitions; it can only grow.")
    private Optional<Integer> partitions = Optional.empty();

    @Override
    public Integer call() throws CommandFailed {
        boolean configure = !configs.isEmpty() || !deleted.isEmpty();
        if (!configure && partitions.isEmpty()) {
            throw new CommandFailed("nothing to change: give -c, --delete-config or -p");
        }
        try (var client = bootstrap.client()) {
            var altered = Optional.<TopicDescription>empty();
            if (configure) {
                altered = Optional.of(client.admin().alterTopic(name, Converters.plainConfigs(configs), deleted));
            }
            if (partitions.isPresent()) {
                altered = Optional.of(client.admin().createPartitions(name, partitions.get()));
            }
            var topic = altered.orElseThrow();
            print(
                    () -> "altered topic " + topic.name() + ", with "
                            + Quantities.count(topic.partitions().size(), "partition"),
                    () -> TopicJson.of(topic));
        }
        return ExitCode.OK;
    }
}
