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
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "alter", description = "Change a topic's configs or its number of replicas, or add partitions.")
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

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "The new number of replicas. Shows the plan, asks, and reports progress.")
    private Optional<Integer> replicas = Optional.empty();

    @Mixin
    private final ReassignOptions options = new ReassignOptions();

    @Override
    public Integer call() throws CommandFailed {
        boolean configure = !configs.isEmpty() || !deleted.isEmpty();
        if (replicas.isPresent()) {
            if (configure || partitions.isPresent()) {
                throw new CommandFailed("-r moves data, and cannot be combined with other changes");
            }
            return resize(replicas.get());
        }
        if (options.dryRun()) {
            throw new CommandFailed("--dry-run works only with -r");
        }
        if (!configure && partitions.isEmpty()) {
            throw new CommandFailed("nothing to change: give -c, --delete-config, -p or -r");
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

    private int resize(int factor) throws CommandFailed {
        try (var client = bootstrap.client()) {
            var moves = new Reassigner(streams(), output, client, options);
            var plan = client.reassignments().planReplicationFactor(name, factor);
            // An earlier call may already have started all the reassignments.
            return plan.isEmpty() && options.waits() && !options.dryRun()
                    ? moves.attach(partition -> partition.topic().equals(name))
                    : moves.run(plan);
        }
    }
}
