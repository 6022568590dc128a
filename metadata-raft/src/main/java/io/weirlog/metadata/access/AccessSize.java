package io.weirlog.metadata.access;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// Estimates the heap of users, tokens, roles, rules and quotas. Voters decide by these numbers, so a change needs a
/// feature level.
public final class AccessSize {
    /// A character takes up to two bytes in the heap, and three in the snapshot that a controller holds for a follower.
    private static final long CHAR_BYTES = 5;

    private static final long ROW_BYTES = 300;
    private static final long MARK_BYTES = 100;
    /// Covers both mechanisms with their session keys, so that a login or a new password needs no room.
    private static final long USER_BYTES = 2_000;

    private AccessSize() {}

    public static long ofText(String text) {
        return CHAR_BYTES * text.length();
    }

    public static long of(Collection<AccessRule> rules) {
        return rules.stream()
                .mapToLong(
                        rule -> ofRow(rule.principal()) + ofText(rule.resource().name()))
                .sum();
    }

    /// Returns by how many bytes the event makes the image grow.
    static long growth(AccessImage before, AccessEvent event) {
        var roles = before.roles();
        return switch (event) {
            case AccessEvent.UserChanged(var user) -> before.user(user.user()).isPresent() ? 0 : of(user);
            case AccessEvent.UserDeleted(var user) ->
                -before.user(user).map(AccessSize::of).orElse(0L) - ofGrants(user, roles.grantedTo(user));
            case AccessEvent.TokenCreated(var token) -> of(token);
            case AccessEvent.TokenRevoked(var id) ->
                -before.token(id).map(AccessSize::of).orElse(0L);
            case AccessEvent.RulesChanged(var removed, var added) -> of(added) - of(removed);
            case AccessEvent.RoleCreated(var role) -> ofRow(role);
            case AccessEvent.RoleDeleted(var role) ->
                -ofRow(role) - of(before.roleRules(role)) - ofGrants(role, roles.users(role));
            case AccessEvent.RoleGranted(var grant) -> ofGrants(grant.role(), List.of(grant.user()));
            case AccessEvent.RoleRevoked(var grant) -> -ofGrants(grant.role(), List.of(grant.user()));
            case AccessEvent.QuotaChanged(var quota) ->
                before.quota(quota.entity()).isPresent() ? 0 : of(quota);
            case AccessEvent.QuotaDeleted(var entity) ->
                -before.quota(entity).map(AccessSize::of).orElse(0L);
            case AccessEvent.CapacityQuotaChanged(var quota) ->
                of(quota)
                        - before.capacity()
                                .of(quota.subject())
                                .map(AccessSize::of)
                                .orElse(0L);
            case AccessEvent.CapacityQuotaDeleted(var subject) ->
                -before.capacity().of(subject).map(AccessSize::of).orElse(0L);
            case AccessEvent.SharingChanged changed ->
                MARK_BYTES
                        * (before.sharing().evolve(changed).marks().size()
                                - before.sharing().marks().size());
        };
    }

    private static long ofRow(String name) {
        return ROW_BYTES + ofText(name);
    }

    private static long of(UserCredentials user) {
        return USER_BYTES + ofText(user.user());
    }

    private static long of(AccessToken token) {
        return ofRow(token.user()) + ofRow(token.description());
    }

    /// The grants of one role to some users, or of some roles to one user.
    private static long ofGrants(String one, Collection<String> others) {
        return others.stream().mapToLong(other -> ofRow(one) + ofText(other)).sum();
    }

    private static long of(Quota quota) {
        return Stream.of(quota.entity().user(), quota.entity().clientId())
                .mapToLong(name -> ofRow(name.orElse(null) instanceof QuotaEntity.Name.Named(var text) ? text : ""))
                .sum();
    }

    private static long of(CapacityQuota quota) {
        var name = switch (quota.subject()) {
            case CapacitySubject.DefaultUser() -> "";
            case CapacitySubject.User(var user) -> user;
            case CapacitySubject.Topics(var prefix) -> prefix;
        };
        return ofRow(name) + ofRow(quota.owner().orElse(""));
    }
}
