package io.weirlog.kafka.migrate;

import io.weirlog.kafka.admin.AclMapping;
import io.weirlog.kafka.migrate.SourceAccess.Entry;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.core.AccessChecks;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.security.AccessTranslation;
import io.weirlog.v1.AclRule;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// Decides which of Kafka's ACLs become rules. Nobody may gain a right by the move, so an ACL that allows something
/// stays behind if it would allow more here, or if a denial that limits it cannot be moved.
final class SourceAcls {
    private static final String USER = KafkaPrincipal.USER_TYPE + ":";
    private static final String ANY = "*";

    private SourceAcls() {}

    /// A denial that cannot be moved.
    ///
    /// @param reach a rule that covers everything that it may deny
    private record LostDenial(String text, AccessRule reach) {}

    /// @param anonymous whether the operator accepts rules that also serve clients without a login
    static List<Entry<AclRule>> of(Collection<AclBinding> bindings, boolean anonymous) {
        var sorted =
                bindings.stream().sorted(Comparator.comparing(SourceAcls::text)).toList();
        var lost = sorted.stream()
                .filter(binding -> binding.entry().permissionType() != AclPermissionType.ALLOW)
                .filter(binding -> attempt(binding).isEmpty())
                .flatMap(binding -> reach(binding).map(reach -> new LostDenial(text(binding), reach)).stream())
                .toList();
        return sorted.stream().map(binding -> entry(binding, lost, anonymous)).toList();
    }

    private static Entry<AclRule> entry(AclBinding binding, List<LostDenial> lost, boolean anonymous) {
        AccessRule rule;
        try {
            rule = rule(binding);
        } catch (ApiException | IllegalArgumentException e) {
            return Entry.impossible(text(binding), String.valueOf(e.getMessage()));
        }
        var problem = rule.allow() ? widening(binding, rule, lost, anonymous) : Optional.<String>empty();
        return new Entry<>(text(binding), Optional.of(AccessTranslation.rule(rule)), problem);
    }

    /// @throws ApiException or [IllegalArgumentException] if Weirlog can have no such rule
    private static AccessRule rule(AclBinding binding) {
        // A role here need not have the members that a group or a role has for Kafka's authorizer.
        if (!binding.entry().principal().startsWith(USER)) {
            throw new IllegalArgumentException("only principals of the type User are moved");
        }
        var rule = AccessTranslation.rule(AclMapping.rule(binding));
        AccessChecks.problem(rule).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
        return rule;
    }

    private static Optional<AccessRule> attempt(AclBinding binding) {
        try {
            return Optional.of(rule(binding));
        } catch (ApiException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Replaces each part that cannot be moved by its wildcard. Empty if the denial concerns nothing that Weirlog has,
    /// such as delegation tokens or a name that no topic can have.
    private static Optional<AccessRule> reach(AclBinding denial) {
        var entry = denial.entry();
        var pattern = denial.pattern();
        var principal = entry.principal().startsWith(USER)
                        && entry.principal().length() > USER.length()
                        && AccessChecks.principalProblem(entry.principal().substring(USER.length()))
                                .isEmpty()
                ? entry.principal()
                : USER + ANY;
        var anywhere = new AccessControlEntry(principal, ANY, entry.operation(), AclPermissionType.DENY);
        var reach = attempt(new AclBinding(pattern, anywhere));
        if (reach.isPresent() || (pattern.resourceType() == ResourceType.TOPIC && !pattern.isUnknown())) {
            return reach;
        }
        var name = pattern.resourceType() == ResourceType.CLUSTER ? ResourcePattern.CLUSTER_NAME : ANY;
        return attempt(new AclBinding(
                new org.apache.kafka.common.resource.ResourcePattern(pattern.resourceType(), name, PatternType.LITERAL),
                anywhere));
    }

    private static Optional<String> widening(
            AclBinding binding, AccessRule rule, List<LostDenial> lost, boolean anonymous) {
        // Kafka compares hosts as text, so a host with a non-canonical spelling has never matched a client there.
        if (!rule.host().toString().equals(binding.entry().host())
                || binding.entry().host().contains("/")) {
            return Optional.of("Kafka may match no address with this host, and Weirlog would: if you mean it, add the"
                    + " rule with 'weirlog acl add --host'");
        }
        var denial = lost.stream().filter(one -> overlap(one.reach(), rule)).findFirst();
        if (denial.isPresent()) {
            return Optional.of("it may be limited by a denial that cannot be moved: "
                    + denial.get().text());
        }
        // Kafka's listeners require a login regardless of ACLs. In Weirlog only the rules require one.
        if (!anonymous && (isEverybody(rule) || rule.principal().equals(ClientIdentity.ANONYMOUS))) {
            return Optional.of(
                    "it would serve gRPC and HTTP clients without a login: to accept that, give --anonymous");
        }
        return Optional.empty();
    }

    private static boolean isEverybody(AccessRule rule) {
        return rule.principal().equals(AccessRule.EVERYBODY);
    }

    private static boolean overlap(AccessRule denial, AccessRule rule) {
        var denied = denial.resource();
        var allowed = rule.resource();
        return denied.type() == allowed.type()
                && (isEverybody(denial)
                        || isEverybody(rule)
                        || denial.principal().equals(rule.principal()))
                && (denied.matches(allowed.name()) || allowed.matches(denied.name()))
                && denied.type().operations().stream()
                        .filter(asked -> asked != Operation.ALL)
                        .anyMatch(asked -> denial.operation().denies(asked)
                                && rule.operation().allows(asked));
    }

    /// "User:ann ALLOW READ topic prefix orders- from 10.0.0.1"
    private static String text(AclBinding binding) {
        var entry = binding.entry();
        var pattern = binding.pattern();
        return entry.principal() + " " + entry.permissionType() + " " + entry.operation() + " "
                + pattern.resourceType().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                + (pattern.patternType() == PatternType.PREFIXED ? " prefix " : " ") + pattern.name()
                + (entry.host().equals(ANY) ? "" : " from " + entry.host());
    }
}
