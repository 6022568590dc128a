package io.weirlog.server.explain.finding;

import io.weirlog.metadata.access.AccessRule;
import java.util.List;
import java.util.Optional;

/// A reason why a user cannot log in or perform an operation.
public sealed interface AccessFinding extends Finding {
    String principal();

    @Override
    default Optional<Since> since() {
        return Optional.empty();
    }

    /// @param rule the rule that denies the operation
    public record Denied(String principal, AccessRule rule) implements AccessFinding {}

    /// No rule allows the operation.
    ///
    /// @param missing a rule that would allow it
    /// @param elsewhere rules that decide it for some addresses only
    public record RuleMissing(String principal, AccessRule missing, List<AccessRule> elsewhere)
            implements AccessFinding {}

    /// The user has neither a password nor a token, so only a certificate or an external provider can authenticate it.
    public record NoCredentials(String principal) implements AccessFinding {}

    public record TokenExpired(String principal, String id, Optional<Since> since) implements AccessFinding {}
}
