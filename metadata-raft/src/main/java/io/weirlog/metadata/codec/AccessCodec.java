package io.weirlog.metadata.codec;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.storage.v1.AccessChangedEventRecord;
import io.weirlog.storage.v1.AccessExpected;
import io.weirlog.storage.v1.AccessRuleRecord;
import io.weirlog.storage.v1.AddSessionKeyRecord;
import io.weirlog.storage.v1.AlterAccessRecord;
import io.weirlog.storage.v1.AlterQuotaRecord;
import io.weirlog.storage.v1.AlterUserRecord;
import io.weirlog.storage.v1.ChangeOwnPasswordRecord;
import io.weirlog.storage.v1.CreateOwnTokenRecord;
import io.weirlog.storage.v1.FollowAccessRecord;
import io.weirlog.storage.v1.RevokeOwnTokenRecord;
import io.weirlog.storage.v1.RuleChangesRecord;
import io.weirlog.storage.v1.SharingRecord;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;

/// Encodes the requests and events that change users, tokens, roles, rules and quotas.
public final class AccessCodec {
    private static final StoredEnum<AccessRequest.Expected, AccessExpected> EXPECTED =
            new StoredEnum<>(AccessRequest.Expected.class, AccessExpected.class, "ACCESS_EXPECTED_");

    private AccessCodec() {}

    /// The form of an entry in `ExportAccess`.
    public static ByteString bytes(AccessEvent event) {
        return encoded(event).toByteString();
    }

    /// The form of the changes in `ImportAccess`.
    public static ByteString bytes(AccessRequest.Follow follow) {
        return encoded(follow).getFollow().toByteString();
    }

    public static AccessEvent event(ByteString bytes) throws IOException {
        return decoded(AccessChangedEventRecord.parseFrom(bytes));
    }

    public static AccessRequest.Follow follow(ByteString bytes) throws IOException {
        return decoded(FollowAccessRecord.parseFrom(bytes));
    }

    static AlterAccessRecord encoded(AccessRequest request) {
        var record = AlterAccessRecord.newBuilder();
        switch (request) {
            case AccessRequest.AlterUser alter -> record.setAlterUser(encoded(alter));
            case AccessRequest.DeleteUser(var user) -> record.setDeleteUser(user);
            case AccessRequest.CreateToken(var token) -> record.setCreateToken(AccessRecords.record(token));
            case AccessRequest.RevokeToken(var id) -> record.setRevokeToken(id);
            case AccessRequest.AlterRules(var remove, var add) -> record.setAlterRules(encoded(remove, add));
            case AccessRequest.CreateRole(var role) -> record.setCreateRole(role);
            case AccessRequest.DeleteRole(var role) -> record.setDeleteRole(role);
            case AccessRequest.GrantRole(var grant) -> record.setGrantRole(AccessRecords.record(grant));
            case AccessRequest.RevokeRole(var grant) -> record.setRevokeRole(AccessRecords.record(grant));
            case AccessRequest.ChangeOwnPassword(var user, var loginKey) ->
                record.setChangeOwnPassword(ChangeOwnPasswordRecord.newBuilder()
                        .setUser(AccessRecords.record(user))
                        .setLoginKey(AccessRecords.bytes(loginKey)));
            case AccessRequest.CreateOwnToken(var token, var loginKey) ->
                record.setCreateOwnToken(CreateOwnTokenRecord.newBuilder()
                        .setToken(AccessRecords.record(token))
                        .setLoginKey(AccessRecords.bytes(loginKey)));
            case AccessRequest.AddSessionKey(var user, var loginKey, var key) ->
                record.setAddSessionKey(AddSessionKeyRecord.newBuilder()
                        .setUser(user)
                        .setLoginKey(AccessRecords.bytes(loginKey))
                        .setKey(AccessRecords.record(key)));
            case AccessRequest.RevokeOwnToken(var user, var id) ->
                record.setRevokeOwnToken(
                        RevokeOwnTokenRecord.newBuilder().setUser(user).setId(id));
            case AccessRequest.AlterQuota alter -> record.setAlterQuota(encoded(alter));
            case AccessRequest.AlterCapacityQuota alter -> record.setAlterCapacityQuota(CapacityRecords.record(alter));
            case AccessRequest.Follow(var imports, var changes, var unshared, var shared) ->
                record.getFollowBuilder()
                        .addAllChanges(
                                changes.stream().map(AccessCodec::encoded).toList())
                        .setSharing(record(new AccessEvent.SharingChanged(imports, unshared, shared)));
        }
        return record.build();
    }

    static AccessRequest decoded(AlterAccessRecord record) throws MalformedRecordException {
        return switch (record.getRequestCase()) {
            case ALTER_USER -> decoded(record.getAlterUser());
            case DELETE_USER -> new AccessRequest.DeleteUser(record.getDeleteUser());
            case CREATE_TOKEN -> new AccessRequest.CreateToken(AccessRecords.token(record.getCreateToken()));
            case REVOKE_TOKEN -> new AccessRequest.RevokeToken(record.getRevokeToken());
            case ALTER_RULES ->
                new AccessRequest.AlterRules(
                        rules(record.getAlterRules().getRemovedList()),
                        rules(record.getAlterRules().getAddedList()));
            case CREATE_ROLE -> new AccessRequest.CreateRole(record.getCreateRole());
            case DELETE_ROLE -> new AccessRequest.DeleteRole(record.getDeleteRole());
            case GRANT_ROLE -> new AccessRequest.GrantRole(AccessRecords.grant(record.getGrantRole()));
            case REVOKE_ROLE -> new AccessRequest.RevokeRole(AccessRecords.grant(record.getRevokeRole()));
            case CHANGE_OWN_PASSWORD ->
                new AccessRequest.ChangeOwnPassword(
                        AccessRecords.user(record.getChangeOwnPassword().getUser()),
                        AccessRecords.secret(record.getChangeOwnPassword().getLoginKey()));
            case CREATE_OWN_TOKEN ->
                new AccessRequest.CreateOwnToken(
                        AccessRecords.token(record.getCreateOwnToken().getToken()),
                        AccessRecords.secret(record.getCreateOwnToken().getLoginKey()));
            case ADD_SESSION_KEY ->
                new AccessRequest.AddSessionKey(
                        record.getAddSessionKey().getUser(),
                        AccessRecords.secret(record.getAddSessionKey().getLoginKey()),
                        AccessRecords.sessionKey(record.getAddSessionKey().getKey()));
            case REVOKE_OWN_TOKEN ->
                new AccessRequest.RevokeOwnToken(
                        record.getRevokeOwnToken().getUser(),
                        record.getRevokeOwnToken().getId());
            case ALTER_QUOTA -> decoded(record.getAlterQuota());
            case ALTER_CAPACITY_QUOTA -> CapacityRecords.request(record.getAlterCapacityQuota());
            case FOLLOW -> decoded(record.getFollow());
            case REQUEST_NOT_SET -> throw new MalformedRecordException("no known change of access");
        };
    }

    private static AccessRequest.Follow decoded(FollowAccessRecord record) throws MalformedRecordException {
        var sharing = record.getSharing();
        return new AccessRequest.Follow(
                sharing.getImports(),
                Fields.list(record.getChangesList(), AccessCodec::decoded),
                sharing.getRemovedList(),
                sharing.getAddedList());
    }

    static SharingRecord record(AccessEvent.SharingChanged event) {
        return SharingRecord.newBuilder()
                .setImports(event.imports())
                .addAllRemoved(event.removed())
                .addAllAdded(event.added())
                .build();
    }

    static AccessEvent decoded(SharingRecord record) {
        return new AccessEvent.SharingChanged(record.getImports(), record.getRemovedList(), record.getAddedList());
    }

    private static AlterUserRecord encoded(AccessRequest.AlterUser alter) {
        return AlterUserRecord.newBuilder()
                .setUser(alter.user())
                .setExpected(EXPECTED.stored(alter.expected()))
                .addAllSet(AccessRecords.records(alter.set()))
                .addAllDelete(alter.delete().stream()
                        .map(AccessRecords.MECHANISMS::stored)
                        .toList())
                .build();
    }

    private static AccessRequest decoded(AlterUserRecord record) throws MalformedRecordException {
        var delete = EnumSet.noneOf(ScramMechanism.class);
        for (var mechanism : record.getDeleteList()) {
            delete.add(AccessRecords.MECHANISMS.constant(mechanism));
        }
        return new AccessRequest.AlterUser(
                record.getUser(),
                EXPECTED.constant(record.getExpected()),
                AccessRecords.credentials(record.getSetList()),
                delete);
    }

    private static AlterQuotaRecord encoded(AccessRequest.AlterQuota alter) {
        return AlterQuotaRecord.newBuilder()
                .setEntity(AccessRecords.record(alter.entity()))
                .addAllSet(AccessRecords.limitRecords(alter.set()))
                .addAllDelete(alter.delete().stream()
                        .map(AccessRecords.QUOTA_KEYS::stored)
                        .toList())
                .build();
    }

    private static AccessRequest decoded(AlterQuotaRecord record) throws MalformedRecordException {
        var delete = EnumSet.noneOf(QuotaKey.class);
        for (var key : record.getDeleteList()) {
            delete.add(AccessRecords.QUOTA_KEYS.constant(key));
        }
        return new AccessRequest.AlterQuota(
                AccessRecords.entity(record.getEntity()), AccessRecords.limits(record.getSetList()), delete);
    }

    private static RuleChangesRecord encoded(List<AccessRule> removed, List<AccessRule> added) {
        return RuleChangesRecord.newBuilder()
                .addAllRemoved(removed.stream().map(AccessRecords::record).toList())
                .addAllAdded(added.stream().map(AccessRecords::record).toList())
                .build();
    }

    static List<AccessRule> rules(List<AccessRuleRecord> records) throws MalformedRecordException {
        return Fields.list(records, AccessRecords::rule);
    }

    static AccessChangedEventRecord encoded(AccessEvent event) {
        var record = AccessChangedEventRecord.newBuilder();
        switch (event) {
            case AccessEvent.UserChanged(var user) -> record.setUserChanged(AccessRecords.record(user));
            case AccessEvent.UserDeleted(var user) -> record.setUserDeleted(user);
            case AccessEvent.TokenCreated(var token) -> record.setTokenCreated(AccessRecords.record(token));
            case AccessEvent.TokenRevoked(var id) -> record.setTokenRevoked(id);
            case AccessEvent.RulesChanged(var removed, var added) -> record.setRulesChanged(encoded(removed, added));
            case AccessEvent.RoleCreated(var role) -> record.setRoleCreated(role);
            case AccessEvent.RoleDeleted(var role) -> record.setRoleDeleted(role);
            case AccessEvent.RoleGranted(var grant) -> record.setRoleGranted(AccessRecords.record(grant));
            case AccessEvent.RoleRevoked(var grant) -> record.setRoleRevoked(AccessRecords.record(grant));
            case AccessEvent.QuotaChanged(var quota) -> record.setQuotaChanged(AccessRecords.record(quota));
            case AccessEvent.QuotaDeleted(var entity) -> record.setQuotaDeleted(AccessRecords.record(entity));
            case AccessEvent.CapacityQuotaChanged(var quota) ->
                record.setCapacityQuotaChanged(CapacityRecords.record(quota));
            case AccessEvent.CapacityQuotaDeleted(var subject) ->
                record.setCapacityQuotaDeleted(CapacityRecords.record(subject));
            case AccessEvent.SharingChanged changed -> record.setSharingChanged(record(changed));
        }
        return record.build();
    }

    static AccessEvent decoded(AccessChangedEventRecord record) throws MalformedRecordException {
        return switch (record.getChangeCase()) {
            case USER_CHANGED -> new AccessEvent.UserChanged(AccessRecords.user(record.getUserChanged()));
            case USER_DELETED -> new AccessEvent.UserDeleted(record.getUserDeleted());
            case TOKEN_CREATED -> new AccessEvent.TokenCreated(AccessRecords.token(record.getTokenCreated()));
            case TOKEN_REVOKED -> new AccessEvent.TokenRevoked(record.getTokenRevoked());
            case RULES_CHANGED ->
                new AccessEvent.RulesChanged(
                        rules(record.getRulesChanged().getRemovedList()),
                        rules(record.getRulesChanged().getAddedList()));
            case ROLE_CREATED -> new AccessEvent.RoleCreated(record.getRoleCreated());
            case ROLE_DELETED -> new AccessEvent.RoleDeleted(record.getRoleDeleted());
            case ROLE_GRANTED -> new AccessEvent.RoleGranted(AccessRecords.grant(record.getRoleGranted()));
            case ROLE_REVOKED -> new AccessEvent.RoleRevoked(AccessRecords.grant(record.getRoleRevoked()));
            case QUOTA_CHANGED -> new AccessEvent.QuotaChanged(AccessRecords.quota(record.getQuotaChanged()));
            case QUOTA_DELETED -> new AccessEvent.QuotaDeleted(AccessRecords.entity(record.getQuotaDeleted()));
            case CAPACITY_QUOTA_CHANGED ->
                new AccessEvent.CapacityQuotaChanged(CapacityRecords.quota(record.getCapacityQuotaChanged()));
            case CAPACITY_QUOTA_DELETED ->
                new AccessEvent.CapacityQuotaDeleted(CapacityRecords.subject(record.getCapacityQuotaDeleted()));
            case SHARING_CHANGED -> decoded(record.getSharingChanged());
            case CHANGE_NOT_SET -> throw new MalformedRecordException("no known change of access");
        };
    }
}
