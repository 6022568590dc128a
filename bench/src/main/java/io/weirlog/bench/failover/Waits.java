package io.weirlog.bench.failover;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The waits of one library's clients. A record is known by the time of its send, and a repeated one does not count.
/// Times are milliseconds of the machine's clock. Thread-safe.
final class Waits {
    static final String WRITER = "writer";
    static final String TRANSACTION = "transaction";
    /// The number of failures that the library has passed to the program stands beside the waits, under this name.
    static final String ERRORS = "errors";

    private final List<String> receivers;
    private final Set<Long> acknowledged = new HashSet<>();
    private final Map<String, Set<Long>> received = new HashMap<>();
    /// The latest send that has succeeded, for each key and for the transactions.
    private final Map<String, Long> latest = new HashMap<>();

    private final Map<String, Double> longest = new TreeMap<>();

    Waits(List<String> receivers) {
        this.receivers = receivers;
        receivers.forEach(kind -> received.put(kind, new HashSet<>()));
    }

    synchronized void succeeded(String kind, String key, long sentMillis, long nowMillis) {
        var records = received.get(kind);
        if (records == null) {
            latest.merge(kind.equals(WRITER) ? key : kind, sentMillis, Math::max);
        } else if (!records.add(sentMillis)) {
            return;
        }
        if (kind.equals(WRITER)) {
            acknowledged.add(sentMillis);
        }
        longest.merge(kind, (nowMillis - sentMillis) / 1e3, Math::max);
    }

    synchronized void failed() {
        longest.merge(ERRORS, 1.0, Double::sum);
    }

    /// Returns whether no wait that began before this time is still in progress.
    synchronized boolean hasPassed(long millis) {
        return latest.size() > Clients.KEYS.size()
                && latest.values().stream().allMatch(sent -> sent >= millis)
                && acknowledged.stream()
                        .filter(sent -> sent < millis)
                        .allMatch(sent -> receivers.stream()
                                .allMatch(kind ->
                                        received.getOrDefault(kind, Set.of()).contains(sent)));
    }

    /// Returns the longest wait of each kind of client since the last call, in seconds.
    synchronized Map<String, Double> take() {
        var taken = new TreeMap<>(longest);
        longest.clear();
        return taken;
    }
}
