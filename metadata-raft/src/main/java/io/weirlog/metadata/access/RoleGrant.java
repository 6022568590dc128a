package io.weirlog.metadata.access;

import java.util.Comparator;

/// The grant of a role to a user. It applies to every kind of login.
public record RoleGrant(String role, String user) implements AccessEntry, Comparable<RoleGrant> {
    private static final Comparator<RoleGrant> ORDER =
            Comparator.comparing(RoleGrant::role).thenComparing(RoleGrant::user);

    @Override
    public int compareTo(RoleGrant that) {
        return ORDER.compare(this, that);
    }
}
