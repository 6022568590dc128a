package io.weirlog.metadata.access;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Authorizes operations as Kafka's ACLs do: access is denied unless a rule allows it, and a deny rule overrides all
/// allow rules. Rules for users, roles and everybody have equal weight, as do literal and prefix rules.
///
/// Rules are indexed, so a check scans only those that match the principal and the resource. Each role of the user
/// costs one more lookup.
public final class AccessDecisions {
    private final Map<String, RuleTable.PrincipalRules> ofUsers;
    private final Map<String, RuleTable.PrincipalRules> ofRoles;
    private final Roles roles;

    /// Created lazily. Racing threads compute equal lists.
    private volatile @Nullable List<String> deniedRoles;

    AccessDecisions(
            Map<String, RuleTable.PrincipalRules> ofUsers, Map<String, RuleTable.PrincipalRules> ofRoles, Roles roles) {
        this.ofUsers = new HashMap<>(ofUsers);
        this.ofRoles = new HashMap<>(ofRoles);
        this.roles = roles;
    }

    /// Returns the roles that a rule denies something, sorted.
    public List<String> deniedRoles() {
        var found = deniedRoles;
        if (found == null) {
            found = ofRoles.entrySet().stream()
                    .filter(role -> role.getValue().hasDenial())
                    .map(Map.Entry::getKey)
                    .sorted()
                    .toList();
            deniedRoles = found;
        }
        return found;
    }

    /// @param claimedRoles the roles that the login's token claims; unknown names have no effect
    /// @param host where the principal's connection comes from
    /// @param operation not [Operation#ALL]
    public AccessDecision check(
            String principal,
            Set<String> claimedRoles,
            InetAddress host,
            Operation operation,
            ResourceType type,
            String name) {
        var search = new Search(operation, host);
        visit(principal, claimedRoles, type, name, search);
        return search.decision();
    }

    /// Returns the authorization decision together with the rules that led to it.
    ///
    /// @param host the client's address; empty for an address that no rule names
    public AccessExplanation explain(
            String principal,
            Set<String> claimedRoles,
            Optional<InetAddress> host,
            Operation operation,
            ResourceType type,
            String name) {
        return explain(principal, claimedRoles, host, operation, ResourcePattern.literal(type, name), _ -> true);
    }

    /// As [#explain], for a resource that no wildcard and no prefix can open. All deny rules count.
    public AccessExplanation explainLiteral(
            String principal,
            Set<String> claimedRoles,
            Optional<InetAddress> host,
            Operation operation,
            ResourcePattern resource) {
        return explain(principal, claimedRoles, host, operation, resource, resource::equals);
    }

    private AccessExplanation explain(
            String principal,
            Set<String> claimedRoles,
            Optional<InetAddress> host,
            Operation operation,
            ResourcePattern resource,
            Predicate<ResourcePattern> mayAllow) {
        var concerned = new ArrayList<AccessRule>();
        visit(
                principal,
                new TreeSet<>(claimedRoles), // Sorted, so that the explanation always names the same rule.
                resource.type(),
                resource.name(),
                rules -> rules.stream()
                        .filter(rule -> rule.allow()
                                ? rule.operation().allows(operation) && mayAllow.test(rule.resource())
                                : rule.operation().denies(operation))
                        .forEach(concerned::add));
        var here = concerned.stream()
                .filter(rule ->
                        host.map(rule.host()::matches).orElse(rule.host().isAny()))
                .toList();
        var denials = here.stream().filter(rule -> !rule.allow()).toList();
        var allowance = here.stream().filter(AccessRule::allow).findFirst();
        var decision = denials.isEmpty() && allowance.isPresent()
                ? new AccessDecision.Allowed(allowance.get())
                : new AccessDecision.Denied(denials.stream().findFirst());
        var missing = new AccessRule(resource, principal, HostPattern.ANY, operation, true);
        concerned.removeAll(here);
        return new AccessExplanation(
                decision,
                denials,
                allowance.isPresent() ? Optional.empty() : Optional.of(missing),
                host.isPresent() ? List.of() : concerned);
    }

    private void visit(
            String principal,
            Set<String> claimedRoles,
            ResourceType type,
            String name,
            Consumer<List<AccessRule>> visitor) {
        visit(ofUsers.get(principal), type, name, visitor);
        if (!principal.equals(AccessRule.EVERYBODY)) {
            visit(ofUsers.get(AccessRule.EVERYBODY), type, name, visitor);
        }
        if (ofRoles.isEmpty()) {
            return;
        }
        var granted = roles.grantedTo(principal);
        for (var role : granted) {
            visit(ofRoles.get(role), type, name, visitor);
        }
        // A token may claim hundreds of groups of which few are roles here, so the loop takes the smaller set.
        for (var role : claimedRoles.size() <= ofRoles.size() ? claimedRoles : ofRoles.keySet()) {
            if (claimedRoles.contains(role) && !granted.contains(role)) {
                visit(ofRoles.get(role), type, name, visitor);
            }
        }
    }

    private static void visit(
            RuleTable.@Nullable PrincipalRules own,
            ResourceType type,
            String name,
            Consumer<List<AccessRule>> visitor) {
        if (own != null) {
            own.index().visit(type, name, visitor);
        }
    }

    /// Searches the rules of one resource for those that allow or deny the operation.
    private static final class Search implements Consumer<List<AccessRule>> {
        private final Operation operation;
        private final InetAddress host;
        private Optional<AccessRule> denial = Optional.empty();
        private Optional<AccessRule> allowance = Optional.empty();

        Search(Operation operation, InetAddress host) {
            this.operation = operation;
            this.host = host;
        }

        @Override
        public void accept(List<AccessRule> rules) {
            for (var rule : rules) {
                if (rule.allow()) {
                    if (allowance.isEmpty()
                            && rule.operation().allows(operation)
                            && rule.host().matches(host)) {
                        allowance = Optional.of(rule);
                    }
                } else if (denial.isEmpty()
                        && rule.operation().denies(operation)
                        && rule.host().matches(host)) {
                    denial = Optional.of(rule);
                }
            }
        }

        AccessDecision decision() {
            return denial.isEmpty() && allowance.isPresent()
                    ? new AccessDecision.Allowed(allowance.get())
                    : new AccessDecision.Denied(denial);
        }
    }
}
