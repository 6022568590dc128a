package io.weirlog.server.tls;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// Remembers which peers were logged lately, so that a peer that reconnects all the time does not fill the log.
/// Thread-safe.
final class RecentPeers {
    static final int PEERS_MAX = 1024;

    private final long quietNanos;
    private final Map<String, Long> logged = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > PEERS_MAX;
        }
    };

    RecentPeers(Duration quiet) {
        this.quietNanos = quiet.toNanos();
    }

    /// Returns true at most once in the quiet time for each key, and for at most [#PEERS_MAX] keys.
    synchronized boolean isNew(String key, long nowNanos) {
        var last = logged.get(key);
        if (last == null && logged.size() == PEERS_MAX) {
            // Wait for the oldest entry to expire. Evicting it sooner would let many peers log every attempt.
            last = logged.values().iterator().next();
        }
        if (last != null && nowNanos - last < quietNanos) {
            return false;
        }
        logged.remove(key);
        logged.put(key, nowNanos);
        return true;
    }
}
