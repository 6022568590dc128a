package io.weirlog.server.security;

import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import java.util.List;
import java.util.stream.Stream;

/// Checks one client's permissions for many resources at once. Each check scans all its rules, so it suits only
/// infrequent requests.
///
/// @param rules the rules for the client, its roles and everybody that match the client's address
record ClientRules(List<AccessRule> rules) {
    /// Whether there may be a name for which the operation is allowed (KIP-679).
    boolean permitSome(Operation operation, ResourceType type) {
        // A user with thousands of rules may be suspended by one denial, which then has to be found only once.
        var denials = denying(operation, type).toList();
        return allowing(operation, type)
                .anyMatch(allowed -> denials.stream().noneMatch(denied -> covers(denied, allowed)));
    }

    /// Whether the operation is allowed for every name that begins with `prefix`.
    boolean permitEvery(Operation operation, ResourceType type, String prefix) {
        var asked = new ResourcePattern(type, prefix, true);
        return allowing(operation, type).anyMatch(allowed -> covers(allowed, asked))
                && denying(operation, type).noneMatch(denied -> covers(denied, asked) || covers(asked, denied));
    }

    private Stream<ResourcePattern> allowing(Operation operation, ResourceType type) {
        return rules.stream()
                .filter(rule -> rule.allow() && rule.operation().allows(operation))
                .map(AccessRule::resource)
                .filter(resource -> resource.type() == type);
    }

    private Stream<ResourcePattern> denying(Operation operation, ResourceType type) {
        return rules.stream()
                .filter(rule -> !rule.allow() && rule.operation().denies(operation))
                .map(AccessRule::resource)
                .filter(resource -> resource.type() == type);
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
