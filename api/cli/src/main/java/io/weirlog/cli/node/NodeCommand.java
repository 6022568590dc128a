package io.weirlog.cli.node;

import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.TextTable;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.ConfigKeys;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigResult.Setting;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.NodeConfig;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

/// The common part of `dev` and `server`: runs nodes in the foreground until the process is stopped.
abstract class NodeCommand extends BaseCommand {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCommand.class);

    @Mixin
    final NodeOptions options = new NodeOptions();

    /// The text to print once the nodes serve, unless the log is JSON.
    String greeting(RunningNodes nodes) {
        return "ready " + nodes.addresses();
    }

    /// Runs once the nodes serve.
    void started() {}

    /// Runs the node, prints its configuration, or reports the configuration's problems.
    int run(ConfigResult result) throws NodeStartException, CommandFailed {
        return switch (result) {
            case ConfigResult.Invalid invalid -> refused(invalid);
            case ConfigResult.Valid valid
            when options.printConfig() -> {
                streams().out().println(table(valid.settings()));
                yield ExitCode.OK;
            }
            case ConfigResult.Valid valid -> serve(List.of(valid.config()));
        };
    }

    /// Reports a configuration's problems, and returns the exit code.
    int refused(ConfigResult.Invalid invalid) {
        invalid.problems().forEach(problem -> streams().report(problem.toString()));
        return ExitCode.USAGE;
    }

    int serve(List<NodeConfig> started) throws NodeStartException, CommandFailed {
        var first = started.getFirst();
        var configs = started.stream().map(LiveConfig::new).toList();
        Logging.ofNode(
                first.loggingFormat(),
                configs.size() == 1 ? OptionalInt.of(first.nodeId().value()) : OptionalInt.empty(),
                configs);
        var trail = first.network().auth().auditLogFile();
        if (trail.isPresent()) {
            Logging.trail(trail.get());
        }
        return switch (first.loggingFormat()) {
            case TEXT -> serveUntilFailure(configs, nodes -> streams().out().println(greeting(nodes)));
            case JSON -> serveInJson(configs);
        };
    }

    /// The output must contain only JSON, so readiness and failure are logged as events instead of printed.
    private int serveInJson(List<LiveConfig> configs) {
        try {
            return serveUntilFailure(configs, _ -> {});
        } catch (NodeStartException | CommandFailed | RuntimeException e) {
            LOG.error("{}", ErrorLines.describe(e), e);
            return ErrorLines.exitCode(e);
        }
    }

    private int serveUntilFailure(List<LiveConfig> configs, Consumer<RunningNodes> ready)
            throws NodeStartException, CommandFailed {
        try (var nodes = RunningNodes.start(configs)) {
            // Ctrl-C and SIGTERM run this hook; the nodes themselves bound how long their close takes.
            Runtime.getRuntime()
                    .addShutdownHook(Thread.ofPlatform().name("weirlog-stop").unstarted(nodes::close));
            started();
            ready.accept(nodes);
            streams().out().flush();
            // This wait has no deadline, because the command runs until a node fails or the process is stopped.
            var cause = nodes.failure().join();
            throw new CommandFailed("the node has failed: " + ErrorLines.describe(cause), cause);
        }
    }

    /// Lists all keys in declaration order, including unset ones, followed by the topic defaults.
    private static String table(List<Setting> settings) {
        var byKey = settings.stream().collect(Collectors.toMap(Setting::key, Function.identity()));
        var table = new TextTable("KEY", "VALUE", "FROM");
        for (ConfigKey<?> key : ConfigKeys.ALL) {
            var setting = byKey.remove(key.name());
            if (setting == null) {
                table.row(key.name(), "-", "not set");
            } else {
                table.row(key.name(), setting.value(), setting.origin());
            }
        }
        byKey.values().stream()
                .sorted(Comparator.comparing(Setting::key))
                .forEach(setting -> table.row(setting.key(), setting.value(), setting.origin()));
        return table.toString();
    }
}
