package io.weirlog.metadata.access;

import java.util.Comparator;

/// An ACL entry, which allows or denies an operation. Rules have no ids: two are the same if all fields are equal.
///
/// @param principal the user or role name, without a type prefix; the user `*` matches everybody
/// @param host the client addresses that the rule applies to
public record AccessRule(
        ResourcePattern resource,
        PrincipalType principalType,
        String principal,
        HostPattern host,
        Operation operation,
        boolean allow)
        implements AccessEntry, Comparable<AccessRule> {
    /// Stands for every principal.
    public static final String EVERYBODY = "*";

    private static final Comparator<AccessRule> ORDER = Comparator.comparing(AccessRule::principalType)
            .thenComparing(AccessRule::principal)
            .thenComparing(AccessRule::resource)
            .thenComparing(AccessRule::operation)
            .thenComparing(AccessRule::host)
            .thenComparing(AccessRule::allow);

    /// A rule for a user, or for everybody.
    public AccessRule(ResourcePattern resource, String user, HostPattern host, Operation operation, boolean allow) {
        this(resource, PrincipalType.USER, user, host, operation, allow);
    }

    public boolean isForRole() {
        return principalType == PrincipalType.ROLE;
    }

    public AccessRule forRole(String role) {
        return new AccessRule(resource, PrincipalType.ROLE, role, host, operation, allow);
    }

    @Override
    public int compareTo(AccessRule that) {
        return ORDER.compare(this, that);
    }

    /// Returns text such as "ann may READ topics orders-* from 10.0.0.0/8".
    @Override
    public String toString() {
        var user = principal.equals(EVERYBODY) ? "everybody" : principal;
        var who = isForRole() ? "role " + principal : user;
        var where = host.isAny() ? "" : " from " + host;
        return who + (allow ? " may " : " may not ") + operation + " " + resource + where;
    }
}
