package io.weirlog.server.security;

import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import java.util.List;
import java.util.function.Predicate;

/// Checks one client's permissions for many resources at once. Each check scans all its rules, so it suits only
/// infrequent requests.
///
/// @param rules the rules for the client, its roles and everybody that match the client's address
record ClientRules(List<AccessRule> rules) {
    /// Whether there may be a name for which the operation is allowed (KIP-679).
    boolean permitSome(Operation operation, ResourceType type) {
        return allowing(operation, type, allowed -> !denying(operation, type, denied -> covers(denied, allowed)));
    }

    /// Whether the operation is allowed for every name that begins with `prefix`.
    boolean permitEvery(Operation operation, ResourceType type, String prefix) {
        var asked = new ResourcePattern(type, prefix, true);
        return allowing(operation, type, allowed -> covers(allowed, asked))
                && !denying(operation, type, denied -> covers(denied, asked) || covers(asked, denied));
    }

    private boolean allowing(Operation operation, ResourceType type, Predicate<ResourcePattern> which) {
        return rules.stream()
                .filter(rule -> rule.allow() && rule.operation().allows(operation))
                .map(AccessRule::resource)
                .anyMatch(resource -> resource.type() == type && which.test(resource));
    }

    private boolean denying(Operation operation, ResourceType type, Predicate<ResourcePattern> which) {
        return rules.stream()
                .filter(rule -> !rule.allow() && rule.operation().denies(operation))
                .map(AccessRule::resource)
                .anyMatch(resource -> resource.type() == type && which.test(resource));
    }

    /// Whether `wide` matches every resource that `narrow` matches.
    private static boolean covers(ResourcePattern wide, ResourcePattern narrow) {
        if (isEvery(wide)) {
            return true;
        }
        return wide.prefix()
                ? !isEvery(narrow) && narrow.name().startsWith(wide.name())
                : !narrow.prefix() && narrow.equals(wide);
    }

    private static boolean isEvery(ResourcePattern pattern) {
        return pattern.isEveryName() || (pattern.prefix() && pattern.name().isEmpty());
    }
}
