package io.weirlog.metadata.access;

import java.util.Optional;

/// The result of an authorization check.
public sealed interface AccessDecision {
    /// @param by a rule that allows the operation
    record Allowed(AccessRule by) implements AccessDecision {}

    /// @param by the matching deny rule, or empty if no rule allows the operation
    record Denied(Optional<AccessRule> by) implements AccessDecision {}
}
