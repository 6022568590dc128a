package io.weirlog.server.security;

import com.google.protobuf.ByteString;
import io.weirlog.common.SafeText;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.PrincipalType;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.v1.PasswordVerifier;
import io.weirlog.v1.QuotaSubject;
import io.weirlog.v1.TokenSummary;
import io.weirlog.v1.UserSummary;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Converts users, tokens, rules and quotas to and from their API messages. Invalid input causes an
/// [IllegalArgumentException] with the reason.
public final class AccessTranslation {
    private static final String MECHANISM_PREFIX = "PASSWORD_MECHANISM_";
    private static final String OPERATION_PREFIX = "ACL_OPERATION_";
    private static final String RESOURCE_TYPE_PREFIX = "ACL_RESOURCE_TYPE_";

    private AccessTranslation() {}

    public static Map<ScramMechanism, ScramCredential> credentials(
            List<PasswordVerifier> verifiers, InstantSource clock) {
        var credentials = new EnumMap<ScramMechanism, ScramCredential>(ScramMechanism.class);
        var now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        for (var verifier : verifiers) {
            var mechanism = mechanism(verifier.getMechanism());
            var credential = new ScramCredential(
                    secret(verifier.getSalt()),
                    verifier.getIterations(),
                    secret(verifier.getStoredKey()),
                    secret(verifier.getServerKey()),
                    Optional.of(now),
                    Optional.empty());
            if (credentials.put(mechanism, credential) != null) {
                throw new IllegalArgumentException("there are two `verifiers` for one mechanism, " + mechanism);
            }
        }
        if (credentials.isEmpty()) {
            throw new IllegalArgumentException("a user needs `verifiers`: one for each mechanism");
        }
        return credentials;
    }

    public static ScramMechanism mechanism(PasswordMechanism mechanism) {
        return constant(ScramMechanism.class, MECHANISM_PREFIX, mechanism, "mechanism");
    }

    public static Duration lifetime(com.google.protobuf.Duration said, Duration max, String maxInWords) {
        if (said.getSeconds() < 0 || said.getSeconds() > max.toSeconds() || said.getNanos() < 0) {
            throw new IllegalArgumentException("a token's `lifetime` is positive, and at most " + maxInWords);
        }
        var lifetime = Duration.ofSeconds(said.getSeconds(), said.getNanos());
        if (lifetime.isZero()) {
            throw new IllegalArgumentException("a token needs a `lifetime`");
        }
        return lifetime;
    }

    public static SecretBytes secret(ByteString bytes) {
        return SecretBytes.of(bytes.toByteArray());
    }

    public static UserSummary summary(UserCredentials user) {
        var summary = UserSummary.newBuilder().setName(user.user());
        user.credentials().forEach((mechanism, credential) -> {
            var named = PasswordMechanism.valueOf(MECHANISM_PREFIX + mechanism.name());
            summary.addMechanisms(named);
            credential
                    .setAt()
                    .ifPresent(time -> summary.addPasswordTimesBuilder()
                            .setMechanism(named)
                            .setSetTime(ProtoTimes.timestamp(time.toEpochMilli())));
        });
        return summary.build();
    }

    public static TokenSummary summary(AccessToken token) {
        var expiry = token.expiresAt();
        return TokenSummary.newBuilder()
                .setId(token.id())
                .setUser(token.user())
                .setExpireTime(ProtoTimes.timestamp(expiry))
                .setDescription(token.description())
                .build();
    }

    public static List<AccessRule> rules(List<AclRule> rules) {
        return rules.stream().map(AccessTranslation::rule).toList();
    }

    public static AccessRule rule(AclRule rule) {
        var isForRole = !rule.getRole().isEmpty();
        if (isForRole && !rule.getPrincipal().isEmpty()) {
            throw new IllegalArgumentException("a rule has a `principal` or a `role`, not both");
        }
        return new AccessRule(
                new ResourcePattern(resourceType(rule.getResourceType()), rule.getResource(), rule.getPrefix()),
                isForRole ? PrincipalType.ROLE : PrincipalType.USER,
                isForRole ? rule.getRole() : rule.getPrincipal(),
                rule.getHost().isEmpty() ? HostPattern.ANY : host(rule.getHost()),
                operation(rule.getOperation()),
                !rule.getDeny());
    }

    private static HostPattern host(String text) {
        try {
            return HostPattern.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("`host`: " + e.getMessage(), e);
        }
    }

    /// Parses an IP address. Returns empty for an empty string.
    public static Optional<InetAddress> address(String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        var host = host(text);
        if (host.isAny() || host.prefixBits() < host.addressBits()) {
            throw new IllegalArgumentException("`host` is one address here, or empty, not " + SafeText.quoted(text));
        }
        try {
            return Optional.of(InetAddress.getByAddress(host.address()));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("`host` is no address", e);
        }
    }

    public static Operation operation(AclOperation operation) {
        return constant(Operation.class, OPERATION_PREFIX, operation, "operation");
    }

    public static AclOperation operation(Operation operation) {
        return AclOperation.valueOf(OPERATION_PREFIX + operation.name());
    }

    public static ResourceType resourceType(AclResourceType type) {
        return constant(ResourceType.class, RESOURCE_TYPE_PREFIX, type, "resource_type");
    }

    private static <E extends Enum<E>> E constant(Class<E> type, String prefix, Enum<?> said, String field) {
        return Arrays.stream(type.getEnumConstants())
                .filter(constant -> said.name().equals(prefix + constant.name()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("`" + field + "` is missing, or unknown here"));
    }

    public static AclRule rule(AccessRule rule) {
        return AclRule.newBuilder()
                .setResourceType(AclResourceType.valueOf(
                        RESOURCE_TYPE_PREFIX + rule.resource().type().name()))
                .setResource(rule.resource().name())
                .setPrefix(rule.resource().prefix())
                .setPrincipal(rule.isForRole() ? "" : rule.principal())
                .setRole(rule.isForRole() ? rule.principal() : "")
                .setHost(rule.host().isAny() ? "" : rule.host().toString())
                .setOperation(operation(rule.operation()))
                .setDeny(!rule.allow())
                .build();
    }

    public static List<AclRule> aclRules(Collection<AccessRule> rules) {
        return rules.stream().map(AccessTranslation::rule).toList();
    }

    public static QuotaEntity entity(QuotaSubject subject) {
        Optional<QuotaEntity.Name> user = switch (subject.getUserPartCase()) {
            case USER -> Optional.of(new QuotaEntity.Name.Named(subject.getUser()));
            case DEFAULT_USER -> byDefault(subject.getDefaultUser());
            case USERPART_NOT_SET -> Optional.empty();
        };
        Optional<QuotaEntity.Name> clientId = switch (subject.getClientPartCase()) {
            case CLIENT_ID -> Optional.of(new QuotaEntity.Name.Named(subject.getClientId()));
            case DEFAULT_CLIENT_ID -> byDefault(subject.getDefaultClientId());
            case CLIENTPART_NOT_SET -> Optional.empty();
        };
        return new QuotaEntity(user, clientId);
    }

    private static Optional<QuotaEntity.Name> byDefault(boolean said) {
        return said ? Optional.of(new QuotaEntity.Name.Default()) : Optional.empty();
    }

    public static QuotaSubject subject(QuotaEntity entity) {
        var subject = QuotaSubject.newBuilder();
        entity.user().ifPresent(name -> {
            switch (name) {
                case QuotaEntity.Name.Named(var text) -> subject.setUser(text);
                case QuotaEntity.Name.Default() -> subject.setDefaultUser(true);
            }
        });
        entity.clientId().ifPresent(name -> {
            switch (name) {
                case QuotaEntity.Name.Named(var text) -> subject.setClientId(text);
                case QuotaEntity.Name.Default() -> subject.setDefaultClientId(true);
            }
        });
        return subject.build();
    }

    public static QuotaKey quotaKey(String key) {
        return Arrays.stream(QuotaKey.values())
                .filter(known -> text(known).equals(key))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no limit '" + key + "', only "
                        + Arrays.stream(QuotaKey.values())
                                .map(AccessTranslation::text)
                                .toList()));
    }

    public static Map<QuotaKey, Double> limits(Map<String, Double> limits) {
        var translated = new EnumMap<QuotaKey, Double>(QuotaKey.class);
        // Sort the keys so that the same error is always reported first.
        new TreeMap<>(limits).forEach((key, limit) -> translated.put(quotaKey(key), limit));
        return translated;
    }

    public static Map<String, Double> limitTexts(Map<QuotaKey, Double> limits) {
        var texts = new TreeMap<String, Double>();
        limits.forEach((key, limit) -> texts.put(text(key), limit));
        return texts;
    }

    private static String text(QuotaKey key) {
        return key.name().toLowerCase(Locale.ROOT);
    }
}
