package io.weirlog.cli.mirror;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.BootstrapOption;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Interruption;
import io.weirlog.cli.support.MetricsPort;
import io.weirlog.cli.support.SourceOption;
import io.weirlog.client.WeirlogClient;
import io.weirlog.mirror.Mirror;
import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.config.Units;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "run",
        description = {
            "Copy a primary cluster into a standby until you stop the command. Records keep their offsets. Topics, configs, schemas, groups, queues, delayed jobs, logins and rights follow.",
            "The target is the cluster of --bootstrap-server, and must have been demoted. The command waits, and writes nothing, while the target is a primary, the source is a standby, or another process copies. It exits with 1 if it cannot mirror these clusters, or lacks a right."
        })
final class MirrorRunCommand extends BaseCommand {
    private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
    private static final Duration INTERVAL_MAX = Duration.ofHours(1);
    private static final long LOOK_MILLIS = 200;
    /// A topic's largest batch with its envelope. A message beyond the limit would end the stream of a whole broker.
    static final int MESSAGE_BYTES_MAX = 65 << 20;

    @Mixin
    private final SourceOption from = new SourceOption();

    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption();

    @Option(
            names = "--skip-topic",
            paramLabel = "PATTERN",
            description = "Do not copy topics whose whole name matches this regular expression; may be repeated.")
    private List<Pattern> skipped = List.of();

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "The number of replicas of new copies. Default: the target's default.")
    private Optional<Integer> replicas = Optional.empty();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description =
                    "A config that the copies have instead of the source's, such as durability=page-cache; may be repeated.")
    private Map<String, String> configs = new TreeMap<>();

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            description = "The time between two checkpoints; default 5s. Records are copied at once.")
    private Duration interval = Duration.ofSeconds(5);

    @Option(names = "--metrics-host", paramLabel = "HOST", description = "The address for /metrics; default 127.0.0.1.")
    private String metricsHost = "127.0.0.1";

    @Option(
            names = "--metrics-port",
            paramLabel = "PORT",
            description = "The port for /metrics, or 0 for any free port; default 7169.")
    private int metricsPort = 7169;

    @Override
    public Integer call() throws CommandFailed {
        var options = options();
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (var source = from.client(MirrorRunCommand::configured);
                var target = bootstrap.client(MirrorRunCommand::configured);
                var port = new MetricsPort(metricsHost, metricsPort, registry);
                var interruption = new Interruption(streams().out());
                var output = new RunOutput(streams())) {
            var meters = new MirrorMeters(registry, InstantSource.system());
            output.note("metrics are at " + port.url());
            try (var mirror = new Mirror(new Site(source), new Site(target), options, output::note)) {
                while (!interruption.isRequested()) {
                    var refusal = awaitRefusal(mirror);
                    if (refusal.isPresent()) {
                        throw new CommandFailed(refusal.get());
                    }
                    meters.update(mirror.progress());
                    meters.setMissesTarget(mirror.missesTarget());
                    meters.setConnected(mirror.isConnected());
                    output.show(mirror.progress(), System.nanoTime());
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            output.note("stopped");
        }
        return ExitCode.OK;
    }

    /// An address may be redirected to the other site, where the mirror would copy in the wrong direction.
    private static WeirlogClient.Builder configured(WeirlogClient.Builder client) {
        return client.clientId("weirlog-mirror").sameCluster(true).maxMessageBytes(MESSAGE_BYTES_MAX);
    }

    private static Optional<String> awaitRefusal(Mirror mirror) throws InterruptedException {
        try {
            return Optional.of(mirror.refusal().get(LOOK_MILLIS, TimeUnit.MILLISECONDS));
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (ExecutionException e) {
            return Optional.of(ErrorLines.describe(e));
        }
    }

    private MirrorOptions options() {
        var plain = Converters.plainConfigs(configs);
        var mistakes = new ArrayList<String>();
        if (replicas.filter(count -> count < 1).isPresent()) {
            mistakes.add("--replication-factor must be at least 1, not " + replicas.orElseThrow());
        }
        if (interval.compareTo(INTERVAL_MIN) < 0 || interval.compareTo(INTERVAL_MAX) > 0) {
            mistakes.add("--interval must be from " + Units.showDuration(INTERVAL_MIN) + " to "
                    + Units.showDuration(INTERVAL_MAX));
        }
        MetricsPort.mistake(metricsPort).ifPresent(mistakes::add);
        var factor = replicas.map(OptionalInt::of).orElseGet(OptionalInt::empty);
        MirrorOptions.problems(plain).forEach(problem -> mistakes.add("--config " + problem));
        if (!mistakes.isEmpty()) {
            throw usageError(String.join("; ", mistakes));
        }
        return new MirrorOptions(
                name -> skipped.stream()
                        .anyMatch(pattern -> pattern.matcher(name).matches()),
                factor,
                plain,
                interval);
    }
}
