package io.weirlog.client;

import io.weirlog.v1.AlterCapacityQuotaRequest;
import io.weirlog.v1.AlterQuotaRequest;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.AlterUserRequest;
import io.weirlog.v1.CreateTokenRequest;
import io.weirlog.v1.CreateUserRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Builds the requests of the methods of [Access] with the same names, so that a caller can let the broker plan one
/// before it sends it through [Calls]. Each request has a new `request_id`.
public final class AccessRequests {
    private AccessRequests() {}

    public static CreateUserRequest createUser(String name, char[] password) {
        return CreateUserRequest.newBuilder()
                .setName(name)
                .addAllVerifiers(PasswordHashes.of(password))
                .setRequestId(ToProto.newRequestId())
                .build();
    }

    public static AlterUserRequest changePassword(String user, char[] password) {
        return AlterUserRequest.newBuilder()
                .setName(user)
                .addAllVerifiers(PasswordHashes.of(password))
                .setRequestId(ToProto.newRequestId())
                .build();
    }

    /// @param text ASCII that encodes at least 32 random bytes, such as the output of `openssl rand -hex 32`
    public static CreateTokenRequest createToken(String user, String text, Duration lifetime, String description) {
        return CreateTokenRequest.newBuilder()
                .setUser(user)
                .setSha256(TokenTexts.sha256(text))
                .setLifetime(ToProto.duration(lifetime))
                .setDescription(description)
                .setRequestId(ToProto.newRequestId())
                .build();
    }

    public static AlterRulesRequest alterRules(
            Collection<AccessRule> remove, Collection<AccessRule> add, boolean force) {
        var request = AlterRulesRequest.newBuilder().setForce(force).setRequestId(ToProto.newRequestId());
        remove.forEach(rule -> request.addRemove(AccessProtos.rule(rule)));
        add.forEach(rule -> request.addAdd(AccessProtos.rule(rule)));
        return request.build();
    }

    public static AlterQuotaRequest alterQuota(QuotaSubject subject, Map<QuotaKey, Double> set, Set<QuotaKey> delete) {
        var request = AlterQuotaRequest.newBuilder()
                .setSubject(AccessProtos.subject(subject))
                .setRequestId(ToProto.newRequestId());
        set.forEach((key, limit) -> request.putSetLimits(AccessProtos.text(key), limit));
        delete.forEach(key -> request.addDeleteLimits(AccessProtos.text(key)));
        return request.build();
    }

    public static AlterCapacityQuotaRequest alterCapacityQuota(
            CapacitySubject subject, Map<CapacityKey, Long> set, Set<CapacityKey> delete, Optional<String> owner) {
        var request = AlterCapacityQuotaRequest.newBuilder().setRequestId(ToProto.newRequestId());
        if (subject instanceof CapacitySubject.User user) {
            request.getSubjectBuilder().setUser(user.name());
        } else if (subject instanceof CapacitySubject.Topics topics) {
            request.getSubjectBuilder().setTopicPrefix(topics.prefix());
        } else {
            request.getSubjectBuilder().setDefaultUser(true);
        }
        set.forEach((key, limit) -> request.putSetLimits(CapacityProtos.text(key), limit));
        delete.forEach(key -> request.addDeleteLimits(CapacityProtos.text(key)));
        owner.ifPresent(request::setOwner);
        return request.build();
    }
}
