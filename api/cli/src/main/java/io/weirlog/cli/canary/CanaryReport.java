package io.weirlog.cli.canary;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.common.BrokerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/// The result of a run.
///
/// @param unchecked the brokers that led no partition of the topic at the end
record CanaryReport(
        List<Row> rows, List<BrokerId> unchecked, Map<Failure.Cause, Long> anomalies, Optional<Failure> failure) {
    private static final Columns<Row> COLUMNS = new Columns<Row>()
            .column("PARTITION", "partition", Row::partition)
            .column("LEADER", "leader", Row::leader)
            .column("WRITTEN", "written", row -> row.counts.written)
            .column("FAILED", "failed", row -> row.counts.failed)
            .column("READ", "read", row -> row.counts.read)
            .column("P50 MS", "p50_micros", Row::p50Micros, CanaryReport::millis)
            .column("P99 MS", "p99_micros", Row::p99Micros, CanaryReport::millis)
            .column("LONGEST GAP MS", "longest_gap_millis", row -> row.longestGap.toMillis());

    record Counts(long written, long failed, long read) {}

    record Row(
            int partition,
            Optional<BrokerId> leader,
            Counts counts,
            OptionalLong p50Micros,
            OptionalLong p99Micros,
            Duration longestGap) {}

    String text() {
        var lines = new ArrayList<String>();
        if (!rows.isEmpty()) {
            lines.add(COLUMNS.table(rows));
        }
        unchecked.forEach(
                broker -> lines.add("broker " + broker + " is unchecked: it leads no partition of the topic"));
        long read = rows.stream().mapToLong(row -> row.counts.read).sum();
        lines.add(verdict() + ": " + Quantities.count(read, "record") + " read back"
                + anomalies.entrySet().stream()
                        .map(count ->
                                ", " + count.getValue() + " " + count.getKey().label())
                        .collect(Collectors.joining()));
        return String.join("\n", lines);
    }

    private String verdict() {
        return failure.map(one ->
                        one.cause() == Failure.Cause.INTERRUPTED ? one.cause().label() : "failed")
                .orElse("ok");
    }

    private static String millis(OptionalLong micros) {
        return micros.isEmpty() ? "-" : String.format(Locale.ROOT, "%.1f", micros.getAsLong() / 1000.0);
    }

    JsonObject json() {
        var json = new JsonObject();
        json.addProperty("ok", failure.isEmpty());
        json.addProperty("cause", failure.map(one -> one.cause().label()).orElse(null));
        json.addProperty("detail", failure.map(Failure::detail).orElse(null));
        anomalies.forEach((cause, count) -> json.addProperty(cause.label(), count));
        json.add("unchecked_brokers", Json.ids(unchecked));
        json.add("partitions", COLUMNS.array(rows));
        return json;
    }
}
