package io.weirlog.mirror.rights;

import io.weirlog.metadata.access.AccessEntry;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.CapacityQuota;
import io.weirlog.metadata.access.CapacitySubject;
import io.weirlog.metadata.access.Quota;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.RoleGrant;
import io.weirlog.metadata.access.UserCredentials;
import java.util.Locale;
import java.util.Optional;

/// Says what an entry is, and whom it concerns.
final class Entries {
    private Entries() {}

    /// Returns a phrase that no other entry of a cluster has. The stored marks are hashes of it, so a new wording makes
    /// a standby keep the entries that its primary removes during the upgrade.
    static String name(AccessEntry entry) {
        return switch (entry) {
            case UserCredentials user -> "the password of " + quote(user.user());
            case AccessToken token -> "the token " + token.id();
            case AccessEntry.Role(var role) -> "the role " + quote(role);
            case RoleGrant(var role, var user) -> "the grant of the role " + quote(role) + " to " + quote(user);
            case AccessRule rule ->
                "the rule that %s %s %s %s on %s %s%s%s"
                        .formatted(
                                rule.allow() ? "allows" : "denies",
                                rule.isForRole() ? "the role" : "the user",
                                quote(rule.principal()),
                                rule.operation(),
                                rule.resource().type().name().toLowerCase(Locale.ROOT),
                                quote(rule.resource().name()),
                                rule.resource().prefix() ? " as a prefix" : "",
                                rule.host().isAny() ? "" : " from " + rule.host());
            case Quota(var entity, var _) ->
                "the rate quota" + part("user", entity.user()) + part("client id", entity.clientId());
            case CapacityQuota quota ->
                switch (quota.subject()) {
                    case CapacitySubject.DefaultUser() -> "the capacity quota of each user";
                    case CapacitySubject.User(var user) -> "the capacity quota of the user " + quote(user);
                    case CapacitySubject.Topics topics -> "the capacity quota of the topics " + quote(topics.pattern());
                };
        };
    }

    private static String part(String kind, Optional<QuotaEntity.Name> name) {
        return name.map(one -> one instanceof QuotaEntity.Name.Named(var text)
                        ? " of the " + kind + " " + quote(text)
                        : " of each " + kind)
                .orElse("");
    }

    private static String quote(String name) {
        return "'" + name.replace("'", "''") + "'";
    }

    /// Returns the one user whom the entry names, or `*` in a rule for everybody.
    static Optional<String> user(AccessEntry entry) {
        return Optional.ofNullable(
                switch (entry) {
                    case UserCredentials user -> user.user();
                    case AccessToken token -> token.user();
                    case AccessEntry.Role _ -> null;
                    case RoleGrant grant -> grant.user();
                    case AccessRule rule -> rule.isForRole() ? null : rule.principal();
                    case Quota quota ->
                        quota.entity().user().orElse(null) instanceof QuotaEntity.Name.Named(var user) ? user : null;
                    case CapacityQuota quota -> quota.subject() instanceof CapacitySubject.User(var user) ? user : null;
                });
    }

    /// Returns the role that the entry is, or needs.
    static Optional<String> role(AccessEntry entry) {
        return switch (entry) {
            case AccessEntry.Role(var role) -> Optional.of(role);
            case RoleGrant grant -> Optional.of(grant.role());
            case AccessRule rule -> Optional.of(rule.principal()).filter(_ -> rule.isForRole());
            case UserCredentials _, AccessToken _, Quota _, CapacityQuota _ -> Optional.empty();
        };
    }

    /// Leaves out the time and the session key of a password, which each site may have set by itself.
    static boolean areEqual(AccessEntry one, AccessEntry other) {
        return (one instanceof UserCredentials first && other instanceof UserCredentials second)
                ? first.verifiers().equals(second.verifiers())
                : one.equals(other);
    }
}
