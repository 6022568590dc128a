package io.weirlog.metadata.access;

import io.weirlog.common.Invariant;
import java.util.Comparator;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The roles, and the users who were granted them. Immutable.
public final class Roles {
    static final Roles EMPTY = new Roles(TreePMap.empty(), TreePMap.empty(), 0);

    private static final TreePSet<String> NONE = TreePSet.empty(Comparator.naturalOrder());

    /// Contains every role, including those without users.
    private final TreePMap<String, TreePSet<String>> usersByRole;
    /// The grants indexed by user, for access decisions. Users without a role have no entry.
    private final TreePMap<String, TreePSet<String>> rolesByUser;

    private final int grantCount;

    private Roles(
            TreePMap<String, TreePSet<String>> usersByRole,
            TreePMap<String, TreePSet<String>> rolesByUser,
            int grantCount) {
        this.usersByRole = usersByRole;
        this.rolesByUser = rolesByUser;
        this.grantCount = grantCount;
    }

    /// Returns the role names in sorted order.
    public Set<String> names() {
        return usersByRole.keySet();
    }

    public boolean exists(String role) {
        return usersByRole.containsKey(role);
    }

    /// The users who were granted the role.
    public SortedSet<String> users(String role) {
        return usersByRole.getOrDefault(role, NONE);
    }

    public SortedSet<String> grantedTo(String user) {
        return rolesByUser.getOrDefault(user, NONE);
    }

    /// The roles of a login: those granted to its user, and the claimed ones that exist.
    public SortedSet<String> of(String user, Set<String> claimed) {
        var roles = new TreeSet<>(grantedTo(user));
        claimed.stream().filter(this::exists).forEach(roles::add);
        return roles;
    }

    /// Returns all grants, ordered by role and then by user.
    public Stream<RoleGrant> grants() {
        return names().stream().flatMap(role -> users(role).stream().map(user -> new RoleGrant(role, user)));
    }

    public int grantCount() {
        return grantCount;
    }

    public boolean has(RoleGrant grant) {
        return users(grant.role()).contains(grant.user());
    }

    Roles created(String role) {
        Invariant.check(!exists(role), "a role that is there already: %s", role);
        return new Roles(usersByRole.plus(role, NONE), rolesByUser, grantCount);
    }

    Roles deleted(String role) {
        var rest = this;
        for (var user : users(role)) {
            rest = rest.revoked(new RoleGrant(role, user));
        }
        return new Roles(rest.usersByRole.minus(role), rest.rolesByUser, rest.grantCount);
    }

    Roles withoutUser(String user) {
        var rest = this;
        for (var role : grantedTo(user)) {
            rest = rest.revoked(new RoleGrant(role, user));
        }
        return rest;
    }

    Roles granted(RoleGrant grant) {
        Invariant.check(exists(grant.role()) && !has(grant), "a grant that cannot be made: %s", grant);
        return new Roles(
                plus(usersByRole, grant.role(), grant.user()),
                plus(rolesByUser, grant.user(), grant.role()),
                grantCount + 1);
    }

    Roles revoked(RoleGrant grant) {
        Invariant.check(has(grant), "a grant that is not there: %s", grant);
        var left = rolesByUser.getOrDefault(grant.user(), NONE).minus(grant.role());
        return new Roles(
                usersByRole.plus(
                        grant.role(),
                        usersByRole.getOrDefault(grant.role(), NONE).minus(grant.user())),
                left.isEmpty() ? rolesByUser.minus(grant.user()) : rolesByUser.plus(grant.user(), left),
                grantCount - 1);
    }

    private static TreePMap<String, TreePSet<String>> plus(
            TreePMap<String, TreePSet<String>> sets, String key, String element) {
        return sets.plus(key, sets.getOrDefault(key, NONE).plus(element));
    }
}
