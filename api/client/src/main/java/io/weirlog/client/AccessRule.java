package io.weirlog.client;

import java.util.Locale;

/// Allows or denies an operation. Access is denied by default, and a deny rule overrides all allow rules.
///
/// @param resource a resource name, or `*` for all resources of the type
/// @param prefix whether the rule matches all names that begin with `resource`
/// @param principal the name of a user, or `*` for everybody; empty in a rule for a role
/// @param host an address, a block such as `10.0.0.0/8`, or `*` for any
/// @param role the name of a role; empty in a rule for a user
public record AccessRule(
        ResourceType type,
        String resource,
        boolean prefix,
        String principal,
        String host,
        AccessOperation operation,
        boolean allow,
        String role) {
    /// The wildcard that matches any resource name, user or address.
    public static final String ANY = "*";

    /// The name of the one resource of the type [ResourceType#CLUSTER].
    public static final String CLUSTER = "cluster";

    /// A rule for a user, or for everybody.
    public AccessRule(
            ResourceType type,
            String resource,
            boolean prefix,
            String principal,
            String host,
            AccessOperation operation,
            boolean allow) {
        this(type, resource, prefix, principal, host, operation, allow, "");
    }

    /// Creates a rule that allows a role an operation from any address.
    ///
    /// @param pattern as in [#allow]
    public static AccessRule allowRole(String role, AccessOperation operation, ResourceType type, String pattern) {
        var rule = allow("", operation, type, pattern);
        return new AccessRule(type, rule.resource, rule.prefix, "", ANY, operation, true, role);
    }

    /// Creates a rule that allows a user an operation from any address.
    ///
    /// @param pattern a name; `orders-*` stands for all that begin with `orders-`, and `*` for all
    public static AccessRule allow(String principal, AccessOperation operation, ResourceType type, String pattern) {
        var prefix = pattern.length() > 1 && pattern.endsWith(ANY);
        var resource = prefix ? pattern.substring(0, pattern.length() - 1) : pattern;
        return new AccessRule(type, resource, prefix, principal, ANY, operation, true);
    }

    /// Returns a copy restricted to this address or CIDR block.
    public AccessRule from(String newHost) {
        return new AccessRule(type, resource, prefix, principal, newHost, operation, allow, role);
    }

    /// Returns a copy that denies the operation.
    public AccessRule denied() {
        return new AccessRule(type, resource, prefix, principal, host, operation, false, role);
    }

    /// Returns the resource pattern in the syntax of [#allow].
    public String pattern() {
        return prefix ? resource + ANY : resource;
    }

    /// Returns a readable form, such as "ann may read topic orders-* from 10.0.0.0/8".
    @Override
    public String toString() {
        var user = principal.equals(ANY) ? "everybody" : principal;
        var who = role.isEmpty() ? user : "role " + role;
        var what = type == ResourceType.CLUSTER ? "the cluster" : word(type) + " " + pattern();
        return who + (allow ? " may " : " may not ") + word(operation) + " " + what
                + (host.equals(ANY) ? "" : " from " + host);
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
