package io.weirlog.server.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.ClassicMetadata;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupRecord;
import io.weirlog.coordinator.group.InstanceId;
import io.weirlog.coordinator.group.OpaqueBytes;
import io.weirlog.storage.v1.GroupClassicMemberRecord;
import io.weirlog.storage.v1.GroupClassicRecord;
import java.util.Optional;
import java.util.Set;

/// The values of the records that store a classic group and its members.
final class ClassicValues {
    private ClassicValues() {}

    static GroupClassicRecord encode(GroupRecord.ClassicChanged classic) {
        var record =
                GroupClassicRecord.newBuilder().setProtocol(classic.protocol()).setStable(classic.isStable());
        classic.leader().ifPresent(leader -> record.setLeaderId(leader.value()));
        return record.build();
    }

    static GroupRecord group(GroupId group, ByteString value) throws InvalidProtocolBufferException {
        var record = GroupClassicRecord.parseFrom(value);
        return new GroupRecord.ClassicChanged(
                group,
                record.getProtocol(),
                record.hasLeaderId() ? Optional.of(new MemberId(record.getLeaderId())) : Optional.empty(),
                record.getStable());
    }

    static GroupClassicMemberRecord encode(GroupRecord.ClassicMemberChanged member) {
        var metadata = member.metadata();
        var record = GroupClassicMemberRecord.newBuilder()
                .setClientId(metadata.clientId())
                .setClientHost(metadata.clientHost())
                .setSessionTimeoutMillis(metadata.sessionMillis())
                .setRebalanceTimeoutMillis(metadata.rebalanceMillis())
                .setProtocolType(metadata.protocolType())
                .addAllTopics(metadata.topics())
                .setAssignment(bytes(member.assignment()))
                .setAbsent(member.isAbsent());
        metadata.instance().ifPresent(instance -> record.setInstanceId(instance.value()));
        metadata.protocols()
                .forEach(one -> record.addProtocolsBuilder().setName(one.name()).setMetadata(bytes(one.metadata())));
        return record.build();
    }

    static GroupRecord member(GroupId group, MemberId member, ByteString value) throws InvalidProtocolBufferException {
        var record = GroupClassicMemberRecord.parseFrom(value);
        var metadata = new ClassicMetadata(
                record.hasInstanceId() ? Optional.of(new InstanceId(record.getInstanceId())) : Optional.empty(),
                record.getClientId(),
                record.getClientHost(),
                record.getSessionTimeoutMillis(),
                record.getRebalanceTimeoutMillis(),
                record.getProtocolType(),
                record.getProtocolsList().stream()
                        .map(one -> new ClassicMetadata.Protocol(one.getName(), bytes(one.getMetadata())))
                        .toList(),
                Set.copyOf(record.getTopicsList()));
        return new GroupRecord.ClassicMemberChanged(
                group, member, metadata, bytes(record.getAssignment()), record.getAbsent());
    }

    private static ByteString bytes(OpaqueBytes bytes) {
        return ByteString.copyFrom(bytes.toArray());
    }

    private static OpaqueBytes bytes(ByteString bytes) {
        return OpaqueBytes.of(bytes.toByteArray());
    }
}
