package io.weirlog.server.grpc.group;

import io.weirlog.server.security.CallRights;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.FetchOffsetsResponse;
import io.weirlog.v1.GroupMember;
import io.weirlog.v1.TopicPartitions;
import java.util.List;

/// Removes the topics that the caller may not see from answers about groups.
final class VisibleOffsets {
    private VisibleOffsets() {}

    static FetchOffsetsResponse of(FetchOffsetsResponse offsets, CallRights rights) {
        return rights.seeAll()
                ? offsets
                : offsets.toBuilder()
                        .clearOffsets()
                        .addAllOffsets(offsets.getOffsetsList().stream()
                                .filter(offset -> rights.seesTopic(offset.getTopic()))
                                .toList())
                        .build();
    }

    static DescribeGroupResponse of(DescribeGroupResponse group, CallRights rights) {
        return rights.seeAll()
                ? group
                : group.toBuilder()
                        .clearOffsets()
                        .addAllOffsets(group.getOffsetsList().stream()
                                .filter(offset -> rights.seesTopic(offset.getTopic()))
                                .toList())
                        .clearDelays()
                        .addAllDelays(group.getDelaysList().stream()
                                .map(delay -> delay.toBuilder()
                                        .clearPartitions()
                                        .addAllPartitions(of(delay.getPartitionsList(), rights))
                                        .build())
                                .toList())
                        .clearMembers()
                        .addAllMembers(group.getMembersList().stream()
                                .map(member -> of(member, rights))
                                .toList())
                        .build();
    }

    private static GroupMember of(GroupMember member, CallRights rights) {
        var subscription = member.getSubscription();
        return member.toBuilder()
                .setSubscription(subscription.toBuilder()
                        .clearTopics()
                        .addAllTopics(subscription.getTopicsList().stream()
                                .filter(rights::seesTopic)
                                .toList()))
                .clearAssigned()
                .addAllAssigned(of(member.getAssignedList(), rights))
                .clearRevoking()
                .addAllRevoking(of(member.getRevokingList(), rights))
                .clearTarget()
                .addAllTarget(of(member.getTargetList(), rights))
                .build();
    }

    private static List<TopicPartitions> of(List<TopicPartitions> partitions, CallRights rights) {
        return partitions.stream()
                .filter(topic -> rights.seesTopic(topic.getTopic()))
                .toList();
    }
}
