package io.weirlog.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Logs the brokers' warnings about appended records: in each minute, the first one of each of a few topics.
final class AppendWarnings {
    private static final DeferredLog LOG = new DeferredLog(AppendWarnings.class);
    private static final long PAUSE_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int TOPICS_MAX = 10;

    private final Map<String, Long> loggedNanos = new HashMap<>();

    void log(String topic, String warning, long nowNanos) {
        loggedNanos.values().removeIf(logged -> nowNanos - logged >= PAUSE_NANOS);
        if (loggedNanos.size() < TOPICS_MAX && loggedNanos.putIfAbsent(topic, nowNanos) == null) {
            LOG.warn("{}", warning);
        }
    }
}
