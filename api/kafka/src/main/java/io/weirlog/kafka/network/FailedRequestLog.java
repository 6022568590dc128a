package io.weirlog.kafka.network;

import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.request.ClientIdentity;
import java.time.Duration;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs why requests failed unexpectedly. Clients repeat such requests without end, so only some are logged.
/// Thread-safe.
public final class FailedRequestLog {
    public static final int LINES_PER_MINUTE_MAX = 10;

    private static final Logger LOG = LoggerFactory.getLogger(FailedRequestLog.class);

    private final LogRateLimiter budget = new LogRateLimiter(LINES_PER_MINUTE_MAX, Duration.ofMinutes(1));

    void report(ClientIdentity client, ApiKeys api, Throwable cause) {
        budget.take(System.nanoTime())
                .ifPresent(leftOut -> LOG.error(
                        "a {} request of {} failed; {} more failed requests were not logged",
                        api.name,
                        client,
                        leftOut,
                        cause));
    }
}
