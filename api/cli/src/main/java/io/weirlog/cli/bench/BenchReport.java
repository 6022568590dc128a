package io.weirlog.cli.bench;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.OutputOption;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.Streams;
import io.weirlog.cli.support.TextTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Prints the result of a benchmark.
final class BenchReport {
    private static final double[] PERCENTILES = {50, 90, 99, 99.9, 99.99};
    private static final double MIB = 1024 * 1024;

    @Mixin
    private final OutputOption output = new OutputOption();

    @Option(names = "--plot", paramLabel = "FILE", description = "Also write a plot of latency percentiles, as SVG.")
    private Optional<Path> plot = Optional.empty();

    /// @param micros the latencies in microseconds
    record Result(String topic, BenchSetup setup, long records, long bytes, Duration duration, Histogram micros) {
        private double seconds() {
            return Math.max(1, duration.toNanos()) / 1e9;
        }
    }

    void print(Streams streams, Result result) throws IOException {
        output.print(streams.out(), () -> result.setup().line() + table(result), () -> json(result));
        if (plot.isPresent()) {
            var title = String.format(
                    Locale.ROOT, "%s: %,.0f records/s", result.topic(), result.records() / result.seconds());
            Files.writeString(plot.get(), PercentilePlot.svg(result.micros(), title));
        }
    }

    private static String table(Result result) {
        var micros = result.micros();
        return new TextTable("RECORDS", "RECORDS/S", "MIB/S", "P50 MS", "P90 MS", "P99 MS", "P99.9 MS", "MAX MS")
                .row(
                        Quantities.number(result.records()),
                        Quantities.number(Math.round(result.records() / result.seconds())),
                        decimal(result.bytes() / MIB / result.seconds()),
                        millis(micros.getValueAtPercentile(50)),
                        millis(micros.getValueAtPercentile(90)),
                        millis(micros.getValueAtPercentile(99)),
                        millis(micros.getValueAtPercentile(99.9)),
                        millis(micros.getMaxValue()))
                .toString();
    }

    static String millis(long micros) {
        return decimal(micros / 1e3);
    }

    static String decimal(double value) {
        return String.format(Locale.ROOT, value < 10 ? "%,.2f" : "%,.1f", value);
    }

    private static JsonObject json(Result result) {
        var latencies = new JsonObject();
        for (var percentile : PERCENTILES) {
            latencies.addProperty(
                    "p" + (percentile == Math.rint(percentile) ? (Object) (long) percentile : (Object) percentile),
                    result.micros().getValueAtPercentile(percentile) / 1e3);
        }
        latencies.addProperty("max", result.micros().getMaxValue() / 1e3);
        var json = new JsonObject();
        json.addProperty("topic", result.topic());
        json.addProperty("records", result.records());
        json.addProperty("bytes", result.bytes());
        json.addProperty("seconds", result.seconds());
        json.addProperty("records_per_second", result.records() / result.seconds());
        json.add("setup", result.setup().json());
        json.add("latency_millis", latencies);
        return json;
    }
}
