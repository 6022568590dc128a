package io.weirlog.cli;

import io.weirlog.cli.support.Streams;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.BuildInfo;
import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.ConfigKeys;
import io.weirlog.server.config.ConfigType.Parsed;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.config.StorageKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// What users may rely on when they call `weirlog` or configure a node: a line for each thing that they may write,
/// and for what it means. Whoever has to write more than before misses a line, as whoever can no longer write
/// something.
final class Usage {
    /// Values of every kind. Those that a key takes say what it means by them.
    private static final List<String> SAMPLES = List.of(
            "0",
            "1",
            "1000",
            "10000000",
            "64KiB",
            "8MiB",
            "1GiB",
            "0.5",
            "100ms",
            "30s",
            "5m",
            "true",
            "false",
            "on",
            "off",
            "none",
            "optional",
            "required",
            "observe",
            "text",
            "json",
            "group",
            "topic",
            "partition",
            "broker",
            "controller",
            "broker,controller",
            "1.2",
            "1.3",
            "/disk1/weirlog",
            "/disk1/weirlog,/disk2/weirlog",
            "localhost",
            "10.0.0.1",
            "rack-1",
            "1@node-1",
            "1@node-1:7173,2@node-2:7173:7172",
            "uri:weirlog://node/*",
            "dns:node-*.example.org",
            "compact",
            "delete",
            "compact,delete",
            "fsync",
            "page-cache",
            "producer",
            "lz4",
            "zstd",
            "snappy",
            "gzip",
            "CreateTime",
            "LogAppendTime",
            "uncompressed");

    /// Their defaults depend on the machine.
    private static final Set<ConfigKey<?>> MEASURED = Set.of(
            StorageKeys.RECOVERY_THREADS,
            RequestKeys.SHARDS,
            RequestKeys.REQUEST_MEMORY_BYTES,
            RequestKeys.COORDINATOR_MEMORY_BYTES,
            RequestKeys.SCHEMAS_MAX_BYTES);

    private final SortedSet<String> lines = new TreeSet<>();

    private Usage() {}

    /// Prints the list. The one of a released version is made with its own classes:
    ///
    /// ```sh
    /// java -cp 'RELEASED/lib/*:api/cli/target/test-classes' io.weirlog.cli.Usage
    /// ```
    public static void main(String[] arguments) {
        lines().forEach(System.out::println);
    }

    static SortedSet<String> lines() {
        var usage = new Usage();
        usage.command("weirlog", Main.commandLine(Streams.ofProcess()).getCommandSpec());
        ConfigKeys.ALL.forEach(usage::key);
        TopicConfigs.keys().values().forEach(usage::topicConfig);
        return usage.lines;
    }

    private void command(String name, CommandSpec spec) {
        var needed = spec.args().stream()
                .filter(ArgSpec::required)
                .map(Usage::nameOf)
                .sorted()
                .collect(Collectors.joining(" "));
        lines.add(name + (needed.isEmpty() ? "" : " needs " + needed));
        spec.positionalParameters().forEach(parameter -> argument(name + " " + nameOf(parameter), parameter));
        spec.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .forEach(option -> List.of(option.names()).forEach(one -> argument(name + " " + one, option)));
        new TreeMap<>(spec.subcommands()).forEach((sub, line) -> command(name + " " + sub, line.getCommandSpec()));
    }

    private static String nameOf(ArgSpec argument) {
        return argument instanceof OptionSpec option
                ? option.longestName()
                : "argument " + ((PositionalParamSpec) argument).index();
    }

    private void argument(String name, ArgSpec argument) {
        var byDefault = Objects.requireNonNullElse(argument.defaultValue(), shown(argument.initialValue()));
        lines.add(name + ": " + argument.arity() + " values" + (argument.isMultiValue() ? ", repeatable" : "")
                + ", default " + (byDefault.equals(BuildInfo.VERSION) ? "its own version" : byDefault));
        if (argument.completionCandidates() != null) {
            argument.completionCandidates().forEach(choice -> lines.add(name + " takes " + choice));
        }
    }

    private void key(ConfigKey<?> key) {
        var byDefault = MEASURED.contains(key) ? "measured" : key.defaultText().orElse("none");
        lines.add(key.name() + ", " + key.environmentName() + ": default " + byDefault);
        var meanings = new ArrayList<String>();
        for (var sample : SAMPLES) {
            if (key.type().parse(sample) instanceof Parsed.Ok<?>(var value)) {
                meanings.add(key.name() + " takes " + sample + " as " + shown(value));
            }
        }
        if (meanings.size() > SAMPLES.size() / 2) {
            lines.add(key.name() + " takes text"); // Of any kind, such as a path.
        } else {
            lines.addAll(meanings);
        }
    }

    private void topicConfig(io.weirlog.metadata.core.TopicConfigKey key) {
        lines.add("topic config " + key.name() + ": default " + key.defaultValue());
        SAMPLES.stream()
                .filter(sample -> key.type().problem(sample).isEmpty())
                .forEach(sample -> lines.add("topic config " + key.name() + " takes " + sample));
    }

    private static String shown(Object value) {
        return value instanceof Collection<?> many
                ? many.stream().map(String::valueOf).sorted().toList().toString()
                : String.valueOf(value);
    }
}
