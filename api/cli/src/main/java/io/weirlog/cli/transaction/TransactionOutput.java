package io.weirlog.cli.transaction;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Columns;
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
    static final Columns<TransactionListing> COLUMNS = new Columns<TransactionListing>()
            .column("TRANSACTIONAL ID", "transactional_id", TransactionListing::transactionalId)
            .column("STATE", "state", one -> state(one.state()))
            .textOnly("BEGUN", TransactionListing::begun)
            .jsonOnly("begin_time", one -> one.begun().map(Instant::toString).orElse(""))
            .column("PRODUCER", "producer_id", TransactionListing::producerId)
            .column("EPOCH", "producer_epoch", TransactionListing::producerEpoch)
            .column("COORDINATOR", "coordinator", one -> one.coordinator().broker());

    private TransactionOutput() {}

    private static String state(TransactionState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    static String text(TransactionDescription transaction) {
        var summary = transaction.summary();
        var lines = new StringBuilder("transaction of " + summary.transactionalId() + ": " + state(summary.state()));
        transaction
                .abortedWithin()
                .ifPresent(left -> line(lines, "aborted in", left.toSeconds() + "s unless it ends before"));
        line(lines, "begun", summary.begun().map(Instant::toString).orElse("-"));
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

    static JsonObject json(TransactionDescription transaction) {
        var json = COLUMNS.object(transaction.summary());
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
