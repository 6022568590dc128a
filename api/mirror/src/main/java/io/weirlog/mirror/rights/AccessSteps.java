package io.weirlog.mirror.rights;

import io.weirlog.metadata.access.AccessEntry;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.metadata.access.CapacityQuota;
import io.weirlog.metadata.access.Quota;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.RoleGrant;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.metadata.command.AccessRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Turns changes of a standby's entries into requests. A promotion may follow any step, so their order never gives a
/// user more than the former rights or the new ones.
final class AccessSteps {
    /// In the order of the steps. Those from `GRANTS` on must wait for all earlier ones.
    enum Phase {
        MARKS,
        OLD_TOKENS,
        OLD_PASSWORDS,
        NEW_ROLES,
        FEWER_RIGHTS,
        GRANTS,
        QUOTAS,
        MORE_RIGHTS,
        OLD_ROLES,
        NEW_PASSWORDS,
        NEW_TOKENS
    }

    /// Requests that take effect together with their marks.
    record Step(Phase phase, List<AccessRequest> changes, List<Long> unshared, List<Long> shared) {
        boolean mayWiden() {
            return phase.compareTo(Phase.GRANTS) >= 0;
        }
    }

    private final AccessImage standby;
    private final List<Step> steps = new ArrayList<>();
    /// One role may deny what another allows, so a user's roles change in one step.
    private final Map<String, Step> grants = new HashMap<>();

    AccessSteps(AccessImage standby) {
        this.standby = standby;
    }

    List<Step> ordered() {
        return steps.stream().sorted(Comparator.comparing(Step::phase)).toList();
    }

    void share(long mark) {
        step(Phase.MARKS).shared().add(mark);
    }

    void forget(long mark) {
        step(Phase.MARKS).unshared().add(mark);
    }

    void add(AccessEntry entry, long mark) {
        addition(entry).shared().add(mark);
    }

    void remove(AccessEntry entry, long mark) {
        removal(entry).unshared().add(mark);
    }

    void replace(AccessEntry present, long presentMark, AccessEntry wanted, long wantedMark) {
        if (present instanceof UserCredentials old && wanted instanceof UserCredentials user) {
            var step = step(Phase.OLD_PASSWORDS, ifUnchanged(old, user));
            step.unshared().add(presentMark);
            step.shared().add(wantedMark);
        } else if (present instanceof AccessToken old && wanted instanceof AccessToken token) {
            var step = step(
                    Phase.OLD_TOKENS, new AccessRequest.RevokeToken(old.id()), new AccessRequest.CreateToken(token));
            step.unshared().add(presentMark);
            step.shared().add(wantedMark);
        } else {
            add(wanted, wantedMark);
        }
    }

    private Step addition(AccessEntry entry) {
        return switch (entry) {
            case UserCredentials(var user, var credentials) ->
                step(
                        Phase.NEW_PASSWORDS,
                        new AccessRequest.AlterUser(user, AccessRequest.Expected.NOTHING, credentials, Set.of()));
            case AccessToken token -> step(Phase.NEW_TOKENS, new AccessRequest.CreateToken(token));
            case AccessEntry.Role(var role) -> step(Phase.NEW_ROLES, new AccessRequest.CreateRole(role));
            case RoleGrant grant -> {
                var step = grantsOf(grant.user());
                step.changes().addLast(new AccessRequest.GrantRole(grant));
                yield step;
            }
            case AccessRule rule ->
                step(
                        rule.allow() ? Phase.MORE_RIGHTS : Phase.FEWER_RIGHTS,
                        new AccessRequest.AlterRules(List.of(), List.of(rule)));
            case Quota quota -> step(Phase.QUOTAS, setting(quota, quota.limits()));
            // No request takes only the owner away.
            case CapacityQuota quota -> step(Phase.QUOTAS, setting(quota, Map.of()), setting(quota, quota.limits()));
        };
    }

    private Step removal(AccessEntry entry) {
        return switch (entry) {
            case UserCredentials user -> passwordRemoval(user);
            case AccessToken token -> step(Phase.OLD_TOKENS, new AccessRequest.RevokeToken(token.id()));
            case AccessEntry.Role(var role) -> step(Phase.OLD_ROLES, new AccessRequest.DeleteRole(role));
            case RoleGrant grant -> {
                boolean denies = !standby.roleRules(grant.role()).stream().allMatch(AccessRule::allow);
                var step = denies ? grantsOf(grant.user()) : step(Phase.FEWER_RIGHTS);
                step.changes().addFirst(new AccessRequest.RevokeRole(grant));
                yield step;
            }
            case AccessRule rule ->
                step(
                        rule.allow() ? Phase.FEWER_RIGHTS : Phase.MORE_RIGHTS,
                        new AccessRequest.AlterRules(List.of(rule), List.of()));
            case Quota quota -> step(Phase.QUOTAS, setting(quota, Map.of()));
            case CapacityQuota quota -> step(Phase.QUOTAS, setting(quota, Map.of()));
        };
    }

    /// The end of a password revokes the user's roles, which may still count for a token or a certificate.
    private Step passwordRemoval(UserCredentials user) {
        var step = step(
                Phase.OLD_PASSWORDS,
                ifUnchanged(user, user),
                new AccessRequest.AlterUser(
                        user.user(), AccessRequest.Expected.SOMETHING, Map.of(), Set.of(ScramMechanism.values())));
        standby.roles()
                .grantedTo(user.user())
                .forEach(role -> step.changes().add(new AccessRequest.GrantRole(new RoleGrant(role, user.user()))));
        return step;
    }

    /// Fails its step if somebody has just set another password in the standby.
    private static AccessRequest ifUnchanged(UserCredentials present, UserCredentials wanted) {
        return new AccessRequest.ChangeOwnPassword(
                wanted, present.credentials().values().iterator().next().storedKey());
    }

    private static AccessRequest setting(Quota quota, Map<QuotaKey, Double> limits) {
        return new AccessRequest.AlterQuota(quota.entity(), limits, Set.of(QuotaKey.values()));
    }

    private static AccessRequest setting(CapacityQuota quota, Map<CapacityKey, Long> limits) {
        return new AccessRequest.AlterCapacityQuota(
                quota.subject(), limits, Set.of(CapacityKey.values()), quota.owner());
    }

    private Step grantsOf(String user) {
        return grants.computeIfAbsent(user, _ -> step(Phase.GRANTS));
    }

    private Step step(Phase phase, AccessRequest... changes) {
        steps.add(new Step(phase, new ArrayList<>(List.of(changes)), new ArrayList<>(), new ArrayList<>()));
        return steps.getLast();
    }
}
