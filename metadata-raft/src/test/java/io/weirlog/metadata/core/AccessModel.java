package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.metadata.access.CapacityQuota;
import io.weirlog.metadata.access.CapacitySubject;
import io.weirlog.metadata.access.Quota;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.RoleGrant;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.metadata.command.AccessRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Who may do what after the changes that were accepted, in plain maps.
final class AccessModel {
    private final Map<String, Map<ScramMechanism, ScramCredential>> users = new TreeMap<>();
    private final Map<String, AccessToken> tokens = new TreeMap<>();
    private final TreeSet<AccessRule> rules = new TreeSet<>();
    private final TreeSet<String> roles = new TreeSet<>();
    private final TreeSet<RoleGrant> grants = new TreeSet<>();
    private final Map<QuotaEntity, Map<QuotaKey, Double>> quotas = new TreeMap<>();

    private final Map<CapacitySubject, Map<CapacityKey, Long>> capacity = new TreeMap<>();

    void accepted(AccessRequest request) {
        switch (request) {
            case AccessRequest.AlterUser alter -> alterUser(alter.user(), alter.set(), alter.delete());
            case AccessRequest.ChangeOwnPassword(var user, var _) ->
                alterUser(user.user(), user.credentials(), List.of(ScramMechanism.values()));
            case AccessRequest.CreateOwnToken(var token, var _) -> tokens.put(token.id(), token);
            case AccessRequest.AddSessionKey(var user, var loginKey, var key) ->
                Objects.requireNonNull(users.get(user))
                        .replaceAll((_, one) -> one.storedKey().equals(loginKey)
                                ? one.with(one.sessionKey().orElse(key))
                                : one);
            case AccessRequest.RevokeOwnToken(var user, var id) ->
                assertEquals(user, Objects.requireNonNull(tokens.remove(id)).user());
            case AccessRequest.Follow follow -> follow.changes().forEach(this::accepted);
            case AccessRequest.CreateRole(var role) -> roles.add(role);
            case AccessRequest.DeleteRole(var role) -> {
                roles.remove(role);
                grants.removeIf(grant -> grant.role().equals(role));
                rules.removeIf(rule -> rule.isForRole() && rule.principal().equals(role));
            }
            case AccessRequest.GrantRole(var grant) -> grants.add(grant);
            case AccessRequest.RevokeRole(var grant) -> grants.remove(grant);
            case AccessRequest.DeleteUser(var user) -> {
                users.remove(user);
                grants.removeIf(grant -> grant.user().equals(user));
                tokens.values().removeIf(token -> token.user().equals(user));
            }
            case AccessRequest.CreateToken(var token) -> tokens.put(token.id(), token);
            case AccessRequest.RevokeToken(var id) -> tokens.remove(id);
            case AccessRequest.AlterRules(var remove, var add) -> {
                remove.forEach(rules::remove);
                rules.addAll(add);
            }
            case AccessRequest.AlterQuota alter -> alter(quotas, alter.entity(), alter.set(), alter.delete());
            case AccessRequest.AlterCapacityQuota alter ->
                alter(capacity, alter.subject(), alter.set(), alter.delete());
        }
    }

    private void alterUser(String user, Map<ScramMechanism, ScramCredential> set, Iterable<ScramMechanism> delete) {
        var before = users.get(user);
        alter(users, user, set, delete);
        if (!Objects.equals(before, users.get(user))) {
            tokens.values().removeIf(token -> token.selfIssued() && token.user().equals(user));
            grants.removeIf(grant -> grant.user().equals(user) && !users.containsKey(user));
        }
    }

    private static <N, K, V> void alter(Map<N, Map<K, V>> all, N name, Map<K, V> set, Iterable<K> delete) {
        var own = new HashMap<>(all.getOrDefault(name, Map.of()));
        delete.forEach(own::remove);
        own.putAll(set);
        if (own.isEmpty()) {
            all.remove(name);
        } else {
            all.put(name, own);
        }
    }

    void check(AccessImage image) {
        assertEquals(
                users.entrySet().stream()
                        .map(user -> new UserCredentials(user.getKey(), user.getValue()))
                        .toList(),
                List.copyOf(image.users()));
        assertEquals(List.copyOf(tokens.values()), List.copyOf(image.tokens()));
        assertEquals(List.copyOf(rules), image.rules().toList());
        assertEquals(rules.size(), image.ruleCount());
        assertEquals(List.copyOf(roles), List.copyOf(image.roles().names()));
        assertEquals(List.copyOf(grants), image.roles().grants().toList());
        assertEquals(grants.size(), image.roles().grantCount());
        assertEquals(
                quotas.entrySet().stream()
                        .map(quota -> new Quota(quota.getKey(), quota.getValue()))
                        .toList(),
                List.copyOf(image.quotas()));
        assertEquals(
                capacity,
                image.capacity().all().stream()
                        .collect(Collectors.toMap(CapacityQuota::subject, CapacityQuota::limits)));
    }
}
