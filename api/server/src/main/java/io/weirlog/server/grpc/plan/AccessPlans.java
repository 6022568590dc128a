package io.weirlog.server.grpc.plan;

import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.RoleGrant;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.AccessTranslation;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.AlterRulesResponse;
import io.weirlog.v1.CreateRoleRequest;
import io.weirlog.v1.CreateRoleResponse;
import io.weirlog.v1.DeleteRoleRequest;
import io.weirlog.v1.DeleteRoleResponse;
import io.weirlog.v1.GrantRoleRequest;
import io.weirlog.v1.GrantRoleResponse;
import io.weirlog.v1.RevokeRoleRequest;
import io.weirlog.v1.RevokeRoleResponse;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Plans the changes of roles and rules. [LoginPlans] and [QuotaPlans] have the rest of `AccessService`.
final class AccessPlans {
    static final List<Planner<?, ?>> ALL = List.of(
            new Planner<>(AccessServiceGrpc.getCreateUserMethod(), LoginPlans::createUser),
            new Planner<>(AccessServiceGrpc.getAlterUserMethod(), LoginPlans::alterUser),
            new Planner<>(AccessServiceGrpc.getChangeOwnPasswordMethod(), LoginPlans::changeOwnPassword),
            new Planner<>(AccessServiceGrpc.getDeleteUserMethod(), LoginPlans::deleteUser),
            new Planner<>(AccessServiceGrpc.getCreateTokenMethod(), LoginPlans::createToken),
            new Planner<>(AccessServiceGrpc.getCreateOwnTokenMethod(), LoginPlans::createOwnToken),
            new Planner<>(
                    AccessServiceGrpc.getRevokeTokenMethod(),
                    (asked, draft) -> LoginPlans.revoke(asked.getId(), draft)),
            new Planner<>(
                    AccessServiceGrpc.getRevokeOwnTokenMethod(),
                    (asked, draft) -> LoginPlans.revoke(asked.getId(), draft)),
            new Planner<>(AccessServiceGrpc.getAlterRulesMethod(), AccessPlans::alterRules),
            new Planner<>(AccessServiceGrpc.getCreateRoleMethod(), AccessPlans::createRole),
            new Planner<>(AccessServiceGrpc.getDeleteRoleMethod(), AccessPlans::deleteRole),
            new Planner<>(AccessServiceGrpc.getGrantRoleMethod(), AccessPlans::grantRole),
            new Planner<>(AccessServiceGrpc.getRevokeRoleMethod(), AccessPlans::revokeRole),
            new Planner<>(AccessServiceGrpc.getAlterQuotaMethod(), QuotaPlans::alterRates),
            new Planner<>(AccessServiceGrpc.getAlterCapacityQuotaMethod(), QuotaPlans::alterCapacity));

    private static final String STOPS = "Writers and readers that need the role stop within seconds.";

    private AccessPlans() {}

    private static void alterRules(AlterRulesRequest request, Draft<AlterRulesResponse> draft) {
        draft.check();
        var access = draft.image().access();
        var change = new AccessRequest.AlterRules(
                AccessTranslation.rules(request.getRemoveList()), AccessTranslation.rules(request.getAddList()));
        var added = new TreeSet<>(change.add());
        var removed = new TreeSet<>(change.remove());
        removed.removeIf(rule -> added.contains(rule) || !access.has(rule));
        added.removeIf(access::has);
        if (added.isEmpty() && removed.isEmpty()) {
            draft.nothingToDo(change.add().isEmpty() ? "There is no such rule." : "The rules say that already.");
            return;
        }
        list("Rules that are added", added, draft);
        list("Rules that end", removed, draft);
        draft.say("The change applies to connected clients too.");
        Stream.concat(added.stream(), removed.stream())
                .filter(AccessRule::isForRole)
                .map(AccessRule::principal)
                .distinct()
                .forEach(role -> draft.say("Role " + role + " is granted to "
                        + Words.count(access.roles().users(role).size(), "user") + "."));
        warnOfLockout(change, draft);
        draft.reports(_ -> Stream.of(changed(added, "added."), changed(removed, "removed."))
                .flatMap(Optional::stream)
                .collect(Collectors.joining(" ")));
    }

    private static Optional<String> changed(Set<AccessRule> rules, String how) {
        return rules.isEmpty()
                ? Optional.empty()
                : Optional.of(Words.count(rules.size(), "rule is ", "rules are ") + how);
    }

    private static void createRole(CreateRoleRequest request, Draft<CreateRoleResponse> draft) {
        draft.check();
        draft.say("Role " + request.getName() + " allows nothing until rules name it.");
        draft.reports(_ -> "Role " + request.getName() + " was created.");
    }

    private static void deleteRole(DeleteRoleRequest request, Draft<DeleteRoleResponse> draft) {
        draft.check();
        var role = request.getName();
        var rules = draft.image().access().roleRules(role);
        var users = draft.image().access().roles().users(role);
        draft.loses("The role goes with its %s and %s. %s"
                .formatted(Words.count(rules.size(), "rule"), Words.count(users.size(), "grant"), STOPS));
        list("Rules that end", rules, draft);
        list("Users who lose the role", users, draft);
        warnOfLockout(new AccessRequest.DeleteRole(role), draft);
        draft.reports(_ -> "Role " + role + " is deleted.");
    }

    private static void grantRole(GrantRoleRequest request, Draft<GrantRoleResponse> draft) {
        draft.check();
        var grant = new RoleGrant(request.getRole(), request.getUser());
        var has = "User " + grant.user() + " has role " + grant.role();
        if (draft.image().access().roles().has(grant)) {
            draft.nothingToDo(has + " already.");
            return;
        }
        rulesOf(grant, "will apply", draft);
        if (!draft.broker().access().fixed().hasLogin(grant.user())) {
            draft.aside("No password or token has that name. A certificate or an identity provider may give it.");
        }
        warnOfLockout(new AccessRequest.GrantRole(grant), draft);
        draft.reports(_ -> has + ".");
    }

    private static void revokeRole(RevokeRoleRequest request, Draft<RevokeRoleResponse> draft) {
        draft.check();
        var grant = new RoleGrant(request.getRole(), request.getUser());
        if (!draft.image().access().roles().has(grant)) {
            draft.nothingToDo("Role " + grant.role() + " is not granted to " + grant.user() + ".");
            return;
        }
        rulesOf(grant, "will no longer apply", draft);
        draft.warn(STOPS);
        warnOfLockout(new AccessRequest.RevokeRole(grant), draft);
        draft.reports(_ -> "Role " + grant.role() + " is revoked.");
    }

    private static void rulesOf(RoleGrant grant, String effect, Draft<?> draft) {
        var rules = draft.image().access().roleRules(grant.role());
        warnIfOwn(grant.user(), draft);
        draft.say("Role %s has %s. It %s to %s."
                .formatted(grant.role(), Words.count(rules.size(), "rule"), effect, grant.user()));
        list("Rules of the role", rules, draft);
    }

    static void list(String heading, Collection<?> items, Draft<?> draft) {
        draft.table(
                heading,
                List.of(heading),
                items.stream().map(item -> List.of(item.toString())).toList());
    }

    /// The admin token only shares its name with a stored user.
    static void warnIfOwn(String user, Draft<?> draft) {
        var client = RequestOrigin.current().client();
        if (client.principalName().equals(user)
                && !client.hasAdminToken()
                && !(client.principal() instanceof ClientIdentity.Principal.Anonymous)) {
            draft.warn("User " + user + " is your own account.");
        }
    }

    /// Without `force`, the check has refused such a change already.
    static void warnOfLockout(AccessRequest change, Draft<?> draft) {
        if (draft.broker().access().locksCallerOut(draft.image(), change)) {
            draft.loses("You lose the right to change users and rules, so you cannot undo this.");
        }
    }
}
