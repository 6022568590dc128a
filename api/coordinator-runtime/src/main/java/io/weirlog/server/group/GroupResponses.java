package io.weirlog.server.group;

import static io.weirlog.coordinator.group.CommittedOffset.EARLIEST;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.AssignorKind;
import io.weirlog.coordinator.group.ClassicReply;
import io.weirlog.coordinator.group.ConsumerBytes;
import io.weirlog.coordinator.group.GroupError;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.InstanceId;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.v1.Assignor;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import io.weirlog.v1.CommitResult;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.DeleteOffsetsRequest;
import io.weirlog.v1.DeleteOffsetsResponse;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.FetchOffsetsResponse;
import io.weirlog.v1.GroupMember;
import io.weirlog.v1.GroupOffset;
import io.weirlog.v1.GroupState;
import io.weirlog.v1.GroupSummary;
import io.weirlog.v1.HeartbeatResponse;
import io.weirlog.v1.Leader;
import io.weirlog.v1.MemberSubscription;
import io.weirlog.v1.OffsetResetResult;
import io.weirlog.v1.Problem;
import io.weirlog.v1.SetOffsetsRequest;
import io.weirlog.v1.SetOffsetsResponse;
import io.weirlog.v1.TopicPartitions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// Converts the replies of the group state machine to protobuf.
final class GroupResponses {
    private GroupResponses() {}

    static HeartbeatResponse heartbeat(GroupReply reply, Leader coordinator, MetadataImage image) {
        var membership = (GroupReply.Membership) reply;
        var response = HeartbeatResponse.newBuilder()
                .setMemberId(membership.member().value())
                .setMemberEpoch(membership.epoch())
                .addAllAssigned(GroupTopics.messages(membership.assigned(), image))
                .addAllRevoking(GroupTopics.messages(membership.revoking(), image))
                .setHeartbeatInterval(ProtoTimes.duration(membership.heartbeatMillis()))
                .setCoordinator(coordinator);
        membership.revokeMillis().ifPresent(millis -> response.setRevokeWithin(ProtoTimes.duration(millis)));
        return response.build();
    }

    static CommitOffsetsResponse committed(CommitOffsetsRequest request, GroupReply reply, Leader coordinator) {
        var results = ((GroupReply.PartitionResults) reply).results();
        var response = CommitOffsetsResponse.newBuilder().setCoordinator(coordinator);
        for (var i = 0; i < results.size(); i++) {
            var commit = request.getOffsets(i);
            response.addResults(result(commit.getTopic(), commit.getPartition(), results.get(i), request.getGroupId()));
        }
        return response.build();
    }

    static DeleteOffsetsResponse deleted(DeleteOffsetsRequest request, GroupReply reply, Leader coordinator) {
        var results = ((GroupReply.PartitionResults) reply).results().iterator();
        var response = DeleteOffsetsResponse.newBuilder().setCoordinator(coordinator);
        for (var topic : request.getPartitionsList()) {
            for (int partition : topic.getPartitionsList()) {
                response.addResults(result(topic.getTopic(), partition, results.next(), request.getGroupId()));
            }
        }
        return response.build();
    }

    private static CommitResult result(
            String topic, int partition, Optional<GroupReply.Refused> refused, String group) {
        var result = CommitResult.newBuilder().setTopic(topic).setPartition(partition);
        refused.ifPresent(problem -> result.setProblem(problem(problem, group, topic, partition)));
        return result.build();
    }

    /// Adds the topic's name to an unknown-partition error, because the state machine knows only topic ids.
    private static Problem problem(GroupReply.Refused refused, String group, String topic, int partition) {
        var problem = GroupProblems.problem(refused, group);
        return refused.reason() != GroupError.UNKNOWN_PARTITION || topic.isEmpty()
                ? problem
                : problem.toBuilder()
                        .setMessage("there is no partition %d of a topic '%s': check topic and number"
                                .formatted(partition, ServerProblems.shortened(topic)))
                        .build();
    }

    static SetOffsetsResponse set(SetOffsetsRequest request, GroupReply reply, Leader coordinator) {
        var results = ((GroupReply.OffsetsSet) reply).results();
        var response = SetOffsetsResponse.newBuilder().setCoordinator(coordinator);
        for (var i = 0; i < results.size(); i++) {
            var reset = request.getOffsets(i);
            var result =
                    OffsetResetResult.newBuilder().setTopic(reset.getTopic()).setPartition(reset.getPartition());
            results.get(i).previous().stream().filter(offset -> offset >= 0).forEach(result::setOldOffset);
            results.get(i).now().stream().filter(offset -> offset >= 0).forEach(result::setNewOffset);
            results.get(i)
                    .refused()
                    .ifPresent(refused -> result.setProblem(
                            problem(refused, request.getGroupId(), reset.getTopic(), reset.getPartition())));
            response.addResults(result);
        }
        return response.build();
    }

    static FetchOffsetsResponse offsets(GroupReply reply, Leader coordinator, MetadataImage image) {
        var fetched = (GroupReply.Offsets) reply;
        var response =
                FetchOffsetsResponse.newBuilder().setCoordinator(coordinator).setHasGivenWay(fetched.hasGivenWay());
        fetched.offsets()
                .forEach((partition, offset) -> offset(partition, offset, image).ifPresent(response::addOffsets));
        return response.build();
    }

    /// Returns empty for an offset below -2, which means no position. [NegativeOffsets] resolves -1 and -2 later.
    private static Optional<CommittedOffset> offset(
            TopicPartition partition, io.weirlog.coordinator.group.CommittedOffset offset, MetadataImage image) {
        if (offset.nextOffset() < EARLIEST) {
            return Optional.empty();
        }
        var message = CommittedOffset.newBuilder()
                .setTopic(image.topicName(partition.topicId()))
                .setTopicId(Uuids.bytes(partition.topicId()))
                .setPartition(partition.partition())
                .setNote(offset.note())
                .setCommitTime(ProtoTimes.timestamp(offset.commitMillis()));
        if (offset.nextOffset() < 0) {
            return Optional.of(message.setNegativeOffset(offset.nextOffset()).build());
        }
        offset.leaderEpoch().ifPresent(message::setLeaderEpoch);
        if (offset.offsetsReadInEpoch() > 0) {
            message.setEpochReadFrom(offset.nextOffset() - offset.offsetsReadInEpoch());
        }
        return Optional.of(message.setNextOffset(offset.nextOffset()).build());
    }

    static GroupSummary summary(GroupReply.GroupSummary summary, Leader coordinator) {
        return GroupSummary.newBuilder()
                .setGroupId(summary.group().value())
                .setState(state(summary.state()))
                .setMembers(summary.members())
                .setGroupEpoch(summary.epoch())
                .setCoordinator(coordinator)
                .build();
    }

    private static GroupState state(GroupReply.GroupState state) {
        return switch (state) {
            case EMPTY -> GroupState.GROUP_STATE_EMPTY;
            case STABLE -> GroupState.GROUP_STATE_STABLE;
            case RECONCILING -> GroupState.GROUP_STATE_RECONCILING;
        };
    }

    private static Assignor assignor(AssignorKind kind) {
        return switch (kind) {
            case STICKY -> Assignor.ASSIGNOR_STICKY;
            case UNIFORM -> Assignor.ASSIGNOR_UNIFORM;
            case RANGE -> Assignor.ASSIGNOR_RANGE;
        };
    }

    static DescribeGroupResponse described(GroupReply reply, Leader coordinator, MetadataImage image) {
        var group = ((GroupReply.Described) reply).group();
        var response = DescribeGroupResponse.newBuilder()
                .setGroupId(group.summary().group().value())
                .setState(state(group.summary().state()))
                .setReason(group.reason())
                .setGroupEpoch(group.summary().epoch())
                .setAssignor(assignor(group.meta().assignor()))
                .setCoordinator(coordinator);
        group.delays().forEach(delay -> response.addDelays(GroupDelays.message(delay, image)));
        group.meta().emptySinceMillis().ifPresent(millis -> response.setEmptySince(ProtoTimes.timestamp(millis)));
        Map<TopicPartition, String> owners = new HashMap<>();
        for (var member : group.members()) {
            response.addMembers(member(member, image));
            member.current()
                    .assigned()
                    .keySet()
                    .forEach(partition -> owners.put(partition, member.member().value()));
        }
        for (var member : group.classicMembers()) {
            var assigned = assigned(member, image);
            response.addMembers(member(member, group.summary().epoch(), GroupTopics.messages(assigned, image)));
            assigned.forEach(partition -> owners.put(partition, member.member().value()));
        }
        var partitions = new TreeSet<>(owners.keySet());
        partitions.addAll(group.offsets().keySet());
        for (var partition : partitions) {
            var offset = GroupOffset.newBuilder()
                    .setTopic(image.topicName(partition.topicId()))
                    .setTopicId(Uuids.bytes(partition.topicId()))
                    .setPartition(partition.partition())
                    .setMemberId(owners.getOrDefault(partition, ""));
            Optional.ofNullable(group.offsets().get(partition))
                    .flatMap(committed -> offset(partition, committed, image))
                    .ifPresent(offset::setCommitted);
            response.addOffsets(offset);
        }
        return response.build();
    }

    /// Returns no partitions for other protocol types than `consumer`, and for bytes of another form.
    private static NavigableSet<TopicPartition> assigned(ClassicReply.MemberDescription member, MetadataImage image) {
        return ConsumerBytes.assignment(
                        member.assignment(),
                        name -> image.topic(name)
                                .map(topic -> new Topics.Topic(
                                        topic.id(), topic.partitions().size())))
                .filter(_ -> member.metadata().protocolType().equals(ConsumerBytes.PROTOCOL_TYPE))
                .map(ConsumerBytes.Assignment::partitions)
                .orElseGet(TreeSet::new);
    }

    private static GroupMember member(GroupReply.MemberDescription member, MetadataImage image) {
        var metadata = member.metadata();
        var subscription = MemberSubscription.newBuilder()
                .addAllTopics(metadata.subscription().topics())
                .setClientId(metadata.clientId())
                .setRack(metadata.rack())
                .setSessionTimeout(ProtoTimes.duration(metadata.sessionMillis()))
                .setRebalanceTimeout(ProtoTimes.duration(metadata.rebalanceMillis()))
                .setAssignor(assignor(metadata.assignor()));
        metadata.subscription().pattern().ifPresent(subscription::setTopicPattern);
        return GroupMember.newBuilder()
                .setMemberId(member.member().value())
                .setInstanceId(
                        metadata.instance().map(instance -> instance.value()).orElse(""))
                .setMemberEpoch(member.current().epoch())
                .setSubscription(subscription)
                .addAllAssigned(GroupTopics.messages(member.current().assigned().keySet(), image))
                .addAllRevoking(GroupTopics.messages(member.current().revoking().keySet(), image))
                .addAllTarget(GroupTopics.messages(member.target(), image))
                .setSilentFor(ProtoTimes.duration(member.silentMillis()))
                .setHost(member.host())
                .build();
    }

    /// Describes a member of a classic group with the fields that this API has.
    private static GroupMember member(
            ClassicReply.MemberDescription member, int generation, List<TopicPartitions> assigned) {
        var metadata = member.metadata();
        return GroupMember.newBuilder()
                .setMemberId(member.member().value())
                .setInstanceId(metadata.instance().map(InstanceId::value).orElse(""))
                .setMemberEpoch(generation)
                .addAllAssigned(assigned)
                .addAllTarget(assigned)
                .setSubscription(MemberSubscription.newBuilder()
                        .addAllTopics(metadata.topics())
                        .setClientId(metadata.clientId())
                        .setSessionTimeout(ProtoTimes.duration(metadata.sessionMillis()))
                        .setRebalanceTimeout(ProtoTimes.duration(metadata.rebalanceMillis())))
                .setSilentFor(ProtoTimes.duration(member.silentMillis()))
                .setHost(metadata.clientHost())
                .build();
    }
}
