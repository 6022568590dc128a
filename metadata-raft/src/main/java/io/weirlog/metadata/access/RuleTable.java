package io.weirlog.metadata.access;

import io.weirlog.common.Invariant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The inputs of authorization: the rules by principal, and the roles. Changing one principal's rules keeps the other
/// principals' rules and cached indexes.
final class RuleTable {
    static final RuleTable EMPTY = new RuleTable(TreePMap.empty(), TreePMap.empty(), Roles.EMPTY, 0);

    private static final TreePSet<AccessRule> NO_RULES = TreePSet.empty(Comparator.naturalOrder());

    private final TreePMap<String, PrincipalRules> ofUsers;
    /// The rules by role. Only existing roles have an entry.
    private final TreePMap<String, PrincipalRules> ofRoles;
    private final Roles roles;
    private final int count;

    /// Created lazily. Racing threads may each create one, which is harmless because they are equivalent.
    private volatile @Nullable AccessDecisions decisions;

    /// The rules of one principal; never empty.
    static final class PrincipalRules {
        private final TreePSet<AccessRule> rules;
        private volatile @Nullable RuleIndex index;

        private PrincipalRules(TreePSet<AccessRule> rules) {
            this.rules = rules;
        }

        boolean hasDenial() {
            return !rules.stream().allMatch(AccessRule::allow);
        }

        RuleIndex index() {
            var made = index;
            if (made == null) {
                made = new RuleIndex(rules);
                index = made;
            }
            return made;
        }
    }

    private RuleTable(
            TreePMap<String, PrincipalRules> ofUsers,
            TreePMap<String, PrincipalRules> ofRoles,
            Roles roles,
            int count) {
        this.ofUsers = ofUsers;
        this.ofRoles = ofRoles;
        this.roles = roles;
        this.count = count;
    }

    Stream<AccessRule> all() {
        return Stream.concat(ofUsers.values().stream(), ofRoles.values().stream())
                .flatMap(own -> own.rules.stream());
    }

    TreePSet<AccessRule> of(PrincipalType type, String principal) {
        var own = principals(type).get(principal);
        return own == null ? NO_RULES : own.rules;
    }

    private TreePMap<String, PrincipalRules> principals(PrincipalType type) {
        return switch (type) {
            case USER -> ofUsers;
            case ROLE -> ofRoles;
        };
    }

    int count() {
        return count;
    }

    Roles roles() {
        return roles;
    }

    AccessDecisions decisions() {
        var made = decisions;
        if (made == null) {
            made = new AccessDecisions(ofUsers, ofRoles, roles);
            decisions = made;
        }
        return made;
    }

    RuleTable with(Roles changed) {
        return changed.equals(roles) ? this : new RuleTable(ofUsers, ofRoles, changed, count);
    }

    /// Removes a role with its rules and grants, so that a later role of that name starts without any.
    RuleTable withoutRole(String role) {
        return new RuleTable(
                ofUsers,
                ofRoles.minus(role),
                roles.deleted(role),
                count - of(PrincipalType.ROLE, role).size());
    }

    RuleTable plus(List<AccessRule> added) {
        var table = this;
        for (var rule : added) {
            var own = table.of(rule.principalType(), rule.principal());
            Invariant.check(!own.contains(rule), "a rule that is there already: %s", rule);
            Invariant.check(!rule.isForRole() || roles.exists(rule.principal()), "a rule for no role: %s", rule);
            table = table.with(rule, own.plus(rule), 1);
        }
        return table;
    }

    RuleTable minus(List<AccessRule> removed) {
        var table = this;
        for (var rule : removed) {
            var own = table.of(rule.principalType(), rule.principal());
            Invariant.check(own.contains(rule), "a rule that is not there: %s", rule);
            table = table.with(rule, own.minus(rule), -1);
        }
        return table;
    }

    /// @param own the new rules of the principal of `changed`
    private RuleTable with(AccessRule changed, TreePSet<AccessRule> own, int more) {
        var before = principals(changed.principalType());
        var after = own.isEmpty()
                ? before.minus(changed.principal())
                : before.plus(changed.principal(), new PrincipalRules(own));
        return changed.isForRole()
                ? new RuleTable(ofUsers, after, roles, count + more)
                : new RuleTable(after, ofRoles, roles, count + more);
    }
}
