package io.weirlog.server.explain;

import io.weirlog.metadata.access.AccessDecision;
import io.weirlog.metadata.access.AccessExplanation;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.server.security.FixedRights;
import io.weirlog.v1.FindingKind;
import java.util.List;
import java.util.Map;

/// What keeps users from doing something, in words.
final class AccessWords {
    private AccessWords() {}

    static FindingText of(AccessFinding finding) {
        var about = Map.of("principal", finding.principal());
        return switch (finding) {
            case AccessFinding.Denied(var _, var rule) ->
                new FindingText(
                        FindingKind.FINDING_KIND_ACCESS_DENIED,
                        "a rule denies it: " + rule,
                        "a rule that denies wins over all that allow",
                        "Remove the rule if it is not meant.",
                        Commands.acl("remove", rule),
                        about);
            case AccessFinding.RuleMissing(var _, var missing, var elsewhere) ->
                new FindingText(
                        FindingKind.FINDING_KIND_ACCESS_RULE_MISSING,
                        "no rule allows it",
                        elsewhere.isEmpty()
                                ? "what no rule allows is denied"
                                : "these rules are for some addresses only: " + Words.names(elsewhere),
                        "Add a rule: " + missing + ".",
                        Commands.acl("add", missing),
                        about);
            case AccessFinding.NoCredentials(var principal) ->
                new FindingText(
                        FindingKind.FINDING_KIND_NO_CREDENTIALS,
                        principal + " has neither a password nor a token",
                        "nobody has given it any, or its name is another: a certificate's is its whole subject",
                        "Check the name, or add the user.",
                        List.of(Commands.weirlog("user list"), Commands.weirlog("user add", principal)),
                        about);
            case AccessFinding.TokenExpired(var principal, var id, var _) ->
                new FindingText(
                        FindingKind.FINDING_KIND_TOKEN_EXPIRED,
                        "token " + id + " of " + principal + " has expired",
                        "",
                        "Give the program that uses it a new one.",
                        List.of(Commands.weirlog("token create", principal)),
                        about);
        };
    }

    static String summary(AccessImage access, String principal, boolean isSuper) {
        return principal + " has " + (access.user(principal).isEmpty() ? "no" : "a") + " password and "
                + Words.count(access.rules(principal).size(), "rule") + " of its own"
                + (isSuper ? ", and may do everything (auth.super.users)" : "");
    }

    static String summary(String principal, AccessExplanation explained, FixedRights.Result verdict) {
        return switch (verdict) {
            case ALLOWED -> "it is allowed: " + principal + " may do everything (auth.super.users)";
            case DENIED -> "it is denied: only super users read the cluster's own topics (auth.super.users)";
            case OPEN ->
                switch (explained.decision()) {
                    case AccessDecision.Allowed(var by) -> "it is allowed: " + by;
                    case AccessDecision.Denied _ -> "it is denied";
                };
        };
    }
}
