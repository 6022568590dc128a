package io.weirlog.server.security;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.request.ClientIdentity;
import java.time.Duration;
import java.util.List;

/// Counts refusals and writes them to the [AuditLog]. A client may retry without limit, so equal refusals are logged
/// once a minute, and the total rate is bounded.
public final class DenialRecorder {
    private static final int LINES_PER_SECOND_MAX = 50;
    private static final int REMEMBERED_MAX = 10_000;
    private static final long AGAIN_NANOS = Duration.ofMinutes(1).toNanos();

    private final MeterRegistry registry;
    private final AuditLog auditLog;
    private final LogRateLimiter logLimiter = new LogRateLimiter(LINES_PER_SECOND_MAX, Duration.ofSeconds(1));
    private final LruCache<Denial, Long> told = new LruCache<>(REMEMBERED_MAX);

    /// @param what in words, where names are shortened: they may be as long as a request
    private record Denial(String principal, String what) {}

    public DenialRecorder(MeterRegistry registry, AuditLog auditLog) {
        this.registry = registry;
        this.auditLog = auditLog;
    }

    AuditLog auditLog() {
        return auditLog;
    }

    /// With `auth.mode=observe` it was allowed all the same.
    void refused(ClientIdentity client, RequiredPermission need, AuthMode mode) {
        count(need instanceof RequiredPermission.Identity ? "identity" : "right", mode);
        var what = AccessProblems.describe(need);
        if (isNews(client, what)) {
            logLimiter
                    .take(System.nanoTime())
                    .ifPresent(leftOut -> auditLog.refused(client, what, outcome(mode), leftOut));
        }
    }

    void loginRefused(ClientIdentity client, LoginRefused refused, AuthMode mode) {
        count("login", mode);
        if (isNews(client.unproved(), String.valueOf(refused.getMessage()) + client.peerHost())) {
            logLimiter
                    .take(System.nanoTime())
                    .ifPresent(leftOut ->
                            auditLog.refused(client, "log in: " + refused.getMessage(), outcome(mode), leftOut));
        }
    }

    /// Shows the counters from the start: a monitor sees no increase in one that begins at 1.
    void expect(AuthMode mode) {
        List.of("login", "identity", "right").forEach(kind -> counter(kind, mode));
    }

    private void count(String kind, AuthMode mode) {
        counter(kind, mode).increment();
    }

    private Counter counter(String kind, AuthMode mode) {
        return registry.counter("weirlog.access.refusals", "kind", kind, "outcome", outcome(mode));
    }

    private static String outcome(AuthMode mode) {
        return switch (mode) {
            case OFF, OBSERVE -> "observed";
            case ON -> "refused";
        };
    }

    private boolean isNews(ClientIdentity client, String what) {
        var key = new Denial(client.principalName(), what);
        long now = System.nanoTime();
        var before = told.get(key);
        if (before.isPresent() && now - before.get() < AGAIN_NANOS) {
            return false;
        }
        told.put(key, now);
        return true;
    }
}
