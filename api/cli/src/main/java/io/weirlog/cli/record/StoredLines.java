package io.weirlog.cli.record;

import java.util.TreeMap;
import java.util.stream.Collectors;

/// Remembers which lines of an input failed and which was the last one stored, so that a load can be resumed. Lines
/// are in flight together, so some may be stored after one that failed. Thread-safe.
public final class StoredLines {
    private static final int RANGES_NAMED_MAX = 10;

    /// The first and last line of each run of failures. A load stops at a failure, so the records in flight bound it.
    private final TreeMap<Long, Long> failed = new TreeMap<>();

    private long lastStored;

    /// The lines of one record, counted from 1 as an editor does. A row of CSV may have several.
    public record Span(long first, long last) {}

    public synchronized void stored(Span lines) {
        lastStored = Math.max(lastStored, lines.last());
    }

    public synchronized void failed(Span lines) {
        var before = failed.lowerEntry(lines.first());
        var after = failed.remove(lines.last() + 1);
        failed.put(
                before != null && before.getValue() + 1 == lines.first() ? before.getKey() : lines.first(),
                after == null ? lines.last() : after);
    }

    /// Returns the end of a message, such as `; line 3 failed; the last stored line is 9`. It may be empty.
    public synchronized String suffix() {
        var last = lastStored == 0 ? "" : "; the last stored line is " + lastStored;
        if (failed.isEmpty()) {
            return last;
        }
        var named = failed.entrySet().stream()
                .limit(RANGES_NAMED_MAX)
                .map(run -> run.getKey() + (run.getKey().equals(run.getValue()) ? "" : "-" + run.getValue()))
                .collect(Collectors.joining(", "));
        var isOne = failed.firstKey().equals(failed.lastEntry().getValue());
        return (isOne ? "; line " : "; lines ") + named + (failed.size() > RANGES_NAMED_MAX ? " and more" : "")
                + " failed" + last;
    }
}
