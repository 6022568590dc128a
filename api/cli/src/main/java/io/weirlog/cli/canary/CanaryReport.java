package io.weirlog.cli.canary;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.TextTable;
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
            var table = new TextTable(
                    "PARTITION", "LEADER", "WRITTEN", "FAILED", "READ", "P50 MS", "P99 MS", "LONGEST GAP MS");
            rows.forEach(row -> table.row(
                    row.partition,
                    row.leader.map(BrokerId::toString).orElse("-"),
                    row.counts.written,
                    row.counts.failed,
                    row.counts.read,
                    millis(row.p50Micros),
                    millis(row.p99Micros),
                    row.longestGap.toMillis()));
            lines.add(table.toString());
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
        json.add("partitions", Json.array(rows, CanaryReport::json));
        return json;
    }

    private static JsonObject json(Row row) {
        var json = new JsonObject();
        json.addProperty("partition", row.partition);
        json.addProperty("leader", row.leader.map(BrokerId::value).orElse(null));
        json.addProperty("written", row.counts.written);
        json.addProperty("failed", row.counts.failed);
        json.addProperty("read", row.counts.read);
        json.add("p50_micros", Json.numberOrNull(row.p50Micros));
        json.add("p99_micros", Json.numberOrNull(row.p99Micros));
        json.addProperty("longest_gap_millis", row.longestGap.toMillis());
        return json;
    }
}
