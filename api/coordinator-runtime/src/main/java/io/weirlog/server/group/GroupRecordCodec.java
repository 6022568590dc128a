package io.weirlog.server.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.common.InvariantViolation;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.coordinator.LastTransaction;
import io.weirlog.coordinator.Silence;
import io.weirlog.coordinator.assignment.AssignorKind;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.CommittedOffset;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupMeta;
import io.weirlog.coordinator.group.GroupOrigin;
import io.weirlog.coordinator.group.GroupRecord;
import io.weirlog.coordinator.group.InstanceId;
import io.weirlog.coordinator.group.KafkaMember;
import io.weirlog.coordinator.group.MemberMetadata;
import io.weirlog.coordinator.group.PendingOffset;
import io.weirlog.coordinator.group.Subscription;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.GroupAssignor;
import io.weirlog.storage.v1.GroupEndedTransactionKeyRecord;
import io.weirlog.storage.v1.GroupEndedTransactionRecord;
import io.weirlog.storage.v1.GroupKeyRecord;
import io.weirlog.storage.v1.GroupMemberKeyRecord;
import io.weirlog.storage.v1.GroupMemberRecord;
import io.weirlog.storage.v1.GroupOffsetKeyRecord;
import io.weirlog.storage.v1.GroupOffsetRecord;
import io.weirlog.storage.v1.GroupPendingOffsetKeyRecord;
import io.weirlog.storage.v1.GroupPendingOffsetRecord;
import io.weirlog.storage.v1.GroupSelfKeyRecord;
import io.weirlog.storage.v1.GroupSilenceRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/// The records of `__offsets` as keys and values.
public final class GroupRecordCodec {
    private static final String ASSIGNOR_PREFIX = "GROUP_ASSIGNOR_";

    private GroupRecordCodec() {}

    public static KeyedRecord encode(GroupRecord record) {
        var key = GroupKeyRecord.newBuilder().setGroupId(record.group().value());
        return switch (record) { // No default: a new record must not compile until it is encoded.
            case GroupRecord.GroupChanged(var _, var meta) -> encoded(key.setGroup(self()), value(meta));
            case GroupRecord.GroupRemoved _ -> tombstone(key.setGroup(self()));
            case GroupRecord.MemberChanged(var _, var member, var metadata) ->
                encoded(key.setMember(key(member)), value(metadata));
            case GroupRecord.MemberRemoved(var _, var member) -> tombstone(key.setMember(key(member)));
            case GroupRecord.TargetChanged(var _, var member, var partitions) ->
                encoded(key.setTarget(key(member)), GroupPartitions.target(partitions));
            case GroupRecord.TargetRemoved(var _, var member) -> tombstone(key.setTarget(key(member)));
            case GroupRecord.CurrentChanged(var _, var member, var current) ->
                encoded(key.setCurrent(key(member)), GroupPartitions.current(current));
            case GroupRecord.CurrentRemoved(var _, var member) -> tombstone(key.setCurrent(key(member)));
            case GroupRecord.ClassicChanged classic -> encoded(key.setClassic(self()), ClassicValues.encode(classic));
            case GroupRecord.ClassicRemoved _ -> tombstone(key.setClassic(self()));
            case GroupRecord.ClassicMemberChanged changed ->
                encoded(key.setClassicMember(key(changed.member())), ClassicValues.encode(changed));
            case GroupRecord.ClassicMemberRemoved(var _, var member) -> tombstone(key.setClassicMember(key(member)));
            case GroupRecord.SilenceChanged(var _, var member, var overdue) ->
                encoded(key.setSilence(key(member)), value(overdue));
            case GroupRecord.SilenceRemoved(var _, var member) -> tombstone(key.setSilence(key(member)));
            case GroupRecord.OffsetCommitted(var _, var partition, var offset) ->
                encoded(key.setOffset(key(partition)), value(offset));
            case GroupRecord.OffsetRemoved(var _, var partition) -> tombstone(key.setOffset(key(partition)));
            case GroupRecord.OffsetKept(var _, var partition, var offset) ->
                encoded(key.setKeptOffset(key(partition)), value(offset));
            case GroupRecord.KeptRemoved(var _, var partition) -> tombstone(key.setKeptOffset(key(partition)));
            case GroupRecord.OffsetPending(var _, var producer, var partition, var pending) ->
                encoded(key.setPendingOffset(key(producer, partition)), value(pending));
            case GroupRecord.PendingRemoved(var _, var producer, var partition) ->
                tombstone(key.setPendingOffset(key(producer, partition)));
            case GroupRecord.TransactionEnded(var producer, var last) ->
                encoded(key.setEndedTransaction(key(producer)), value(last));
            case GroupRecord.EndForgotten(var producer) -> tombstone(key.setEndedTransaction(key(producer)));
        };
    }

    /// @param value empty for a tombstone
    /// @throws MalformedRecordException if this is not a valid group record, or only a newer version knows it
    public static GroupRecord decode(ByteString key, Optional<ByteString> value) throws MalformedRecordException {
        try {
            var parsed = GroupKeyRecord.parseFrom(key);
            return value.isPresent() ? decoded(parsed, value.get()) : removed(parsed);
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedRecordException("a record of a group that cannot be read", e);
        } catch (InvariantViolation e) {
            throw new MalformedRecordException("a record of a group that is inconsistent", e);
        }
    }

    private static GroupRecord decoded(GroupKeyRecord key, ByteString value)
            throws MalformedRecordException, InvalidProtocolBufferException {
        var group = new GroupId(key.getGroupId());
        return switch (key.getKeyCase()) {
            case GROUP -> new GroupRecord.GroupChanged(group, meta(io.weirlog.storage.v1.GroupRecord.parseFrom(value)));
            case MEMBER ->
                new GroupRecord.MemberChanged(
                        group, member(key.getMember()), metadata(GroupMemberRecord.parseFrom(value)));
            case TARGET -> new GroupRecord.TargetChanged(group, member(key.getTarget()), GroupPartitions.target(value));
            case CURRENT ->
                new GroupRecord.CurrentChanged(group, member(key.getCurrent()), GroupPartitions.current(value));
            case CLASSIC -> ClassicValues.group(group, value);
            case CLASSIC_MEMBER -> ClassicValues.member(group, member(key.getClassicMember()), value);
            case SILENCE ->
                new GroupRecord.SilenceChanged(
                        group, member(key.getSilence()), overdue(GroupSilenceRecord.parseFrom(value)));
            case OFFSET ->
                new GroupRecord.OffsetCommitted(
                        group, partition(key.getOffset()), offset(GroupOffsetRecord.parseFrom(value)));
            case KEPT_OFFSET ->
                new GroupRecord.OffsetKept(
                        group, partition(key.getKeptOffset()), offset(GroupOffsetRecord.parseFrom(value)));
            case PENDING_OFFSET -> pending(group, key.getPendingOffset(), GroupPendingOffsetRecord.parseFrom(value));
            case ENDED_TRANSACTION -> ended(key.getEndedTransaction(), GroupEndedTransactionRecord.parseFrom(value));
            case KEY_NOT_SET -> throw unknownKey();
        };
    }

    private static GroupRecord removed(GroupKeyRecord key) throws MalformedRecordException {
        var group = new GroupId(key.getGroupId());
        return switch (key.getKeyCase()) {
            case GROUP -> new GroupRecord.GroupRemoved(group);
            case MEMBER -> new GroupRecord.MemberRemoved(group, member(key.getMember()));
            case TARGET -> new GroupRecord.TargetRemoved(group, member(key.getTarget()));
            case CURRENT -> new GroupRecord.CurrentRemoved(group, member(key.getCurrent()));
            case CLASSIC -> new GroupRecord.ClassicRemoved(group);
            case CLASSIC_MEMBER -> new GroupRecord.ClassicMemberRemoved(group, member(key.getClassicMember()));
            case SILENCE -> new GroupRecord.SilenceRemoved(group, member(key.getSilence()));
            case OFFSET -> new GroupRecord.OffsetRemoved(group, partition(key.getOffset()));
            case KEPT_OFFSET -> new GroupRecord.KeptRemoved(group, partition(key.getKeptOffset()));
            case PENDING_OFFSET -> {
                var pending = key.getPendingOffset();
                yield new GroupRecord.PendingRemoved(group, pending.getProducerId(), partition(pending));
            }
            case ENDED_TRANSACTION ->
                new GroupRecord.EndForgotten(key.getEndedTransaction().getProducerId());
            case KEY_NOT_SET -> throw unknownKey();
        };
    }

    private static MalformedRecordException unknownKey() {
        return new MalformedRecordException("a record of a group under a key that this version does not know");
    }

    private static KeyedRecord encoded(GroupKeyRecord.Builder key, com.google.protobuf.Message value) {
        return new KeyedRecord(key.build().toByteString(), Optional.of(value.toByteString()));
    }

    private static KeyedRecord tombstone(GroupKeyRecord.Builder key) {
        return new KeyedRecord(key.build().toByteString(), Optional.empty());
    }

    private static GroupSelfKeyRecord self() {
        return GroupSelfKeyRecord.getDefaultInstance();
    }

    private static GroupMemberKeyRecord key(MemberId member) {
        return GroupMemberKeyRecord.newBuilder().setMemberId(member.value()).build();
    }

    private static MemberId member(GroupMemberKeyRecord key) {
        return new MemberId(key.getMemberId());
    }

    private static GroupOffsetKeyRecord key(TopicPartition partition) {
        return GroupOffsetKeyRecord.newBuilder()
                .setTopicId(Uuids.bytes(partition.topicId()))
                .setPartition(partition.partition())
                .build();
    }

    private static TopicPartition partition(GroupOffsetKeyRecord key) throws MalformedRecordException {
        return GroupPartitions.partition(key.getTopicId(), key.getPartition());
    }

    private static GroupPendingOffsetKeyRecord key(long producerId, TopicPartition partition) {
        return GroupPendingOffsetKeyRecord.newBuilder()
                .setProducerId(producerId)
                .setTopicId(Uuids.bytes(partition.topicId()))
                .setPartition(partition.partition())
                .build();
    }

    private static TopicPartition partition(GroupPendingOffsetKeyRecord key) throws MalformedRecordException {
        return GroupPartitions.partition(key.getTopicId(), key.getPartition());
    }

    private static GroupPendingOffsetRecord value(PendingOffset pending) {
        return GroupPendingOffsetRecord.newBuilder()
                .setTransaction(pending.transaction())
                .setOrder(pending.order())
                .setOffset(value(pending.offset()))
                .build();
    }

    private static GroupRecord pending(GroupId group, GroupPendingOffsetKeyRecord key, GroupPendingOffsetRecord record)
            throws MalformedRecordException {
        return new GroupRecord.OffsetPending(
                group,
                key.getProducerId(),
                partition(key),
                new PendingOffset(record.getTransaction(), record.getOrder(), offset(record.getOffset())));
    }

    private static GroupEndedTransactionKeyRecord key(long producerId) {
        return GroupEndedTransactionKeyRecord.newBuilder()
                .setProducerId(producerId)
                .build();
    }

    private static GroupEndedTransactionRecord value(LastTransaction last) {
        return GroupEndedTransactionRecord.newBuilder()
                .setTransaction(last.transaction())
                .setEndTimeMillis(last.endMillis())
                .build();
    }

    private static GroupRecord ended(GroupEndedTransactionKeyRecord key, GroupEndedTransactionRecord record) {
        return new GroupRecord.TransactionEnded(
                key.getProducerId(), new LastTransaction(record.getTransaction(), record.getEndTimeMillis()));
    }

    private static io.weirlog.storage.v1.GroupRecord value(GroupMeta meta) {
        var record = io.weirlog.storage.v1.GroupRecord.newBuilder()
                .setEpoch(meta.epoch())
                .setAssignor(assignor(meta.assignor()))
                .setMetadataIndex(meta.metadataIndex())
                .setMemberCount(meta.classicMembers())
                .setSessionTimeoutMillisMax(meta.sessionMillisMax())
                .setUser(meta.user())
                .setKafkaConsumer(meta.isKafkaConsumer())
                .setSinceIndex(meta.origin().sinceIndex())
                .setJoinIndex(meta.origin().joinIndex())
                .setHasGivenWay(meta.origin().hasGivenWay())
                .setStandbysOwn(meta.origin().isStandbysOwn());
        meta.generations().forEach((member, epoch) -> record.putGenerations(member.value(), epoch));
        meta.requests().forEach(request -> record.addRequestIds(Uuids.bytes(request)));
        meta.replacedMembers().forEach(member -> record.addReplacedMemberIds(member.value()));
        meta.emptySinceMillis().ifPresent(record::setEmptySinceMillis);
        return record.build();
    }

    private static GroupMeta meta(io.weirlog.storage.v1.GroupRecord record) throws MalformedRecordException {
        var replaced =
                record.getReplacedMemberIdsList().stream().map(MemberId::new).toList();
        return new GroupMeta(
                record.getEpoch(),
                record.hasEmptySinceMillis() ? OptionalLong.of(record.getEmptySinceMillis()) : OptionalLong.empty(),
                assignor(record.getAssignor()),
                record.getMetadataIndex(),
                record.getRequestIdsList().stream()
                        .flatMap(id -> Uuids.uuid(id).stream())
                        .toList(),
                record.getMemberCount(),
                record.getSessionTimeoutMillisMax(),
                replaced,
                record.getUser(),
                record.getKafkaConsumer(),
                record.getGenerationsMap().entrySet().stream()
                        .collect(Collectors.toMap(one -> new MemberId(one.getKey()), Map.Entry::getValue)),
                new GroupOrigin(
                        record.getSinceIndex(),
                        record.getJoinIndex(),
                        record.getHasGivenWay(),
                        record.getStandbysOwn()));
    }

    private static GroupMemberRecord value(MemberMetadata metadata) {
        var record = GroupMemberRecord.newBuilder()
                .setClientId(metadata.clientId())
                .setRack(metadata.rack())
                .addAllTopics(metadata.subscription().topics())
                .setSessionTimeoutMillis(metadata.sessionMillis())
                .setRebalanceTimeoutMillis(metadata.rebalanceMillis())
                .setAssignor(assignor(metadata.assignor()));
        metadata.instance().ifPresent(instance -> record.setInstanceId(instance.value()));
        metadata.subscription().pattern().ifPresent(record::setTopicPattern);
        metadata.subscription()
                .visibleMatches()
                .ifPresent(names -> record.getVisibleMatchesBuilder().addAllNames(names));
        metadata.kafka()
                .ifPresent(kafka -> record.getKafkaBuilder()
                        .setClientHost(kafka.host())
                        .setReleased(kafka.isReleased())
                        .setAbstains(kafka.abstains())
                        .addAllClassicProtocols(kafka.classicProtocols()));
        return record.build();
    }

    private static MemberMetadata metadata(GroupMemberRecord record) throws MalformedRecordException {
        return new MemberMetadata(
                record.hasInstanceId() ? Optional.of(new InstanceId(record.getInstanceId())) : Optional.empty(),
                record.getClientId(),
                record.getRack(),
                new Subscription(
                        List.copyOf(record.getTopicsList()),
                        record.hasTopicPattern() ? Optional.of(record.getTopicPattern()) : Optional.empty(),
                        record.hasVisibleMatches()
                                ? Optional.of(record.getVisibleMatches().getNamesList())
                                : Optional.empty()),
                record.getSessionTimeoutMillis(),
                record.getRebalanceTimeoutMillis(),
                assignor(record.getAssignor()),
                Optional.of(record.getKafka())
                        .filter(_ -> record.hasKafka())
                        .map(kafka -> new KafkaMember(
                                kafka.getClientHost(),
                                kafka.getReleased(),
                                kafka.getClassicProtocolsList(),
                                kafka.getAbstains())));
    }

    private static GroupSilenceRecord value(Silence.Overdue overdue) {
        return GroupSilenceRecord.newBuilder()
                .setSilentMillis(overdue.silentMillis())
                .setHeartbeatMillis(overdue.heartbeatMillis())
                .build();
    }

    private static Silence.Overdue overdue(GroupSilenceRecord record) {
        return new Silence.Overdue(record.getSilentMillis(), record.getHeartbeatMillis());
    }

    private static GroupOffsetRecord value(CommittedOffset offset) {
        var record = GroupOffsetRecord.newBuilder()
                .setNextOffset(offset.nextOffset())
                .setOffsetsReadInEpoch(offset.offsetsReadInEpoch())
                .setNote(offset.note())
                .setCommitTimeMillis(offset.commitMillis())
                .setMetadataIndex(offset.metadataIndex());
        offset.leaderEpoch().ifPresent(record::setLeaderEpoch);
        offset.request().ifPresent(request -> record.setRequestId(Uuids.bytes(request)));
        offset.previous().ifPresent(record::setPreviousOffset);
        return record.build();
    }

    private static CommittedOffset offset(GroupOffsetRecord record) {
        return new CommittedOffset(
                record.getNextOffset(),
                record.hasLeaderEpoch() ? OptionalInt.of(record.getLeaderEpoch()) : OptionalInt.empty(),
                record.getOffsetsReadInEpoch(),
                record.getNote(),
                record.getCommitTimeMillis(),
                record.getMetadataIndex(),
                Uuids.uuid(record.getRequestId()),
                record.hasPreviousOffset() ? OptionalLong.of(record.getPreviousOffset()) : OptionalLong.empty());
    }

    private static GroupAssignor assignor(AssignorKind kind) {
        return GroupAssignor.valueOf(ASSIGNOR_PREFIX + kind.name());
    }

    private static AssignorKind assignor(GroupAssignor assignor) throws MalformedRecordException {
        return switch (assignor) {
            case GROUP_ASSIGNOR_STICKY -> AssignorKind.STICKY;
            case GROUP_ASSIGNOR_UNIFORM -> AssignorKind.UNIFORM;
            case GROUP_ASSIGNOR_RANGE -> AssignorKind.RANGE;
            case GROUP_ASSIGNOR_UNSPECIFIED, UNRECOGNIZED ->
                throw new MalformedRecordException("a group with an assignor that this version does not know");
        };
    }
}
