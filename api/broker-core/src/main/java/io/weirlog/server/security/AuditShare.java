package io.weirlog.server.security;

import com.google.gson.JsonObject;
import io.weirlog.common.SafeText;
import io.weirlog.server.security.AuditBudget.Kind;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// One user's share of the audit trail. It merges equal events, queues those that its budgets cannot pay for yet, and
/// counts those that it has to drop. Methods add the lines to write to `lines`. Not thread-safe.
///
/// ```
/// new event --budget--> written --equal events--> counted --interval, half of the budget--> written with the count
///     \--no budget--> queued --budget--> written          any --no memory--> left out
/// ```
final class AuditShare {
    private static final long REMEMBERED_MILLIS = Duration.ofHours(1).toMillis();
    private static final long SUMMARY_INTERVAL_MILLIS = Duration.ofMinutes(1).toMillis();

    private final String user;
    private final int parts;
    private final Map<Kind, AuditBudget> budgets = new EnumMap<>(Kind.class);
    /// The reserved budget of each method.
    private final Map<String, AuditBudget> reserves = new HashMap<>();
    /// Ordered by when each entry was last written, so that repeated events take turns.
    private final LinkedHashMap<Key, Merged> merged = new LinkedHashMap<>();
    /// The events dropped since the last summary, by [AuditEvent#category].
    private final Map<String, Long> omitted = new TreeMap<>();

    private long leftOut;
    private long summarizedMillis;
    private long heapBytes;

    /// Events with equal keys are merged.
    ///
    /// @param interval the least time between two of their lines
    record Key(Kind kind, Duration interval, List<String> values) {}

    private static final class Merged {
        private AuditEvent latest;
        private long unwritten;
        private boolean wasWritten;
        private long writtenMillis;

        Merged(AuditEvent first) {
            this.latest = first;
        }
    }

    /// @param parts as for [AuditBudget]
    AuditShare(String user, int parts) {
        this.user = user;
        this.parts = parts;
    }

    long heapBytes() {
        return heapBytes;
    }

    void merge(Key key, AuditEvent event, List<String> lines) {
        var entry = merged.get(key);
        if (entry == null) {
            entry = new Merged(event);
            merged.put(key, entry);
        } else {
            heapBytes -= entry.latest.heapBytes();
            entry.latest = event;
        }
        heapBytes += event.heapBytes();
        // An entry that already waits keeps its place in the queue.
        if (++entry.unwritten == 1) {
            long nowMillis = event.time().toEpochMilli();
            if (isDue(key, entry, nowMillis)) {
                write(key, entry, nowMillis, lines);
            }
        }
    }

    /// Records a call that has changed nothing.
    void attempt(AuditEvent event, List<String> lines) {
        long nowMillis = event.time().toEpochMilli();
        writeOrOmit(budget(Kind.ATTEMPT, nowMillis), event, lines);
    }

    /// Records a change. The reserve of its method keeps a flood of other changes from hiding it.
    ///
    /// @param brief a short form of the event, used once the budget is spent
    void change(AuditEvent event, AuditEvent brief, List<String> lines) {
        long nowMillis = event.time().toEpochMilli();
        var budget = budget(Kind.CHANGE, nowMillis);
        if (budget.allowsNews(nowMillis)) {
            pay(budget, event, 1, lines);
        } else {
            writeFromReserve(brief, lines);
        }
    }

    /// As [#change], for an administrative change whose line of `bytes` is already built. Once half of the budget is
    /// spent, repetitions of a change are only counted, so that they leave the other half to new changes.
    void administer(Key key, String line, int bytes, AuditEvent brief, List<String> lines) {
        if (merged.containsKey(key)) {
            merge(key, brief, lines);
            return;
        }
        long nowMillis = brief.time().toEpochMilli();
        var budget = budget(key.kind(), nowMillis);
        if (budget.allowsNews(nowMillis)) {
            budget.spend(bytes + 1L);
            lines.add(line);
        } else {
            writeFromReserve(brief, lines);
        }
        if (!budget.allowsRepetition(nowMillis)) {
            var entry = new Merged(brief);
            entry.wasWritten = true;
            entry.writtenMillis = nowMillis;
            merged.put(key, entry);
            heapBytes += brief.heapBytes();
        }
    }

    private void writeFromReserve(AuditEvent brief, List<String> lines) {
        var reserve = reserves.computeIfAbsent(
                brief.category(),
                _ -> new AuditBudget(Kind.RESERVE, parts, brief.time().toEpochMilli()));
        writeOrOmit(reserve, brief, lines);
    }

    private void writeOrOmit(AuditBudget budget, AuditEvent event, List<String> lines) {
        if (budget.allowsNews(event.time().toEpochMilli())) {
            pay(budget, event, 1, lines);
        } else {
            omit(event, 1);
        }
    }

    /// Writes the queued events and the counts that are due, and forgets old events.
    ///
    /// @param isLast whether the node stops, so that no interval is waited for
    void flush(Instant now, boolean isLast, List<String> lines) {
        long nowMillis = now.toEpochMilli();
        for (var each : List.copyOf(merged.entrySet())) {
            var key = each.getKey();
            var entry = each.getValue();
            if (entry.unwritten > 0 && (isLast ? canPay(key, entry, nowMillis) : isDue(key, entry, nowMillis))) {
                write(key, entry, nowMillis, lines);
            } else if (isLast || isOld(entry, nowMillis)) {
                merged.remove(key);
                forget(entry);
            }
        }
        if (!omitted.isEmpty() && (isLast || Math.abs(nowMillis - summarizedMillis) >= SUMMARY_INTERVAL_MILLIS)) {
            lines.add(summary(now));
            omitted.clear();
            summarizedMillis = nowMillis;
        }
    }

    /// Returns whether the event may be forgotten. An event that was never written stays queued.
    private static boolean isOld(Merged entry, long nowMillis) {
        return entry.wasWritten && Math.abs(nowMillis - entry.latest.time().toEpochMilli()) >= REMEMBERED_MILLIS;
    }

    /// Forgets events, those with the oldest lines first, until the rest fits.
    void shrinkTo(long heapBytesMax) {
        while (heapBytes > heapBytesMax) {
            forget(merged.pollFirstEntry().getValue());
        }
    }

    /// Returns whether a new share would behave the same.
    boolean isIdle(long nowMillis) {
        return merged.isEmpty()
                && omitted.isEmpty()
                && budgets.values().stream().allMatch(budget -> budget.isFull(nowMillis));
    }

    private boolean isDue(Key key, Merged entry, long nowMillis) {
        boolean isEarly = entry.wasWritten
                && Math.abs(nowMillis - entry.writtenMillis) < key.interval().toMillis();
        return !isEarly && canPay(key, entry, nowMillis);
    }

    private boolean canPay(Key key, Merged entry, long nowMillis) {
        var budget = budget(key.kind(), nowMillis);
        return entry.wasWritten ? budget.allowsRepetition(nowMillis) : budget.allowsNews(nowMillis);
    }

    private void write(Key key, Merged entry, long nowMillis, List<String> lines) {
        pay(budget(key.kind(), nowMillis), entry.latest, entry.unwritten, lines);
        entry.unwritten = 0;
        entry.wasWritten = true;
        entry.writtenMillis = nowMillis;
        merged.putLast(key, entry);
    }

    private void pay(AuditBudget budget, AuditEvent event, long count, List<String> lines) {
        var line = event.line(count, leftOut);
        leftOut = 0;
        budget.spend(line.getBytes(StandardCharsets.UTF_8).length + 1L);
        lines.add(line);
    }

    private void forget(Merged entry) {
        heapBytes -= entry.latest.heapBytes();
        if (entry.unwritten > 0) {
            omit(entry.latest, entry.unwritten);
        }
    }

    private void omit(AuditEvent event, long count) {
        leftOut += count;
        omitted.merge(event.category(), count, Long::sum);
    }

    private AuditBudget budget(Kind kind, long nowMillis) {
        return budgets.computeIfAbsent(kind, _ -> new AuditBudget(kind, parts, nowMillis));
    }

    private String summary(Instant now) {
        var counts = new JsonObject();
        omitted.forEach(counts::addProperty);
        var line = new JsonObject();
        line.addProperty("time", now.toString());
        line.addProperty("event", "omission");
        line.addProperty("user", user);
        line.add("counts", counts);
        return SafeText.ofJson(line.toString());
    }
}
