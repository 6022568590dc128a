package io.weirlog.server.security;

import io.weirlog.metadata.access.Roles;
import io.weirlog.metadata.core.AccessChecks;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.AclRule;
import java.util.Optional;

/// Finds the rules that `AccessApi` refuses even in a lenient request, so that a caller can add the others at once.
public final class RuleChecks {
    private RuleChecks() {}

    /// Returns why the rule is invalid; empty if it is valid.
    public static Optional<String> problem(AclRule rule, Roles roles) {
        if (!rule.getRole().isEmpty() && !roles.exists(rule.getRole())) {
            return Optional.of(AccessChecks.unknownRole(rule.getRole()));
        }
        try {
            return AccessChecks.lenientProblem(AccessTranslation.rule(rule), FeatureRange.FLOOR);
        } catch (IllegalArgumentException e) {
            return Optional.of(ServerProblems.shortened(String.valueOf(e.getMessage())));
        }
    }
}
