package io.weirlog.metadata.codec;

import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.metadata.access.CapacityQuota;
import io.weirlog.metadata.access.CapacitySubject;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.storage.v1.AccessCapacityKey;
import io.weirlog.storage.v1.AlterCapacityQuotaRecord;
import io.weirlog.storage.v1.CapacityLimitRecord;
import io.weirlog.storage.v1.CapacityQuotaRecord;
import io.weirlog.storage.v1.CapacitySubjectRecord;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Encodes capacity quotas for snapshots, events and commands.
final class CapacityRecords {
    private static final StoredEnum<CapacityKey, AccessCapacityKey> KEYS =
            new StoredEnum<>(CapacityKey.class, AccessCapacityKey.class, "ACCESS_CAPACITY_KEY_");

    private CapacityRecords() {}

    static AlterCapacityQuotaRecord record(AccessRequest.AlterCapacityQuota alter) {
        var record = AlterCapacityQuotaRecord.newBuilder()
                .setSubject(record(alter.subject()))
                .addAllSet(records(alter.set()))
                .addAllDelete(alter.delete().stream().map(KEYS::stored).toList());
        alter.owner().ifPresent(record::setOwner);
        return record.build();
    }

    static AccessRequest request(AlterCapacityQuotaRecord record) throws MalformedRecordException {
        var delete = EnumSet.noneOf(CapacityKey.class);
        for (var key : record.getDeleteList()) {
            delete.add(KEYS.constant(key));
        }
        return new AccessRequest.AlterCapacityQuota(
                subject(record.getSubject()),
                limits(record.getSetList()),
                delete,
                record.hasOwner() ? Optional.of(record.getOwner()) : Optional.empty());
    }

    static CapacityQuotaRecord record(CapacityQuota quota) {
        var record = CapacityQuotaRecord.newBuilder()
                .setSubject(record(quota.subject()))
                .addAllLimits(records(quota.limits()));
        quota.owner().ifPresent(record::setOwner);
        return record.build();
    }

    static CapacityQuota quota(CapacityQuotaRecord record) throws MalformedRecordException {
        return new CapacityQuota(
                subject(record.getSubject()),
                limits(record.getLimitsList()),
                record.hasOwner() ? Optional.of(record.getOwner()) : Optional.empty());
    }

    static CapacitySubjectRecord record(CapacitySubject subject) {
        var record = CapacitySubjectRecord.newBuilder();
        switch (subject) {
            case CapacitySubject.DefaultUser() -> record.setDefaultUser(true);
            case CapacitySubject.User(var name) -> record.setUser(name);
            case CapacitySubject.Topics(var prefix) -> record.setTopicPrefix(prefix);
        }
        return record.build();
    }

    static CapacitySubject subject(CapacitySubjectRecord record) throws MalformedRecordException {
        return switch (record.getSubjectCase()) {
            case DEFAULT_USER -> new CapacitySubject.DefaultUser();
            case USER -> new CapacitySubject.User(record.getUser());
            case TOPIC_PREFIX -> new CapacitySubject.Topics(record.getTopicPrefix());
            case SUBJECT_NOT_SET -> throw new MalformedRecordException("no known subject of a capacity quota");
        };
    }

    private static List<CapacityLimitRecord> records(Map<CapacityKey, Long> limits) {
        return limits.entrySet().stream()
                .map(limit -> CapacityLimitRecord.newBuilder()
                        .setKey(KEYS.stored(limit.getKey()))
                        .setValue(limit.getValue())
                        .build())
                .toList();
    }

    private static Map<CapacityKey, Long> limits(List<CapacityLimitRecord> records) throws MalformedRecordException {
        var limits = new EnumMap<CapacityKey, Long>(CapacityKey.class);
        for (var record : records) {
            limits.put(KEYS.constant(record.getKey()), record.getValue());
        }
        return limits;
    }
}
