package io.weirlog.server.explain;

import io.weirlog.metadata.access.AccessDecision;
import io.weirlog.metadata.access.AccessExplanation;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.server.explain.finding.AccessFinding;
import io.weirlog.server.explain.finding.Since;
import io.weirlog.server.explain.text.AccessTexts;
import io.weirlog.server.security.FixedRights;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Finds the reasons why an operation is denied to a user.
public final class AccessCauses {
    private AccessCauses() {}

    /// Returns the reasons why the user may be unable to log in.
    public static List<AccessFinding> ofUser(AccessImage access, String principal, Instant now) {
        var findings = expiredTokens(access, principal, now);
        if (access.user(principal).isEmpty()
                && access.tokens().stream().noneMatch(token -> token.user().equals(principal))) {
            findings.add(new AccessFinding.NoCredentials(principal));
        }
        return findings;
    }

    /// Returns the denying or missing rules, followed by the user's login problems.
    public static List<AccessFinding> ofAccess(
            AccessImage access, String principal, AccessExplanation explained, Instant now) {
        var findings = new ArrayList<AccessFinding>();
        explained.denials().forEach(rule -> findings.add(new AccessFinding.Denied(principal, rule)));
        explained
                .missing()
                .ifPresent(rule -> findings.add(new AccessFinding.RuleMissing(principal, rule, explained.elsewhere())));
        if (principal.isEmpty()) {
            return findings; // The request names only roles, so there is no login to check.
        }
        // If access is allowed, assume that a user without credentials logs in with a certificate.
        findings.addAll(
                explained.decision() instanceof AccessDecision.Allowed
                        ? expiredTokens(access, principal, now)
                        : ofUser(access, principal, now));
        return findings;
    }

    static List<AccessFinding> expiredTokens(AccessImage access, String principal, Instant now) {
        return access.tokens().stream()
                .filter(token ->
                        token.user().equals(principal) && !token.expiresAt().isAfter(now))
                .<AccessFinding>map(token -> new AccessFinding.TokenExpired(
                        principal, token.id(), Optional.of(Since.exactly(token.expiresAt()))))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /// Explains a user's credentials and roles.
    public static Explanation explainUser(AccessImage access, String principal, boolean isSuper, Instant now) {
        return Explanation.of(
                AccessTexts.summary(access, principal, isSuper),
                // A super user may exist only in the configuration, so missing credentials are no problem.
                isSuper ? expiredTokens(access, principal, now) : ofUser(access, principal, now),
                0);
    }

    /// Explains whether a user may perform an operation.
    ///
    /// @param explained the decision of the access rules, which applies only if `verdict` is `OPEN`
    public static Explanation explainAccess(
            AccessImage access,
            String principal,
            AccessExplanation explained,
            FixedRights.Result verdict,
            Instant now) {
        return Explanation.of(
                AccessTexts.summary(principal, explained, verdict),
                verdict == FixedRights.Result.OPEN
                        ? ofAccess(access, principal, explained, now)
                        : expiredTokens(access, principal, now),
                0);
    }
}
