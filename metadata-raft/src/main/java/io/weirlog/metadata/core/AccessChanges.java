package io.weirlog.metadata.core;

import io.weirlog.common.Printable;
import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.Quota;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.SiteImage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Validates and applies changes of users, tokens, rules and quotas. The proposing broker authorizes them.
final class AccessChanges {
    private AccessChanges() {}

    static Decision alter(MetadataState state, AccessRequest request) {
        var problems = new CommandProblems();
        var changes = events(state, request, problems);
        // The end of a rehearsal could not tell these from the standby's own.
        if (state.site().role() == SiteImage.Role.REHEARSING
                && !(request instanceof AccessRequest.AddSessionKey)
                && !changes.stream().allMatch(AccessChanges::isRemoval)) {
            problems.add(
                    RejectReason.NOT_PRIMARY,
                    "a rehearsal adds no login, right or quota: end it first, with weirlog mirror demote");
        }
        // The new password would count as the standby's own, and outlive the user's deletion in the primary.
        if (request instanceof AccessRequest.ChangeOwnPassword && state.site().isClosed()) {
            problems.add(
                    RejectReason.NOT_PRIMARY,
                    "only an administrator can change a password here, because %s",
                    state.site().whyNotPrimary());
        }
        var events = changes.stream()
                .map(event -> storable(state, event))
                .<MetadataEvent>map(MetadataEvent.AccessChanged::new)
                .toList();
        return problems.rejection()
                .map(Decision::reject)
                .orElseGet(() -> new Decision(events, new MetadataReply.Done(state.index())));
    }

    private static boolean isRemoval(AccessEvent event) {
        return event instanceof AccessEvent.UserDeleted
                || event instanceof AccessEvent.TokenRevoked
                || event instanceof AccessEvent.RoleRevoked
                || event instanceof AccessEvent.RoleDeleted
                || (event instanceof AccessEvent.RulesChanged rules
                        && rules.added().isEmpty());
    }

    /// Drops the fields that older voters ignore, while the cluster may have such voters.
    private static AccessEvent storable(MetadataState state, AccessEvent event) {
        return event instanceof AccessEvent.UserChanged(var user) && !state.has(Feature.PASSWORD_DETAILS)
                ? new AccessEvent.UserChanged(user.verifiers())
                : event;
    }

    private static List<AccessEvent> events(MetadataState state, AccessRequest request, CommandProblems problems) {
        var access = state.access();
        return switch (request) {
            case AccessRequest.AlterUser alter -> alterUser(access, alter, problems);
            case AccessRequest.DeleteUser(var user) -> deleteUser(access, user, problems);
            case AccessRequest.CreateToken(var token) -> createToken(access, token, problems);
            case AccessRequest.RevokeToken(var id) -> revokeToken(access.token(id), id, problems);
            case AccessRequest.AlterRules alter -> alterRules(access, state.featureLevel(), alter, problems);
            case AccessRequest.CreateRole(var role) -> RoleChanges.create(access.roles(), role, problems);
            case AccessRequest.DeleteRole(var role) -> RoleChanges.delete(access.roles(), role, problems);
            case AccessRequest.GrantRole(var grant) -> RoleChanges.grant(access.roles(), grant, problems);
            case AccessRequest.RevokeRole(var grant) -> RoleChanges.revoke(access.roles(), grant, problems);
            case AccessRequest.ChangeOwnPassword change -> changeOwnPassword(access, change, problems);
            case AccessRequest.CreateOwnToken create -> createOwnToken(access, create, problems);
            case AccessRequest.AddSessionKey add -> addSessionKey(access, add, problems);
            case AccessRequest.RevokeOwnToken(var user, var id) ->
                revokeToken(access.token(id).filter(token -> token.user().equals(user)), id, problems);
            case AccessRequest.AlterQuota alter -> alterQuota(access, alter, problems);
            case AccessRequest.AlterCapacityQuota alter -> CapacityRules.alter(access.capacity(), alter, problems);
            case AccessRequest.Follow follow -> follow(state, follow, problems);
        };
    }

    private static List<AccessEvent> follow(
            MetadataState state, AccessRequest.Follow request, CommandProblems problems) {
        var sharing = state.access().sharing();
        var marks = new AccessEvent.SharingChanged(sharing.imports() + 1, request.unshared(), request.shared());
        if (state.site().role() != SiteImage.Role.STANDBY || request.imports() != sharing.imports()) {
            problems.add(RejectReason.MIRROR_MISMATCH, "this cluster is no standby, or has taken another import first");
        } else if (Stream.of(request.changes(), request.unshared(), request.shared())
                        .anyMatch(list -> list.size() > MetadataLimits.IMPORTED_CHANGES_MAX)
                || request.changes().stream().anyMatch(AccessRequest.Follow.class::isInstance)) {
            problems.add(
                    RejectReason.COMMAND_TOO_LARGE,
                    "an import has at most %s changes, and no other import",
                    MetadataLimits.IMPORTED_CHANGES_MAX);
        } else if (sharing.evolve(marks).marks().size() > MetadataLimits.SHARED_MARKS_MAX) {
            addLimit("shared entries", MetadataLimits.SHARED_MARKS_MAX, problems);
        }
        var events = new ArrayList<AccessEvent>();
        var current = state;
        for (var change : request.changes()) {
            var own = problems.isEmpty() ? events(current, change, problems) : List.<AccessEvent>of();
            if (problems.isEmpty()) {
                current = current.evolve(own.stream()
                        .<MetadataEvent>map(MetadataEvent.AccessChanged::new)
                        .toList());
                events.addAll(own);
            }
        }
        events.add(marks);
        return events;
    }

    private static List<AccessEvent> alterUser(
            AccessImage access, AccessRequest.AlterUser request, CommandProblems problems) {
        var known = access.user(request.user());
        AccessChecks.principalProblem(request.user())
                .ifPresent(problem -> problems.add(RejectReason.INVALID_PRINCIPAL, "%s", problem));
        request.set()
                .forEach((mechanism, credential) -> AccessChecks.problem(mechanism, credential)
                        .ifPresent(problem -> problems.add(RejectReason.INVALID_CREDENTIALS, "%s", problem)));
        if (known.isPresent() && request.expected() == AccessRequest.Expected.NOTHING) {
            problems.add(
                    RejectReason.USER_ALREADY_EXISTS, "there is a user %s already", Printable.text(request.user()));
        }
        if (known.isEmpty() && request.expected() == AccessRequest.Expected.SOMETHING) {
            addUnknownUser(request.user(), problems);
        }
        if (known.isEmpty() && !request.set().isEmpty() && access.users().size() >= MetadataLimits.USERS_MAX) {
            addLimit("users", MetadataLimits.USERS_MAX, problems);
        }
        var before = known.map(UserCredentials::credentials).orElse(Map.of());
        var after = new TreeMap<ScramMechanism, ScramCredential>(before);
        after.keySet().removeAll(request.delete());
        request.set().forEach((mechanism, given) -> {
            var stored = before.getOrDefault(mechanism, given);
            // An unchanged password keeps its time and its session key.
            after.put(mechanism, stored.verifier().equals(given.verifier()) ? stored : given);
        });
        if (after.equals(before)) {
            return List.of();
        }
        var events = new ArrayList<AccessEvent>();
        events.add(
                after.isEmpty()
                        ? new AccessEvent.UserDeleted(request.user())
                        : new AccessEvent.UserChanged(new UserCredentials(request.user(), after)));
        // Revoke the self-issued tokens, which could have been created with a stolen old password.
        access.tokens(request.user())
                .filter(AccessToken::selfIssued)
                .forEach(token -> events.add(new AccessEvent.TokenRevoked(token.id())));
        return events;
    }

    private static List<AccessEvent> changeOwnPassword(
            AccessImage access, AccessRequest.ChangeOwnPassword request, CommandProblems problems) {
        var user = request.user();
        requirePassword(access, user.user(), request.loginKey(), problems);
        if (user.credentials().isEmpty()) {
            problems.add(RejectReason.INVALID_CREDENTIALS, "users cannot delete their own password");
        }
        var replacement = new AccessRequest.AlterUser(
                user.user(), AccessRequest.Expected.ANYTHING, user.credentials(), Set.of(ScramMechanism.values()));
        return alterUser(access, replacement, problems);
    }

    private static List<AccessEvent> createOwnToken(
            AccessImage access, AccessRequest.CreateOwnToken request, CommandProblems problems) {
        var token = request.token();
        requirePassword(access, token.user(), request.loginKey(), problems);
        if (access.tokens(token.user()).filter(AccessToken::selfIssued).count()
                >= MetadataLimits.OWN_TOKENS_PER_USER_MAX) {
            problems.add(
                    RejectReason.ACCESS_LIMIT_REACHED,
                    "a user can create at most %s tokens: revoke one first",
                    MetadataLimits.OWN_TOKENS_PER_USER_MAX);
        }
        if (access.tokens().size() >= MetadataLimits.TOKENS_FOR_USERS_MAX) {
            problems.add(
                    RejectReason.ACCESS_LIMIT_REACHED,
                    "the cluster has %s tokens or more, so only administrators can create further ones",
                    MetadataLimits.TOKENS_FOR_USERS_MAX);
        }
        return createToken(access, token, problems);
    }

    private static List<AccessEvent> addSessionKey(
            AccessImage access, AccessRequest.AddSessionKey request, CommandProblems problems) {
        requirePassword(access, request.user(), request.loginKey(), problems);
        var before = access.user(request.user());
        var after = before.map(user -> user.map(one ->
                one.storedKey().equals(request.loginKey()) && one.sessionKey().isEmpty()
                        ? one.with(request.key())
                        : one));
        return after.equals(before) ? List.of() : List.of(new AccessEvent.UserChanged(after.orElseThrow()));
    }

    private static void requirePassword(
            AccessImage access, String user, SecretBytes loginKey, CommandProblems problems) {
        var isCurrent = access.user(user).stream()
                .flatMap(known -> known.credentials().values().stream())
                .anyMatch(credential -> credential.storedKey().equals(loginKey));
        if (!isCurrent) {
            problems.add(RejectReason.STALE_PASSWORD, "the password has changed since this login: log in again");
        }
    }

    private static List<AccessEvent> deleteUser(AccessImage access, String user, CommandProblems problems) {
        var events = new ArrayList<AccessEvent>();
        if (access.user(user).isPresent() || !access.roles().grantedTo(user).isEmpty()) {
            events.add(new AccessEvent.UserDeleted(user));
        }
        access.tokens(user)
                .map(token -> new AccessEvent.TokenRevoked(token.id()))
                .forEach(events::add);
        if (events.isEmpty()) {
            addUnknownUser(user, problems);
        }
        return events;
    }

    private static void addUnknownUser(String user, CommandProblems problems) {
        problems.add(RejectReason.USER_NOT_FOUND, "there is no user %s", Printable.text(user));
    }

    private static void addLimit(String what, int max, CommandProblems problems) {
        problems.add(RejectReason.LIMIT_EXCEEDED, "there can be %s %s, and no more", max, what);
    }

    private static List<AccessEvent> createToken(AccessImage access, AccessToken token, CommandProblems problems) {
        AccessChecks.problem(token).ifPresent(problem -> problems.add(RejectReason.INVALID_CREDENTIALS, "%s", problem));
        if (access.token(token.id()).isPresent()) {
            problems.add(RejectReason.INVALID_CREDENTIALS, "this token exists already: draw another one");
        }
        if (access.tokens().size() >= MetadataLimits.TOKENS_MAX) {
            addLimit("tokens, expired ones included", MetadataLimits.TOKENS_MAX, problems);
        }
        return List.of(new AccessEvent.TokenCreated(token));
    }

    private static List<AccessEvent> revokeToken(Optional<AccessToken> found, String id, CommandProblems problems) {
        if (found.isEmpty()) {
            problems.add(RejectReason.TOKEN_NOT_FOUND, "there is no token %s", Printable.text(id));
        }
        return List.of(new AccessEvent.TokenRevoked(id));
    }

    private static List<AccessEvent> alterRules(
            AccessImage access, int featureLevel, AccessRequest.AlterRules request, CommandProblems problems) {
        if (request.remove().size() + request.add().size() > MetadataLimits.RULES_PER_COMMAND_MAX) {
            problems.add(
                    RejectReason.COMMAND_TOO_LARGE,
                    "at most %s rules change at once",
                    MetadataLimits.RULES_PER_COMMAND_MAX);
            return List.of();
        }
        request.add()
                .forEach(rule -> AccessChecks.lenientProblem(rule, featureLevel)
                        .ifPresent(problem -> problems.add(RejectReason.INVALID_RULE, "%s", problem)));
        request.add().stream()
                .filter(AccessRule::isForRole)
                .map(AccessRule::principal)
                .distinct()
                .forEach(role -> RoleChanges.require(access.roles(), role, problems));
        var added = new LinkedHashSet<>(request.add());
        var removed = new LinkedHashSet<>(request.remove());
        removed.removeIf(rule -> added.contains(rule) || !access.has(rule));
        added.removeIf(access::has);
        if (!added.isEmpty() && access.ruleCount() - removed.size() + added.size() > MetadataLimits.RULES_MAX) {
            addLimit("rules", MetadataLimits.RULES_MAX, problems);
        }
        return removed.isEmpty() && added.isEmpty()
                ? List.of()
                : List.of(new AccessEvent.RulesChanged(List.copyOf(removed), List.copyOf(added)));
    }

    private static List<AccessEvent> alterQuota(
            AccessImage access, AccessRequest.AlterQuota request, CommandProblems problems) {
        AccessChecks.problem(request.entity())
                .ifPresent(problem -> problems.add(RejectReason.INVALID_QUOTA, "%s", problem));
        var before = access.quota(request.entity());
        var limits = new TreeMap<>(before.map(Quota::limits).orElse(Map.of()));
        limits.keySet().removeAll(request.delete());
        limits.putAll(request.set());
        var after = new Quota(request.entity(), limits);
        AccessChecks.problem(after).ifPresent(problem -> problems.add(RejectReason.INVALID_QUOTA, "%s", problem));
        if (before.isEmpty() && !limits.isEmpty() && access.quotas().size() >= MetadataLimits.QUOTAS_MAX) {
            addLimit("quotas", MetadataLimits.QUOTAS_MAX, problems);
        }
        if (limits.equals(before.map(Quota::limits).orElse(Map.of()))) {
            return List.of();
        }
        return List.of(
                limits.isEmpty()
                        ? new AccessEvent.QuotaDeleted(request.entity())
                        : new AccessEvent.QuotaChanged(after));
    }
}
