package io.weirlog.cli.conformance;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.OutputCommand;
import io.weirlog.cli.support.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(
        name = "run",
        description = {
            "Run all scenarios with the given clients, on a temporary cluster of three nodes.",
            "Prints each result. Exits with 1 if any scenario failed."
        })
final class ConformanceRunCommand extends OutputCommand {
    private static final Pattern NAMED = Pattern.compile("([A-Za-z0-9_+-]{1,40})=(.*)", Pattern.DOTALL);

    @Option(
            names = "--driver",
            required = true,
            paramLabel = "[NAME=]COMMAND",
            description = "A driver, as a shell command. Several drivers run concurrently.")
    private List<String> drivers = List.of();

    @Option(names = "--scenario", paramLabel = "NAME", description = "Only this scenario; may be repeated.")
    private List<String> only = List.of();

    @Option(
            names = "--scenarios",
            paramLabel = "DIR",
            description = "Run the scenarios in this directory instead of the built-in ones.")
    private Optional<Path> folder = Optional.empty();

    @Option(
            names = "--bootstrap-server",
            paramLabel = "HOST:PORT,...",
            description = {
                "Use a running cluster instead of a temporary one. Give the addresses of all its brokers.",
                "Scenarios that stop nodes are then skipped."
            })
    private Optional<String> addresses = Optional.empty();

    @Option(
            names = "--command-timeout",
            paramLabel = "DURATION",
            description = "How long a driver may take for one command before it is killed; default 20s.")
    private Duration commandTimeout = Duration.ofSeconds(20);

    @Override
    public Integer call() throws CommandFailed, IOException, InterruptedException {
        var commands = commands();
        var scenarios = scenarios();
        Map<String, Map<String, ScenarioResult>> outcomes;
        if (addresses.isPresent()) {
            outcomes = run(new GivenCluster(Arrays.asList(addresses.get().split(",", -1))), commands, scenarios);
        } else {
            try (var data = new TemporaryDirectory();
                    var cluster = ServerProcesses.start(data.path())) {
                outcomes = run(cluster, commands, scenarios);
            }
        }
        print(() -> ConformanceReport.text(scenarios, outcomes), () -> json(outcomes));
        return ConformanceReport.failures(outcomes) == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private Map<String, Map<String, ScenarioResult>> run(
            ClusterUnderTest cluster, List<DriverCommand> commands, List<Scenario> scenarios)
            throws InterruptedException {
        return new ScenarioRunner(cluster, commandTimeout)
                .run(commands, scenarios, (driver, scenario, outcome, took) -> {
                    if (!output.json() && (streams().terminal() || outcome instanceof ScenarioResult.Failed)) {
                        streams()
                                .err()
                                .println(ErrorLines.oneLine("%s %s %s (%d ms) %s"
                                        .formatted(
                                                driver,
                                                scenario.name(),
                                                outcome.word(),
                                                took.toMillis(),
                                                outcome.detail())));
                    }
                });
    }

    private List<DriverCommand> commands() {
        List<DriverCommand> commands = new ArrayList<>();
        var names = new LinkedHashSet<String>();
        for (var driver : drivers) {
            var named = NAMED.matcher(driver);
            var one = named.matches()
                    ? new DriverCommand(named.group(1), named.group(2))
                    : new DriverCommand("driver" + (drivers.size() == 1 ? "" : commands.size() + 1), driver);
            if (!names.add(one.name())) {
                throw usageError("--driver: two drivers are named " + one.name());
            }
            commands.add(one);
        }
        return commands;
    }

    private List<Scenario> scenarios() throws IOException {
        var all = folder.isPresent() ? Scenarios.in(folder.get()) : Scenarios.ofTheKit();
        for (var name : only) {
            if (all.stream().noneMatch(scenario -> scenario.name().equals(name))) {
                throw usageError("--scenario: there is no " + name + "; weirlog conformance list shows all scenarios");
            }
        }
        return all.stream()
                .filter(scenario -> only.isEmpty() || only.contains(scenario.name()))
                .toList();
    }

    private static JsonObject json(Map<String, Map<String, ScenarioResult>> outcomes) {
        var json = new JsonObject();
        outcomes.forEach((driver, played) -> {
            var column = new JsonObject();
            played.forEach((scenario, outcome) -> {
                var cell = new JsonObject();
                cell.addProperty("outcome", outcome.word());
                cell.addProperty("detail", outcome.detail());
                column.add(scenario, cell);
            });
            json.add(driver, column);
        });
        return json;
    }

    /// A cluster that the user supplied, whose nodes must not be stopped.
    private record GivenCluster(List<String> addresses) implements ClusterUnderTest {
        @Override
        public boolean canBeDisturbed() {
            return false;
        }

        @Override
        public void kill(int broker) {
            throw new IllegalStateException("broker " + broker + " is not ours");
        }

        @Override
        public void stop(int broker) {
            kill(broker);
        }

        @Override
        public void start(int broker) {
            kill(broker);
        }

        @Override
        public void restore() {} // No node was stopped.
    }
}
