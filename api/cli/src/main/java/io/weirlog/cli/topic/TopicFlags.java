package io.weirlog.cli.topic;

import io.weirlog.cli.support.Converters;
import io.weirlog.client.NewTopic;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/// The options that describe a new topic.
final class TopicFlags {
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

    NewTopic named(String name) {
        return new NewTopic(
                name, optionalInt(partitions), optionalInt(replicationFactor), Converters.plainConfigs(configs));
    }

    private static OptionalInt optionalInt(Optional<Integer> given) {
        return given.map(OptionalInt::of).orElse(OptionalInt.empty());
    }
}
