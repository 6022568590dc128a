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

/// What a measurement writes: where to, how much, and for how long.
final class BenchFlags {
    private static final int PARTITIONS_DEFAULT = 6;
    private static final int RECORD_BYTES_DEFAULT = 1024;
    private static final int RECORD_BYTES_MAX = 64 << 20;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create(); // Replaced by picocli.

    @Parameters(
            paramLabel = "TOPIC",
            arity = "0..1",
            description = "The topic to write to. Default: one made for this run, and deleted after it.")
    private Optional<String> topic = Optional.empty();

    @Option(names = "--partitions", paramLabel = "N", description = "Of the topic that is made; default 6.")
    private Optional<Integer> partitions = Optional.empty();

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Of each partition of the topic that is made; default: as the cluster has it.")
    private Optional<Integer> replicas = Optional.empty();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description =
                    "A config of the topic that is made, such as durability=page-cache; may be given several times.")
    private Map<String, String> configs = Map.of();

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Records per second. Each has its moment, and its latency counts from then, also if it had to"
                    + " wait behind slow ones.")
    private Optional<Integer> rate = Optional.empty();

    @Option(names = "--record-bytes", paramLabel = "N", description = "Of each value; default 1024.")
    private Optional<Integer> recordBytes = Optional.empty();

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "How long it is measured; default ${DEFAULT-VALUE}. Ctrl-C ends it earlier.")
    private Duration duration = Duration.ZERO;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "How long records are written before; default ${DEFAULT-VALUE}.")
    private Duration warmUp = Duration.ZERO;

    /// Empty: one has to be made.
    Optional<String> topic() {
        if (topic.isPresent() && (partitions.isPresent() || replicas.isPresent() || !configs.isEmpty())) {
            throw wrong("--partitions, --replicas and --config are for a topic that is made, and " + topic.get()
                    + " is there: leave out one or the other");
        }
        return topic;
    }

    /// The topic that is made for a run.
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

    /// Empty: as fast as it goes.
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
            throw wrong("--record-bytes must be from " + Values.STAMP_BYTES + " to " + RECORD_BYTES_MAX);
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
            throw wrong(option + " must be at least 1");
        }
        return value;
    }

    private ParameterException wrong(String message) {
        return new ParameterException(command.commandLine(), message);
    }
}
