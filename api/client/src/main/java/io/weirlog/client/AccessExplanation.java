package io.weirlog.client;

import java.util.List;
import java.util.Optional;

/// Explains why an operation is allowed or denied.
///
/// @param decidedBy the deciding rule; empty if no rule matches or the user is a super user
/// @param denials all rules that deny the operation; each must be removed to allow it
/// @param missing the rule that would have to be added; empty if one allows it
/// @param elsewhere the rules that apply only to certain addresses, if the request named no address
public record AccessExplanation(
        boolean allowed,
        Optional<AccessRule> decidedBy,
        List<AccessRule> denials,
        Optional<AccessRule> missing,
        List<AccessRule> elsewhere) {
    public AccessExplanation {
        denials = List.copyOf(denials);
        elsewhere = List.copyOf(elsewhere);
    }
}
