package io.weirlog.server.metrics;

import io.weirlog.common.BrokerId;
import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.request.RequestOrigin;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs slow requests as readable text, with key-value pairs for JSON logs.
final class SlowRequests {
    private static final Logger LOG = LoggerFactory.getLogger(SlowRequests.class);
    private static final int LINES_PER_SECOND = 10;

    private final BrokerId node;
    private volatile long slowNanos;
    private final LogRateLimiter logLimiter = new LogRateLimiter(LINES_PER_SECOND, Duration.ofSeconds(1));

    /// @param slowMillis the threshold for a slow request; 0 turns the logging off
    SlowRequests(BrokerId node, int slowMillis) {
        this.node = node;
        setThreshold(slowMillis);
    }

    void setThreshold(int slowMillis) {
        slowNanos = slowMillis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(slowMillis);
    }

    boolean isSlow(long nanos) {
        return nanos >= slowNanos;
    }

    /// Logs a slow request, without details beyond its method and outcome.
    void call(String method, String outcome, RequestOrigin origin, long nanos) {
        var leftOut = logLimiter.take(System.nanoTime());
        if (leftOut.isEmpty()) {
            return;
        }
        LOG.atWarn()
                .addKeyValue("node", node)
                .addKeyValue("method", method)
                .addKeyValue("peer", origin.client().peer())
                .addKeyValue("millis", millis(nanos))
                .log(
                        "slow request: {} from {} took {} ms and ended with {}{}{}",
                        method,
                        origin.client(),
                        millis(nanos),
                        outcome,
                        trace(origin),
                        others(leftOut.getAsLong()));
    }

    /// Logs a slow append to a partition that this broker leads, with the time of each stage.
    void append(AppendTimes append, RequestOrigin origin) {
        var leftOut = logLimiter.take(System.nanoTime());
        if (leftOut.isEmpty()) {
            return;
        }
        origin.told();
        LOG.atWarn()
                .addKeyValue("node", node)
                .addKeyValue("method", "append")
                .addKeyValue("topic", append.topic())
                .addKeyValue("partition", append.partition())
                .addKeyValue("peer", origin.client().peer())
                .addKeyValue("millis", millis(append.totalNanos()))
                .log(
                        "slow request: append to partition {} of topic '{}' from {} took {} ms: {}{}{}",
                        append.partition(),
                        append.topic(),
                        origin.client(),
                        millis(append.totalNanos()),
                        append.stages(),
                        trace(origin),
                        others(leftOut.getAsLong()));
    }

    private static String trace(RequestOrigin origin) {
        return origin.trace().map(trace -> "; trace " + trace.parent()).orElse("");
    }

    private static String others(long leftOut) {
        return leftOut == 0 ? "" : "; " + leftOut + " more were not logged";
    }

    static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
