package io.weirlog.metadata.access;

import java.util.List;
import java.util.Optional;

/// Explains an authorization decision, and which rules would have to change to allow the operation.
///
/// @param denials all rules that deny the operation; each would have to be removed
/// @param missing the rule that would have to be added; empty if one allows it
/// @param elsewhere the matching rules that apply only to some addresses; empty if the query named an address
public record AccessExplanation(
        AccessDecision decision, List<AccessRule> denials, Optional<AccessRule> missing, List<AccessRule> elsewhere) {
    public AccessExplanation {
        denials = List.copyOf(denials);
        elsewhere = List.copyOf(elsewhere);
    }
}
