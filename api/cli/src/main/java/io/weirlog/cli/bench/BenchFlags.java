package io.weirlog.cli.bench;

import io.weirlog.cli.support.Converters;
import io.weirlog.client.NewTopic;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The options of a benchmark's load: topic, rate, record size and duration.
final class BenchFlags {
    private static final int PARTITIONS_DEFAULT = 6;
    private static final int RECORD_BYTES_DEFAULT = 1024;
    private static final int RECORD_BYTES_MAX = 64 << 20;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create(); // Replaced by picocli.

    @Parameters(
            paramLabel = "TOPIC",
            arity = "0..1",
            description = "The topic to write to. Default: a temporary topic, deleted after the run.")
    private Optional<String> topic = Optional.empty();

    @Option(names = "--partitions", paramLabel = "N", description = "Partitions of the temporary topic; default 6.")
    private Optional<Integer> partitions = Optional.empty();

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Replication factor of the temporary topic; default: the cluster's.")
    private Optional<Integer> replicas = Optional.empty();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "A config of the temporary topic, such as durability=page-cache; may be repeated.")
    private Map<String, String> configs = Map.of();

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Records per second. A record's latency is measured from the time when it should have been"
                    + " sent, even if earlier records delayed the sending.")
    private Optional<Integer> rate = Optional.empty();

    @Option(names = "--record-bytes", paramLabel = "N", description = "Size of each value; default 1024.")
    private Optional<Integer> recordBytes = Optional.empty();

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "How long to measure; default ${DEFAULT-VALUE}. Ctrl-C ends it earlier.")
    private Duration duration = Duration.ZERO;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "How long to write before measuring; default ${DEFAULT-VALUE}.")
    private Duration warmUp = Duration.ZERO;

    /// Returns the given topic, or empty if the run needs a temporary one.
    Optional<String> topic() {
        if (topic.isPresent() && (partitions.isPresent() || replicas.isPresent() || !configs.isEmpty())) {
            throw wrong("--partitions, --replicas and --config apply only to a temporary topic: omit them, or omit the"
                    + " topic name "
                    + topic.get());
        }
        return topic;
    }

    /// Returns the definition of a run's temporary topic.
    NewTopic temporary(String name) {
        var made =
                NewTopic.named(name).withPartitions(atLeastOne(partitions.orElse(PARTITIONS_DEFAULT), "--partitions"));
        if (replicas.isPresent()) {
            made = made.withReplicationFactor(atLeastOne(replicas.get(), "--replicas"));
        }
        for (var config : Converters.plainConfigs(configs).entrySet()) {
            made = made.withConfig(config.getKey(), config.getValue());
        }
        return made;
    }

    /// Returns the records per second, or empty for an unlimited rate.
    OptionalInt rate() {
        return rate.isEmpty() ? OptionalInt.empty() : OptionalInt.of(atLeastOne(rate.get(), "--rate"));
    }

    int rateOr(int byDefault) {
        return rate().orElse(byDefault);
    }

    int recordBytes() {
        return recordBytesOr(RECORD_BYTES_DEFAULT);
    }

    int recordBytesOr(int byDefault) {
        int bytes = recordBytes.orElse(byDefault);
        if (bytes < Values.STAMP_BYTES || bytes > RECORD_BYTES_MAX) {
            throw wrong(
                    "--record-bytes must be from " + Values.STAMP_BYTES + " to " + RECORD_BYTES_MAX + ", not " + bytes);
        }
        return bytes;
    }

    Duration duration() {
        return duration;
    }

    Duration warmUp() {
        return warmUp;
    }

    private int atLeastOne(int value, String option) {
        if (value < 1) {
            throw wrong(option + " must be at least 1, not " + value);
        }
        return value;
    }

    private ParameterException wrong(String message) {
        return new ParameterException(command.commandLine(), message);
    }
}
