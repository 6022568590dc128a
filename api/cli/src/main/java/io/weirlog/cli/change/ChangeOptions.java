package io.weirlog.cli.change;

import io.weirlog.cli.support.ConfigOptions;
import io.weirlog.server.BuildInfo;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeConfigLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The options that describe a change.
final class ChangeOptions extends ConfigOptions {
    private static final Pattern VERSION = Pattern.compile("v?0\\.(\\d{1,3})(\\D.*)?");

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create(); // Replaced by picocli.

    @Option(names = "--brokers", paramLabel = "ID", split = ",", description = "The brokers after the change.")
    private Set<Integer> brokers = new TreeSet<>();

    @Option(
            names = "--controllers",
            paramLabel = "ID",
            split = ",",
            description = "The voting controllers after the" + " change.")
    private Set<Integer> voters = new TreeSet<>();

    @Option(
            names = "--data-dirs",
            paramLabel = "COUNT",
            description = "Each broker's number of data directories after the change.")
    private Optional<Integer> directories = Optional.empty();

    @Option(
            names = "--restart",
            paramLabel = "ID,...",
            description = "The nodes that restart one at a time, in that order. If some nodes are only controllers,"
                    + " give the option a second time to list them.")
    private List<String> restarts = new ArrayList<>();

    @Option(
            names = "--to-version",
            paramLabel = "VERSION",
            description =
                    "The version after the change; the default is the version of Weirlog that runs this" + " command.")
    private String version = BuildInfo.VERSION;

    /// Returns the new configuration, if the command line names one.
    Optional<ConfigResult> config() {
        var given = command.commandLine().getParseResult();
        return given.hasMatchedOption("--config") || given.hasMatchedOption("--set")
                ? Optional.of(NodeConfigLoader.load(sources(Map.of(), List.of())))
                : Optional.empty();
    }

    Change change(Optional<NodeConfig> config) {
        var quorum = config.filter(NodeConfig::joinsOthers).stream()
                .flatMap(one -> one.cluster().controllers().stream())
                .collect(Collectors.toMap(one -> one.id().value(), ChangeOptions::address));
        return new Change(
                brokers,
                voters,
                directories,
                restarts.stream().map(ChangeOptions::order).toList(),
                featureLevelOf(version),
                config.flatMap(NodeConfig::clusterId),
                quorum);
    }

    private static String address(NodeConfig.Controller controller) {
        var host = controller.host();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + controller.raftPort();
    }

    private static List<Integer> order(String ids) {
        var words = List.of(ids.split(",", -1));
        if (!words.stream().allMatch(word -> word.matches("\\d{1,9}"))) {
            throw new IllegalArgumentException("--restart: '" + ids + "' is not a list of nodes such as 2,1,0");
        }
        return words.stream().map(Integer::valueOf).toList();
    }

    /// Release 0.N introduced feature level N.
    static int featureLevelOf(String version) {
        var matcher = VERSION.matcher(version);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("--to-version: '" + version + "' is not a version such as 0.7.0");
        }
        return Integer.parseInt(matcher.group(1));
    }
}
