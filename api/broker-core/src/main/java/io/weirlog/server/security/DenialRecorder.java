package io.weirlog.server.security;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.request.ClientIdentity;
import java.util.List;
import java.util.Optional;

/// Counts refusals and writes them to the [AuditLog].
public final class DenialRecorder {
    private final MeterRegistry registry;
    private final AuditLog auditLog;

    public DenialRecorder(MeterRegistry registry, AuditLog auditLog) {
        this.registry = registry;
        this.auditLog = auditLog;
    }

    AuditLog auditLog() {
        return auditLog;
    }

    /// Records a missing permission. With `auth.mode=observe` the request was served anyway.
    void refused(ClientIdentity client, RequiredPermission need, AuthMode mode) {
        var what = AccessProblems.describe(need);
        if (need instanceof RequiredPermission.Identity) {
            count("identity", mode);
            auditLog.failedLogin(client, what, outcome(mode), Optional.empty());
        } else {
            count("right", mode);
            auditLog.missingRight(client, what, outcome(mode));
        }
    }

    void loginRefused(ClientIdentity client, LoginRefused refused, AuthMode mode) {
        count("login", mode);
        auditLog.failedLogin(client, "log in: " + refused.getMessage(), outcome(mode), refused.claimedUser());
    }

    /// Registers the counters at 0, because monitoring sees no increase in a counter that first appears at 1.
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
}
