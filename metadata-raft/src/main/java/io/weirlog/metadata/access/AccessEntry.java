package io.weirlog.metadata.access;

import java.util.List;

/// One password, token, role, grant, rule or quota of an [AccessImage].
public sealed interface AccessEntry
        permits UserCredentials, AccessToken, AccessEntry.Role, RoleGrant, AccessRule, Quota, CapacityQuota {
    record Role(String name) implements AccessEntry {}

    /// Returns whether the entry holds the verifier of a secret.
    default boolean isLogin() {
        return this instanceof UserCredentials || this instanceof AccessToken;
    }

    /// Returns the event that adds the entry to an image without it.
    default AccessEvent creation() {
        return switch (this) {
            case UserCredentials user -> new AccessEvent.UserChanged(user);
            case AccessToken token -> new AccessEvent.TokenCreated(token);
            case Role(var name) -> new AccessEvent.RoleCreated(name);
            case RoleGrant grant -> new AccessEvent.RoleGranted(grant);
            case AccessRule rule -> new AccessEvent.RulesChanged(List.of(), List.of(rule));
            case Quota quota -> new AccessEvent.QuotaChanged(quota);
            case CapacityQuota quota -> new AccessEvent.CapacityQuotaChanged(quota);
        };
    }
}
