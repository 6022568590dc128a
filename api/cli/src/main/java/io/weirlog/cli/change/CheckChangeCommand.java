package io.weirlog.cli.change;

import com.google.gson.JsonPrimitive;
import io.weirlog.cli.change.Objection.Kind;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Polling;
import io.weirlog.server.config.ConfigResult;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "check-change",
        description = {
            "Check whether a planned change of nodes, version or configuration is safe, before any node stops.",
            "Run the command from the version of Weirlog that you are changing to. It validates a"
                    + " configuration only if you give --config or -c."
        },
        exitCodeList = {"0:accepted", "1:refused", "2:invalid usage", "3:no broker accepts a connection"})
public final class CheckChangeCommand extends ClientCommand {
    private static final int EXIT_UNREACHABLE = 3;
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    @Mixin
    private final ChangeOptions options = new ChangeOptions();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "How long to wait for nodes that are down or behind; default 0s.")
    private Duration wait = Duration.ZERO;

    @Option(
            names = "--cordon",
            description = "If the change is safe, cordon the brokers that the change removes, so that they get no new"
                    + " replicas.")
    private boolean cordon;

    @Option(
            names = "--force",
            description = "Only warn about problems, so that a broken cluster can be repaired. An invalid"
                    + " configuration is still refused.")
    private boolean force;

    @Override
    public Integer call() {
        return report(
                switch (options.config().orElse(null)) {
                    case null -> awaitVerdict(options.change(Optional.empty()));
                    case ConfigResult.Valid valid -> awaitVerdict(options.change(Optional.of(valid.config())));
                    case ConfigResult.Invalid(var problems) ->
                        problems.stream()
                                .map(problem -> new Objection(Kind.INVALID, problem.toString()))
                                .toList();
                });
    }

    private List<Objection> awaitVerdict(Change change) {
        var polling = Polling.every(RETRY_INTERVAL, wait);
        try (var client = bootstrap.client()) {
            for (boolean first = true; ; first = false) {
                var objections = check(client, change, first);
                if (force || !has(objections, Kind.TRANSIENT) || has(objections, Kind.PERMANENT) || polling.isOver()) {
                    return objections;
                }
                polling.pause();
            }
        }
    }

    /// @param first false if a broker has answered before, so that the cluster cannot count as stopped
    private List<Objection> check(WeirlogClient client, Change change, boolean first) {
        try {
            var cluster = LiveCluster.read(client, change);
            var objections = ChangeRules.check(change, cluster);
            var leaving = cluster.brokers().stream()
                    .map(LiveCluster.Broker::id)
                    .filter(change::removesBroker)
                    .toList();
            if (!cordon || leaving.isEmpty() || objections.stream().anyMatch(one -> one.refuses(false))) {
                return objections;
            }
            for (int id : leaving) {
                client.disks().cordon(new BrokerId(id));
                streams().report("broker " + id + " is cordoned");
            }
            // A new topic may have got a replica there before the cordon.
            return ChangeRules.check(change, LiveCluster.read(client, change));
        } catch (WeirlogException e) {
            return List.of(new Objection(
                    first && neverConnected(e) ? Kind.UNREACHABLE : Kind.TRANSIENT,
                    "the cluster cannot be asked: " + e.getMessage()));
        }
    }

    private static boolean neverConnected(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof ConnectException
                        || cause instanceof NoRouteToHostException
                        || cause instanceof UnknownHostException);
    }

    private int report(List<Objection> objections) {
        var refusals = messages(objections, true);
        var warnings = messages(objections, false);
        var text = new StringBuilder();
        warnings.forEach(line -> text.append("warning: ").append(line).append('\n'));
        refusals.forEach(line -> text.append("refused: ").append(line).append('\n'));
        text.append(refusals.isEmpty() ? "the change is accepted" : "the change is refused");
        print(text::toString, () -> {
            var json = Json.object("accepted", new JsonPrimitive(refusals.isEmpty()));
            json.add("refusals", Json.strings(refusals));
            json.add("warnings", Json.strings(warnings));
            return json;
        });
        if (refusals.isEmpty()) {
            return ExitCode.OK;
        }
        return has(objections, Kind.UNREACHABLE) ? EXIT_UNREACHABLE : ExitCode.SOFTWARE;
    }

    private List<String> messages(List<Objection> objections, boolean refusing) {
        return objections.stream()
                .filter(one -> one.refuses(force) == refusing)
                .map(Objection::message)
                .toList();
    }

    private static boolean has(List<Objection> objections, Kind kind) {
        return objections.stream().anyMatch(one -> one.kind() == kind);
    }
}
