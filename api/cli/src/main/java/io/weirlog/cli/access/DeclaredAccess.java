package io.weirlog.cli.access;

import io.weirlog.cli.access.AccessState.Holder;
import io.weirlog.cli.declare.Change.Step;
import io.weirlog.cli.declare.Comparison;
import io.weirlog.cli.declare.Entry;
import io.weirlog.cli.declare.Section;
import io.weirlog.cli.support.BootstrapOption;
import io.weirlog.client.AccessRule;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.config.OfflineChecks;
import io.weirlog.v1.CreateRoleRequest;
import io.weirlog.v1.GrantRoleRequest;
import io.weirlog.v1.RevokeRoleRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The roles and users of a file. What a listed one may do becomes exactly what the file says.
public final class DeclaredAccess {
    private static final String ROLES = "roles";
    private static final String QUOTA = "quota";

    private final DeclaredLogins logins;
    private final DeclaredQuotas quotas;
    private @Nullable AccessState state;

    public DeclaredAccess(BootstrapOption bootstrap, boolean skipsSecrets, DeclaredQuotas quotas) {
        this.logins = new DeclaredLogins(bootstrap, skipsSecrets);
        this.quotas = quotas;
    }

    /// Fetches it only when needed, because a file with only topics needs no right to read it.
    private synchronized AccessState state(WeirlogClient client) {
        if (state == null) {
            state = AccessState.of(client.admin().access());
        }
        return state;
    }

    public final class Roles implements Section {
        @Override
        public Declared read(Entry entry) {
            var name = entry.name();
            OfflineChecks.role(name).ifPresent(entry::fault);
            var rules = DeclaredRules.read(entry, new Holder("", name));
            return comparison -> {
                var client = comparison.client();
                if (!state(client).roles().contains(name)) {
                    comparison.plan(CreateRoleRequest.newBuilder().setName(name).build());
                    comparison.add(
                            Step.ROLES,
                            List.of("create"),
                            () -> client.admin().access().roles().create(name));
                }
                rules.compare(state(client), comparison);
            };
        }

        @Override
        public Map<String, Map<String, Object>> export(WeirlogClient client, Consumer<String> omitted) {
            var roles = new TreeMap<String, Map<String, Object>>();
            for (var role : state(client).roles()) {
                var rules = state(client).rules().getOrDefault(new Holder("", role), List.of());
                DeclaredRules.export(rules, roles.computeIfAbsent(role, _ -> new LinkedHashMap<>()), omitted);
            }
            return roles;
        }
    }

    public final class Users implements Section {
        @Override
        public Declared read(Entry entry) {
            var name = entry.name();
            if (name.equals(AccessRule.ANY)) {
                List.of(ROLES, "token-files", "password-file")
                        .forEach(key -> entry.take(key)
                                .ifPresent(given ->
                                        given.fault("* stands for everybody, and has only rules and a quota")));
            } else {
                OfflineChecks.user(name).ifPresent(entry::fault);
            }
            var roles = new LinkedHashMap<String, Entry>();
            for (var role : entry.take(ROLES).map(Entry::items).orElse(List.of())) {
                role.attempt(Entry::text).ifPresent(text -> roles.put(text, role));
            }
            var quota = entry.take(QUOTA)
                    .flatMap(given ->
                            given.options(QuotaFlags::new, flags -> DeclaredQuotas.positive(flags.ofClients())));
            var own = logins.read(entry);
            var rules = DeclaredRules.read(entry, new Holder(name, ""));
            return comparison -> {
                var present = state(comparison.client());
                grant(name, roles, present, comparison);
                rules.compare(present, comparison);
                revoke(name, roles.keySet(), present, comparison);
                quotas.compareUser(name, quota.orElse(QuotaLimits.NONE), comparison);
                logins.compare(own, present, comparison);
            };
        }

        private static void grant(String user, Map<String, Entry> wanted, AccessState state, Comparison comparison) {
            var roles = comparison.client().admin().access().roles();
            var present = state.grants().getOrDefault(user, List.of());
            wanted.forEach((role, entry) -> {
                // A standby's mirror brings the declared roles, but perhaps not yet.
                if (!state.roles().contains(role)
                        && (comparison.target().isStandby()
                                || !comparison.declaration().names(ROLES).contains(role))) {
                    entry.fault("the cluster has no role " + role + ": declare it under roles");
                } else if (!present.contains(role)) {
                    var request = GrantRoleRequest.newBuilder().setRole(role).setUser(user);
                    if (state.roles().contains(role)) {
                        comparison.plan(request.build());
                    }
                    comparison.add(
                            Step.GRANT_ROLES, List.of("grant the role " + role), () -> roles.grant(role, user, false));
                }
            });
        }

        private static void revoke(String user, Set<String> wanted, AccessState state, Comparison comparison) {
            var roles = comparison.client().admin().access().roles();
            boolean gains = comparison.has(Step.GRANT_ROLES) || comparison.has(Step.ADD_RULES);
            for (var role : state.grants().getOrDefault(user, List.of())) {
                if (!wanted.contains(role)) {
                    var request = RevokeRoleRequest.newBuilder().setRole(role).setUser(user);
                    if (!gains) {
                        comparison.plan(request.build());
                    }
                    comparison.add(
                            Step.REVOKE_ROLES,
                            List.of("revoke the role " + role),
                            () -> roles.revoke(role, user, false));
                }
            }
        }

        @Override
        public Map<String, Map<String, Object>> export(WeirlogClient client, Consumer<String> omitted) {
            var users = new TreeMap<String, Map<String, Object>>();
            Function<String, Map<String, Object>> values =
                    name -> users.computeIfAbsent(name, _ -> new LinkedHashMap<>());
            state(client).grants().forEach((user, roles) -> values.apply(user).put(ROLES, roles));
            state(client).rules().forEach((holder, rules) -> {
                if (holder.role().isEmpty()) {
                    DeclaredRules.export(rules, values.apply(holder.user()), omitted);
                }
            });
            quotas.exportUsers(client, omitted)
                    .forEach((user, quota) -> values.apply(user).put(QUOTA, quota));
            return users;
        }
    }
}
