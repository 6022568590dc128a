package io.weirlog.client;

import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.ExplainAccessResponse;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.v1.SubjectQuota;
import io.weirlog.v1.TokenSummary;
import io.weirlog.v1.UserSummary;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Converts users, tokens, rules and quotas to and from their protobuf messages.
final class AccessProtos {
    private static final String OPERATION_PREFIX = "ACL_OPERATION_";
    private static final String RESOURCE_TYPE_PREFIX = "ACL_RESOURCE_TYPE_";

    private AccessProtos() {}

    static UserListing listing(UserSummary user) {
        return new UserListing(
                user.getName(),
                user.getMechanismsList().stream().map(AccessProtos::name).toList());
    }

    static Stream<PasswordListing> passwords(UserSummary user) {
        return user.getMechanismsList().stream()
                .map(mechanism -> new PasswordListing(
                        user.getName(),
                        name(mechanism),
                        user.getPasswordTimesList().stream()
                                .filter(time -> time.getMechanism() == mechanism)
                                .map(time -> FromProto.instant(time.getSetTime()))
                                .findFirst()));
    }

    private static String name(PasswordMechanism mechanism) {
        return mechanism.name().replace("PASSWORD_MECHANISM_", "").replace('_', '-');
    }

    static TokenListing listing(TokenSummary token) {
        return new TokenListing(
                token.getId(), token.getUser(), FromProto.instant(token.getExpireTime()), token.getDescription());
    }

    static AclRule rule(AccessRule rule) {
        return AclRule.newBuilder()
                .setResourceType(resourceType(rule.type()))
                .setResource(rule.resource())
                .setPrefix(rule.prefix())
                .setPrincipal(rule.principal())
                .setRole(rule.role())
                .setHost(rule.host())
                .setOperation(operation(rule.operation()))
                .setDeny(!rule.allow())
                .build();
    }

    static AccessRule rule(AclRule rule) {
        return new AccessRule(
                constant(ResourceType.values(), RESOURCE_TYPE_PREFIX, rule.getResourceType())
                        .orElse(ResourceType.UNKNOWN),
                rule.getResource(),
                rule.getPrefix(),
                rule.getPrincipal(),
                rule.getHost().isEmpty() ? AccessRule.ANY : rule.getHost(),
                constant(AccessOperation.values(), OPERATION_PREFIX, rule.getOperation())
                        .orElse(AccessOperation.UNKNOWN),
                !rule.getDeny(),
                rule.getRole());
    }

    /// @throws IllegalArgumentException if the operation is `UNKNOWN`
    static AclOperation operation(AccessOperation operation) {
        if (operation == AccessOperation.UNKNOWN) {
            throw new IllegalArgumentException("an operation that this client does not know");
        }
        return AclOperation.valueOf(OPERATION_PREFIX + operation.name());
    }

    /// @throws IllegalArgumentException if the type is `UNKNOWN`
    static AclResourceType resourceType(ResourceType type) {
        if (type == ResourceType.UNKNOWN) {
            throw new IllegalArgumentException("a type of resource that this client does not know");
        }
        return AclResourceType.valueOf(RESOURCE_TYPE_PREFIX + type.name());
    }

    private static <E extends Enum<E>> Optional<E> constant(E[] constants, String prefix, Enum<?> said) {
        return Arrays.stream(constants)
                .filter(constant -> said.name().equals(prefix + constant.name()))
                .findFirst();
    }

    static AccessExplanation explanation(ExplainAccessResponse answer) {
        return new AccessExplanation(
                answer.getAllowed(),
                answer.hasDecidedBy() ? Optional.of(rule(answer.getDecidedBy())) : Optional.empty(),
                rules(answer.getDenialsList()),
                answer.hasMissing() ? Optional.of(rule(answer.getMissing())) : Optional.empty(),
                rules(answer.getElsewhereList()));
    }

    private static List<AccessRule> rules(List<AclRule> rules) {
        return rules.stream().map(AccessProtos::rule).toList();
    }

    static io.weirlog.v1.QuotaSubject subject(QuotaSubject subject) {
        var proto = io.weirlog.v1.QuotaSubject.newBuilder();
        subject.user().ifPresent(part -> part.name().ifPresentOrElse(proto::setUser, () -> proto.setDefaultUser(true)));
        subject.clientId()
                .ifPresent(
                        part -> part.name().ifPresentOrElse(proto::setClientId, () -> proto.setDefaultClientId(true)));
        return proto.build();
    }

    static Quota quota(SubjectQuota quota) {
        var limits = new EnumMap<QuotaKey, Double>(QuotaKey.class);
        for (var key : QuotaKey.values()) {
            // Limits that this client does not know are skipped.
            if (quota.getLimitsMap().containsKey(text(key))) {
                limits.put(key, quota.getLimitsOrThrow(text(key)));
            }
        }
        var subject = quota.getSubject();
        return new Quota(
                new QuotaSubject(
                        part(subject.hasUser(), subject.getUser(), subject.getDefaultUser()),
                        part(subject.hasClientId(), subject.getClientId(), subject.getDefaultClientId())),
                limits);
    }

    private static Optional<QuotaSubject.Part> part(boolean named, String name, boolean byDefault) {
        if (named) {
            return Optional.of(QuotaSubject.Part.named(name));
        }
        return byDefault ? Optional.of(QuotaSubject.Part.DEFAULT) : Optional.empty();
    }

    static String text(QuotaKey key) {
        return key.name().toLowerCase(Locale.ROOT);
    }
}
