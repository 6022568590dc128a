package io.weirlog.metadata.codec;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.PrincipalType;
import io.weirlog.metadata.access.Quota;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.access.RoleGrant;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.access.SessionKey;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.storage.v1.AccessMechanism;
import io.weirlog.storage.v1.AccessOperation;
import io.weirlog.storage.v1.AccessQuotaKey;
import io.weirlog.storage.v1.AccessResourceType;
import io.weirlog.storage.v1.AccessRuleRecord;
import io.weirlog.storage.v1.AccessTokenRecord;
import io.weirlog.storage.v1.AddressBlockRecord;
import io.weirlog.storage.v1.QuotaEntityRecord;
import io.weirlog.storage.v1.QuotaLimitRecord;
import io.weirlog.storage.v1.QuotaNameRecord;
import io.weirlog.storage.v1.QuotaRecord;
import io.weirlog.storage.v1.RoleGrantRecord;
import io.weirlog.storage.v1.ScramCredentialRecord;
import io.weirlog.storage.v1.SessionKeyRecord;
import io.weirlog.storage.v1.UserRecord;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Encodes users, tokens, rules and quotas for snapshots, events and commands.
final class AccessRecords {
    static final StoredEnum<ScramMechanism, AccessMechanism> MECHANISMS =
            new StoredEnum<>(ScramMechanism.class, AccessMechanism.class, "ACCESS_MECHANISM_");
    static final StoredEnum<QuotaKey, AccessQuotaKey> QUOTA_KEYS =
            new StoredEnum<>(QuotaKey.class, AccessQuotaKey.class, "ACCESS_QUOTA_KEY_");
    private static final StoredEnum<Operation, AccessOperation> OPERATIONS =
            new StoredEnum<>(Operation.class, AccessOperation.class, "ACCESS_OPERATION_");
    private static final StoredEnum<ResourceType, AccessResourceType> RESOURCE_TYPES =
            new StoredEnum<>(ResourceType.class, AccessResourceType.class, "ACCESS_RESOURCE_TYPE_");

    private AccessRecords() {}

    static UserRecord record(UserCredentials user) {
        return UserRecord.newBuilder()
                .setUser(user.user())
                .addAllCredentials(records(user.credentials()))
                .build();
    }

    static UserCredentials user(UserRecord record) throws MalformedRecordException {
        return new UserCredentials(record.getUser(), credentials(record.getCredentialsList()));
    }

    static List<ScramCredentialRecord> records(Map<ScramMechanism, ScramCredential> credentials) {
        return credentials.entrySet().stream()
                .map(entry -> record(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static ScramCredentialRecord record(ScramMechanism mechanism, ScramCredential credential) {
        var record = ScramCredentialRecord.newBuilder()
                .setMechanism(MECHANISMS.stored(mechanism))
                .setSalt(bytes(credential.salt()))
                .setIterations(credential.iterations())
                .setStoredKey(bytes(credential.storedKey()))
                .setServerKey(bytes(credential.serverKey()));
        credential.setAt().ifPresent(time -> record.setSetAtMs(time.toEpochMilli()));
        credential.sessionKey().ifPresent(key -> record.setSessionKey(record(key)));
        return record.build();
    }

    static SessionKeyRecord record(SessionKey key) {
        return SessionKeyRecord.newBuilder()
                .setPublicKey(bytes(key.publicKey()))
                .setWrappedPrivateKey(bytes(key.wrappedPrivateKey()))
                .build();
    }

    static SessionKey sessionKey(SessionKeyRecord record) {
        return new SessionKey(secret(record.getPublicKey()), secret(record.getWrappedPrivateKey()));
    }

    static Map<ScramMechanism, ScramCredential> credentials(List<ScramCredentialRecord> records)
            throws MalformedRecordException {
        var credentials = new EnumMap<ScramMechanism, ScramCredential>(ScramMechanism.class);
        for (var record : records) {
            credentials.put(
                    MECHANISMS.constant(record.getMechanism()),
                    new ScramCredential(
                            secret(record.getSalt()),
                            record.getIterations(),
                            secret(record.getStoredKey()),
                            secret(record.getServerKey()),
                            record.hasSetAtMs()
                                    ? Optional.of(Instant.ofEpochMilli(record.getSetAtMs()))
                                    : Optional.empty(),
                            record.hasSessionKey()
                                    ? Optional.of(sessionKey(record.getSessionKey()))
                                    : Optional.empty()));
        }
        return credentials;
    }

    static AccessTokenRecord record(AccessToken token) {
        return AccessTokenRecord.newBuilder()
                .setUser(token.user())
                .setSha256(bytes(token.sha256()))
                .setExpiresAtMs(token.expiresAt().toEpochMilli())
                .setDescription(token.description())
                .setSelfIssued(token.selfIssued())
                .setLifetimeMs(token.lifetimeMillis())
                .build();
    }

    static AccessToken token(AccessTokenRecord record) {
        return new AccessToken(
                record.getUser(),
                secret(record.getSha256()),
                Instant.ofEpochMilli(record.getExpiresAtMs()),
                record.getDescription(),
                record.getSelfIssued(),
                record.getLifetimeMs());
    }

    static RoleGrantRecord record(RoleGrant grant) {
        return RoleGrantRecord.newBuilder()
                .setRole(grant.role())
                .setUser(grant.user())
                .build();
    }

    static RoleGrant grant(RoleGrantRecord record) {
        return new RoleGrant(record.getRole(), record.getUser());
    }

    static AccessRuleRecord record(AccessRule rule) {
        var record = AccessRuleRecord.newBuilder()
                .setResourceType(RESOURCE_TYPES.stored(rule.resource().type()))
                .setResource(rule.resource().name())
                .setPrefix(rule.resource().prefix())
                .setPrincipal(rule.principal())
                .setRole(rule.isForRole())
                .setOperation(OPERATIONS.stored(rule.operation()))
                .setAllow(rule.allow());
        if (!rule.host().isAny()) {
            record.setHost(AddressBlockRecord.newBuilder()
                    .setAddress(ByteString.copyFrom(rule.host().address()))
                    .setPrefixBits(rule.host().prefixBits()));
        }
        return record.build();
    }

    static AccessRule rule(AccessRuleRecord record) throws MalformedRecordException {
        return new AccessRule(
                new ResourcePattern(
                        RESOURCE_TYPES.constant(record.getResourceType()), record.getResource(), record.getPrefix()),
                record.getRole() ? PrincipalType.ROLE : PrincipalType.USER,
                record.getPrincipal(),
                record.hasHost() ? host(record.getHost()) : HostPattern.ANY,
                OPERATIONS.constant(record.getOperation()),
                record.getAllow());
    }

    private static HostPattern host(AddressBlockRecord record) throws MalformedRecordException {
        try {
            return HostPattern.of(record.getAddress().toByteArray(), record.getPrefixBits());
        } catch (IllegalArgumentException e) {
            throw new MalformedRecordException("a rule for an invalid address", e);
        }
    }

    static QuotaRecord record(Quota quota) {
        return QuotaRecord.newBuilder()
                .setEntity(record(quota.entity()))
                .addAllLimits(limitRecords(quota.limits()))
                .build();
    }

    static Quota quota(QuotaRecord record) throws MalformedRecordException {
        return new Quota(entity(record.getEntity()), limits(record.getLimitsList()));
    }

    static List<QuotaLimitRecord> limitRecords(Map<QuotaKey, Double> limits) {
        return limits.entrySet().stream()
                .map(entry -> QuotaLimitRecord.newBuilder()
                        .setKey(QUOTA_KEYS.stored(entry.getKey()))
                        .setValue(entry.getValue())
                        .build())
                .toList();
    }

    static Map<QuotaKey, Double> limits(List<QuotaLimitRecord> records) throws MalformedRecordException {
        var limits = new EnumMap<QuotaKey, Double>(QuotaKey.class);
        for (var record : records) {
            limits.put(QUOTA_KEYS.constant(record.getKey()), record.getValue());
        }
        return limits;
    }

    static QuotaEntityRecord record(QuotaEntity entity) {
        var record = QuotaEntityRecord.newBuilder();
        entity.user().ifPresent(name -> record.setUser(record(name)));
        entity.clientId().ifPresent(name -> record.setClientId(record(name)));
        return record.build();
    }

    static QuotaEntity entity(QuotaEntityRecord record) {
        return new QuotaEntity(
                record.hasUser() ? Optional.of(name(record.getUser())) : Optional.empty(),
                record.hasClientId() ? Optional.of(name(record.getClientId())) : Optional.empty());
    }

    private static QuotaNameRecord record(QuotaEntity.Name name) {
        return switch (name) {
            case QuotaEntity.Name.Default() -> QuotaNameRecord.getDefaultInstance();
            case QuotaEntity.Name.Named(var text) ->
                QuotaNameRecord.newBuilder().setName(text).build();
        };
    }

    private static QuotaEntity.Name name(QuotaNameRecord record) {
        return record.hasName() ? new QuotaEntity.Name.Named(record.getName()) : new QuotaEntity.Name.Default();
    }

    static ByteString bytes(SecretBytes secret) {
        return ByteString.copyFrom(secret.toByteArray());
    }

    static SecretBytes secret(ByteString bytes) {
        return SecretBytes.of(bytes.toByteArray());
    }
}
