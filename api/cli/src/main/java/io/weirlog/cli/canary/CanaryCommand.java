package io.weirlog.cli.canary;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Interruption;
import io.weirlog.cli.support.MetricsPort;
import io.weirlog.common.SafeText;
import io.weirlog.server.config.Units;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(
        name = "canary",
        description = {
            "Check a cluster by writing records and reading them back.",
            "The canary uses a topic and a group of its own. It reports losses, duplicates, order,"
                    + " availability and latency. Without --for, it serves metrics and runs until you stop"
                    + " it."
        })
public final class CanaryCommand extends ClientCommand {
    private static final int METRICS_PORT_DEFAULT = 7170;
    /// At this rate the checker still remembers each record at the next pass.
    private static final Duration INTERVAL_MIN = Duration.ofMillis(50);

    private static final Duration OUTAGE_MAX = Duration.ofHours(1);
    private static final int INTERVALS_PER_OUTAGE_MIN = 4;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            description = "Run for this time, and then exit with 0. At the first failure, exit with 1 at once. If a"
                    + " signal stops the run early, the run counts as failed.")
    private Optional<Duration> duration = Optional.empty();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "The name of the canary's topic and group. The name must contain 'weirlog-canary'. The"
                    + " default is 'weirlog-canary'.")
    private String topic = CanaryTopic.NAME;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "The number of replicas if the canary creates its topic. The canary then waits for that many"
                    + " brokers. Default: the cluster's default.")
    private Optional<Integer> replicas = Optional.empty();

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            description = "The time between two records of a partition; default 200ms.")
    private Duration interval = Duration.ofMillis(200);

    @Option(
            names = "--max-outage",
            paramLabel = "DURATION",
            description = "How long a partition or the group may be unavailable; default 20s.")
    private Duration outageMax = Duration.ofSeconds(20);

    @Option(names = "--metrics-host", paramLabel = "HOST", description = "The address for /metrics; default 127.0.0.1.")
    private String metricsHost = "127.0.0.1";

    @Option(
            names = "--metrics-port",
            paramLabel = "PORT",
            description = "The port for /metrics, or 0 for any free port. The default is 7170. With --for, no metrics"
                    + " are served unless you give this option.")
    private Optional<Integer> metricsPort = Optional.empty();

    @Override
    public Integer call() throws CommandFailed {
        validate();
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        if (duration.isPresent() && metricsPort.isEmpty()) {
            return run(registry);
        }
        try (var port = new MetricsPort(metricsHost, metricsPort.orElse(METRICS_PORT_DEFAULT), registry)) {
            streams().log("metrics are at " + port.url());
            return run(registry);
        }
    }

    private void validate() {
        if (!topic.contains(CanaryTopic.NAME)) {
            throw usageError(
                    "--topic must be a name that contains " + CanaryTopic.NAME + ", such as " + CanaryTopic.NAME
                            + "-2, so that the canary writes to no other topic; it is " + SafeText.quoted(topic));
        }
        if (replicas.filter(count -> count < 1).isPresent()) {
            throw usageError("--replication-factor must be at least 1, not " + replicas.orElseThrow());
        }
        if (duration.isPresent() && !duration.get().isPositive()) {
            throw usageError("--for must be positive, not " + duration.get().toMillis() + " ms");
        }
        if (interval.compareTo(INTERVAL_MIN) < 0) {
            throw usageError("--interval must be at least " + Units.showDuration(INTERVAL_MIN));
        }
        if (outageMax.dividedBy(INTERVALS_PER_OUTAGE_MIN).compareTo(interval) < 0
                || outageMax.compareTo(OUTAGE_MAX) > 0) {
            throw usageError("--max-outage must be at least " + INTERVALS_PER_OUTAGE_MIN
                    + " times --interval, and at most " + Units.showDuration(OUTAGE_MAX));
        }
        metricsPort.flatMap(MetricsPort::mistake).ifPresent(mistake -> {
            throw usageError(mistake);
        });
    }

    private int run(MeterRegistry registry) throws CommandFailed {
        try (var interruption = new Interruption(streams().out())) {
            var failure = run(registry, interruption).map(Failure::line);
            if (failure.isEmpty()) {
                return ExitCode.OK;
            }
            if (!interruption.isRequested()) {
                throw new CommandFailed(failure.get());
            }
            // The process exits as soon as `interruption` is closed, so an exception would be printed too late.
            streams().err().println("weirlog: " + ErrorLines.oneLine(failure.get()));
            streams().err().flush();
            return ExitCode.SOFTWARE;
        }
    }

    private Optional<Failure> run(MeterRegistry registry, Interruption interruption) throws CommandFailed {
        var clock = new RunningClock(System::nanoTime, InstantSource.system());
        var options = new CanaryOptions(topic, interval, outageMax, replicas, clock);
        try (clock;
                var client = bootstrap.client(options.requestTimeout());
                var canary = new Canary(client, options, registry, streams()::log)) {
            if (duration.isPresent()) {
                canary.verify(elapsed -> elapsed.compareTo(duration.get()) >= 0, interruption::isRequested);
            } else {
                canary.watch(interruption::isRequested);
            }
            var report = canary.report();
            print(report::text, report::json);
            streams().out().flush();
            return report.failure();
        }
    }
}
