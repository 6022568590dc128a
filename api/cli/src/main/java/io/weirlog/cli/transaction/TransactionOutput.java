package io.weirlog.cli.transaction;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.TransactionDescription;
import io.weirlog.client.TransactionListing;
import io.weirlog.client.TransactionState;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/// Formats transactions as text and JSON.
final class TransactionOutput {
    private TransactionOutput() {}

    static String state(TransactionState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    static String begun(TransactionListing transaction) {
        return transaction.begun().map(Instant::toString).orElse("-");
    }

    static String text(TransactionDescription transaction) {
        var summary = transaction.summary();
        var lines = new StringBuilder("transaction of " + summary.transactionalId() + ": " + state(summary.state()));
        transaction
                .abortedWithin()
                .ifPresent(left -> line(lines, "aborted in", left.toSeconds() + "s unless it ends before"));
        line(lines, "begun", begun(summary));
        line(lines, "timeout", transaction.timeout().toMillis() + "ms");
        line(lines, "last ended by", ender(transaction, "-"));
        line(lines, "last used", transaction.used().toString());
        line(lines, "producer", summary.producerId() + ", epoch " + summary.producerEpoch());
        line(lines, "coordinator", "broker " + summary.coordinator().broker());
        if (!transaction.partitions().isEmpty()) {
            var table = new TextTable("PARTITION");
            transaction.partitions().forEach(table::row);
            lines.append(System.lineSeparator().repeat(2)).append(table);
        }
        return lines.toString();
    }

    private static void line(StringBuilder lines, String name, String value) {
        lines.append(System.lineSeparator()).append(name).append(": ").append(value);
    }

    private static String ender(TransactionDescription transaction, String none) {
        return transaction
                .lastEndedBy()
                .map(ender -> ender.name().toLowerCase(Locale.ROOT))
                .orElse(none);
    }

    static JsonObject json(TransactionListing transaction) {
        var json = new JsonObject();
        json.addProperty("transactional_id", transaction.transactionalId());
        json.addProperty("state", state(transaction.state()));
        json.addProperty(
                "begin_time", transaction.begun().map(Instant::toString).orElse(""));
        json.addProperty("producer_id", transaction.producerId());
        json.addProperty("producer_epoch", transaction.producerEpoch());
        json.addProperty("coordinator", transaction.coordinator().broker().value());
        return json;
    }

    static JsonObject json(TransactionDescription transaction) {
        var json = json(transaction.summary());
        json.addProperty("timeout_ms", transaction.timeout().toMillis());
        json.addProperty(
                "aborted_within_ms",
                transaction.abortedWithin().map(Duration::toMillis).orElse(null));
        json.addProperty("last_ended_by", ender(transaction, ""));
        json.addProperty("used_time", transaction.used().toString());
        json.add("partitions", Json.array(transaction.partitions(), Json::partition));
        return json;
    }
}
