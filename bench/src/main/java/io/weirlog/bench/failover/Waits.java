package io.weirlog.bench.failover;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The waits of one library's clients. A record is known by the time of its send, and a repeated one does not count.
/// Times are milliseconds of the machine's clock. Thread-safe.
final class Waits {
    static final String WRITER = "writer";
    static final String TRANSACTION = "transaction";
    /// The number of failures that the library has passed to the program stands beside the waits, under this name.
    static final String ERRORS = "errors";

    /// The figure of a client that has waited until its fault was ended.
    static final double WHOLE_FAULT = Double.POSITIVE_INFINITY;

    /// A longer wait is no steady progress.
    private static final long STEADY_MILLIS_MAX = 2_000;

    private record Wait(String kind, long sentMillis, double seconds) {}

    /// The acknowledged records of each key.
    private final Map<String, TreeSet<Long>> acknowledged = new HashMap<>();

    private final Map<String, Set<Long>> received = new HashMap<>();
    private final List<Wait> ended = new ArrayList<>();
    private long lastTransactionMillis;
    private long troubledMillis;
    private int errors;

    Waits(List<String> receivers) {
        Clients.KEYS.forEach(key -> acknowledged.put(key, new TreeSet<>()));
        receivers.forEach(kind -> received.put(kind, new HashSet<>()));
    }

    synchronized void succeeded(String kind, String key, long sentMillis, long nowMillis) {
        if (kind.equals(TRANSACTION)) {
            lastTransactionMillis = sentMillis;
        } else if (!requireNonNull(kind.equals(WRITER) ? acknowledged.get(key) : received.get(kind), kind)
                .add(sentMillis)) {
            return;
        }
        ended.add(new Wait(kind, sentMillis, (nowMillis - sentMillis) / 1e3));
        if (nowMillis - sentMillis > STEADY_MILLIS_MAX) {
            troubledMillis = nowMillis;
        }
    }

    /// Returns when the last long wait has ended.
    synchronized long troubledMillis() {
        return troubledMillis;
    }

    /// Gives [#WHOLE_FAULT] to the kinds of clients that are [#behind] this time.
    synchronized void giveUpOn(long millis) {
        behind(millis).forEach(kind -> ended.add(new Wait(kind, millis, WHOLE_FAULT)));
    }

    synchronized void failed() {
        errors++;
    }

    /// Returns the kinds of clients that are still in a wait from before this time, or have not yet succeeded with a
    /// later record of each key.
    synchronized Set<String> behind(long millis) {
        var kinds = new TreeSet<String>();
        if (lastTransactionMillis < millis) {
            kinds.add(TRANSACTION);
        }
        for (var sends : acknowledged.values()) {
            var next = sends.ceiling(millis);
            if (next == null) {
                kinds.add(WRITER);
            }
            var due = next == null ? sends : sends.headSet(next, true);
            received.forEach((kind, records) -> {
                if (!records.containsAll(due)) {
                    kinds.add(kind);
                }
            });
        }
        return kinds;
    }

    /// Removes the errors, and the ended waits that began before this time. Returns the longest wait of each kind of
    /// client in seconds.
    synchronized Map<String, Double> take(long millis) {
        var longest = new TreeMap<String, Double>();
        ended.stream()
                .filter(wait -> wait.sentMillis() < millis)
                .forEach(wait -> longest.merge(wait.kind(), wait.seconds(), Math::max));
        ended.removeIf(wait -> wait.sentMillis() < millis);
        if (errors > 0) {
            longest.put(ERRORS, (double) errors);
        }
        errors = 0;
        return longest;
    }
}
