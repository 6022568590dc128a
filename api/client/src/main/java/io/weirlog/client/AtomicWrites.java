package io.weirlog.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/// Traces and counts the records that one call writes.
final class AtomicWrites {
    private AtomicWrites() {}

    /// @param call writes the records, which then name the span of their topic
    static void observe(
            Connections connections,
            List<ProducerRecord> records,
            java.util.function.Consumer<List<ProducerRecord>> call) {
        var tracing = connections.config().tracing();
        var spans = new HashMap<String, Tracing.Operation>();
        var traced = new ArrayList<ProducerRecord>();
        for (var record : records) {
            traced.add(spans.computeIfAbsent(record.topic(), tracing::send).inject(record));
        }
        try {
            call.accept(traced);
        } catch (RuntimeException e) {
            spans.values().forEach(span -> span.end(e));
            throw e;
        }
        spans.values().forEach(span -> span.end(null));
        connections.counters().recordsSent.add(records.size());
    }
}
