package io.weirlog.metadata.inspect;

import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.CapacityQuota;
import io.weirlog.metadata.access.CapacitySubject;
import io.weirlog.metadata.access.Quota;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.UserCredentials;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Converts users, tokens, roles, rules and quotas to plain maps, lists, strings and numbers. It omits everything that
/// could be used to log in or to guess a password.
final class AccessTree {
    private AccessTree() {}

    static List<Map<String, Object>> users(AccessImage access) {
        return access.users().stream().map(AccessTree::user).toList();
    }

    private static Map<String, Object> user(UserCredentials user) {
        var tree = new LinkedHashMap<String, Object>();
        tree.put("name", user.user());
        tree.put(
                "mechanisms",
                user.credentials().keySet().stream().map(AccessTree::word).toList());
        return tree;
    }

    static List<Map<String, Object>> tokens(AccessImage access) {
        return access.tokens().stream().map(AccessTree::token).toList();
    }

    private static Map<String, Object> token(AccessToken token) {
        var tree = new LinkedHashMap<String, Object>();
        tree.put("id", token.id());
        tree.put("user", token.user());
        tree.put("expires_at", token.expiresAt().toString());
        tree.put("description", token.description());
        if (token.selfIssued()) {
            tree.put("self_issued", true);
        }
        return tree;
    }

    static List<Map<String, Object>> roles(AccessImage access) {
        return access.roles().names().stream().map(role -> role(access, role)).toList();
    }

    private static Map<String, Object> role(AccessImage access, String role) {
        var tree = new LinkedHashMap<String, Object>();
        tree.put("name", role);
        tree.put("users", List.copyOf(access.roles().users(role)));
        return tree;
    }

    static List<Map<String, Object>> rules(AccessImage access) {
        return access.rules().map(AccessTree::rule).toList();
    }

    private static Map<String, Object> rule(AccessRule rule) {
        var tree = new LinkedHashMap<String, Object>();
        tree.put(rule.isForRole() ? "role" : "principal", rule.principal());
        tree.put("allow", rule.allow());
        tree.put("operation", word(rule.operation()));
        tree.put("resource_type", word(rule.resource().type()));
        tree.put("resource", rule.resource().name());
        tree.put("prefix", rule.resource().prefix());
        tree.put("host", rule.host().toString());
        return tree;
    }

    static List<Map<String, Object>> quotas(AccessImage access) {
        return Stream.concat(
                        access.quotas().stream().map(AccessTree::quota),
                        access.capacity().all().stream().map(AccessTree::quota))
                .toList();
    }

    private static Map<String, Object> quota(CapacityQuota quota) {
        var tree = new LinkedHashMap<String, Object>();
        switch (quota.subject()) {
            case CapacitySubject.DefaultUser() -> tree.put("default_user", true);
            case CapacitySubject.User(var name) -> tree.put("user", name);
            case CapacitySubject.Topics(var prefix) -> tree.put("topic_prefix", prefix);
        }
        quota.owner().ifPresent(owner -> tree.put("owner", owner));
        quota.limits().forEach((key, limit) -> tree.put(key.text(), limit));
        return tree;
    }

    private static Map<String, Object> quota(Quota quota) {
        var tree = new LinkedHashMap<String, Object>();
        put(tree, "user", quota.entity().user());
        put(tree, "client_id", quota.entity().clientId());
        quota.limits().forEach((key, limit) -> tree.put(word(key), limit));
        return tree;
    }

    private static void put(Map<String, Object> tree, String key, Optional<QuotaEntity.Name> name) {
        name.ifPresent(known -> {
            switch (known) {
                case QuotaEntity.Name.Named(var text) -> tree.put(key, text);
                case QuotaEntity.Name.Default() -> tree.put("default_" + key, true);
            }
        });
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
