package io.weirlog.client;

import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.DeleteGroupRequest;
import io.weirlog.v1.DeleteGroupResponse;
import io.weirlog.v1.DeleteOffsetsRequest;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.GroupMember;
import io.weirlog.v1.GroupOffset;
import io.weirlog.v1.GroupSummary;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.ListGroupsRequest;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.OffsetReset;
import io.weirlog.v1.OffsetResetResult;
import io.weirlog.v1.Problem;
import io.weirlog.v1.SetOffsetsRequest;
import io.weirlog.v1.TopicPartitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Inspects consumer groups and sets their offsets. Every call blocks for at most the client's request timeout and
/// throws a [WeirlogException] if it fails. Thread-safe.
public final class Groups {
    private static final int COMMITS_PER_REQUEST = 1_000;

    private final UnaryCalls calls;
    private final Duration timeout;
    private final boolean anyId;

    Groups(UnaryCalls calls) {
        this(calls, false);
    }

    private Groups(UnaryCalls calls, boolean anyId) {
        this.anyId = anyId;
        this.calls = calls;
        this.timeout = calls.connections().config().requestTimeout();
    }

    /// Returns a view whose [#commit] and [#committed] accept all of Kafka's group ids, such as the empty one.
    /// It is meant for moving groups from Kafka.
    public Groups withAnyId() {
        return new Groups(calls, true);
    }

    /// Lists all groups whose coordinators are reachable.
    public GroupList list() {
        var groups = new ArrayList<GroupListing>();
        var problems = new ArrayList<Problem>();
        var request = ListGroupsRequest.getDefaultInstance();
        for (var page : calls.pages(GroupsServiceGrpc.getListGroupsMethod(), request, timeout)) {
            page.getGroupsList().forEach(group -> groups.add(listing(group)));
            problems.addAll(page.getProblemsList());
        }
        return new GroupList(groups, FromProto.unreachable(problems));
    }

    /// @throws WeirlogException `UNKNOWN_GROUP`
    public GroupDescription describe(String group) {
        var request = DescribeGroupRequest.newBuilder().setGroupId(group).build();
        return description(calls.call(GroupsServiceGrpc.getDescribeGroupMethod(), request, timeout));
    }

    /// Returns the group's committed offsets by partition.
    ///
    /// @throws WeirlogException `UNKNOWN_GROUP`
    public Map<PartitionRef, GroupPosition> committed(String group) {
        var request = FetchOffsetsRequest.newBuilder()
                .setGroupId(group)
                .setAnyGroupId(anyId)
                .build();
        var offsets = new TreeMap<PartitionRef, GroupPosition>();
        for (var offset : calls.call(GroupsServiceGrpc.getFetchOffsetsMethod(), request, timeout)
                .getOffsetsList()) {
            offsets.put(
                    new PartitionRef(offset.getTopic(), offset.getPartition()),
                    new GroupPosition(offset.getNextOffset(), offset.getNote()));
        }
        return offsets;
    }

    /// Commits offsets for a group without members, and creates the group if needed. Each partition succeeds or fails
    /// independently.
    ///
    /// @return the errors of the rejected partitions, such as `OFFSET_OUT_OF_RANGE` for an offset beyond the end
    /// @throws WeirlogException if the group has members, or cannot be reached
    public Map<PartitionRef, WeirlogException> commit(String group, Map<PartitionRef, GroupPosition> positions) {
        var refused = new TreeMap<PartitionRef, WeirlogException>();
        var all = List.copyOf(positions.entrySet());
        for (var from = 0; from < all.size(); from += COMMITS_PER_REQUEST) {
            var request = CommitOffsetsRequest.newBuilder()
                    .setGroupId(group)
                    .setAnyGroupId(anyId)
                    .setRequestId(ToProto.newRequestId());
            for (var position : all.subList(from, Math.min(all.size(), from + COMMITS_PER_REQUEST))) {
                request.addOffsets(OffsetCommit.newBuilder()
                        .setTopic(position.getKey().topic())
                        .setPartition(position.getKey().partition())
                        .setNextOffset(position.getValue().nextOffset())
                        .setNote(position.getValue().note()));
            }
            for (var result : calls.call(GroupsServiceGrpc.getCommitOffsetsMethod(), request.build(), timeout)
                    .getResultsList()) {
                if (result.hasProblem()) {
                    refused.put(
                            new PartitionRef(result.getTopic(), result.getPartition()),
                            WeirlogException.of(result.getProblem()));
                }
            }
        }
        return refused;
    }

    /// Deletes a group's offsets in topics that its members do not read. A missing offset is no error.
    ///
    /// @throws WeirlogException for the first refused partition; the offsets of others may have been deleted
    public void deleteOffsets(String group, Collection<PartitionRef> partitions) {
        var all = List.copyOf(partitions);
        for (var from = 0; from < all.size(); from += COMMITS_PER_REQUEST) {
            var request = DeleteOffsetsRequest.newBuilder().setGroupId(group);
            for (var one : all.subList(from, Math.min(all.size(), from + COMMITS_PER_REQUEST))) {
                request.addPartitionsBuilder().setTopic(one.topic()).addPartitions(one.partition());
            }
            for (var result : calls.call(GroupsServiceGrpc.getDeleteOffsetsMethod(), request.build(), timeout)
                    .getResultsList()) {
                if (result.hasProblem()) {
                    throw WeirlogException.of(result.getProblem());
                }
            }
        }
    }

    /// Deletes a group without members, with its offsets.
    ///
    /// @throws WeirlogException `UNKNOWN_GROUP`, `GROUP_NOT_EMPTY`
    public void delete(String group) {
        var request = DeleteGroupRequest.newBuilder().setGroupId(group).build();
        calls.call(
                GroupsServiceGrpc.getDeleteGroupMethod(),
                request,
                timeout,
                problem -> problem.getReason() == ErrorReason.ERROR_REASON_UNKNOWN_GROUP
                        ? Optional.of(DeleteGroupResponse.getDefaultInstance())
                        : Optional.empty());
    }

    /// Resets the offsets of a group without members, and creates the group if needed. Returns one outcome for each
    /// partition, ordered by topic and partition. If one partition cannot be moved, all are refused.
    ///
    /// @throws WeirlogException `GROUP_NOT_EMPTY`, `UNKNOWN_TOPIC`
    public List<SeekOutcome> seek(String group, Collection<GroupSeek> seeks) {
        return seek(group, seeks, false);
    }

    /// Returns what [#seek] would do, and changes nothing.
    public List<SeekOutcome> planSeek(String group, Collection<GroupSeek> seeks) {
        return seek(group, seeks, true);
    }

    private List<SeekOutcome> seek(String group, Collection<GroupSeek> seeks, boolean validateOnly) {
        var request = SetOffsetsRequest.newBuilder()
                .setGroupId(group)
                .setValidateOnly(validateOnly)
                .setRequestId(ToProto.newRequestId());
        seeks.forEach(seek -> request.addOffsets(reset(seek)));
        return calls.call(GroupsServiceGrpc.getSetOffsetsMethod(), request.build(), timeout).getResultsList().stream()
                .map(Groups::outcome)
                .toList();
    }

    private static OffsetReset reset(GroupSeek seek) {
        var reset = OffsetReset.newBuilder().setTopic(seek.topic());
        seek.partition().ifPresent(reset::setPartition);
        if (seek.to() instanceof SeekTo.Position to) {
            reset.setPosition(ToProto.start(to.position()));
        } else if (seek.to() instanceof SeekTo.Age to) {
            reset.setAge(ToProto.duration(to.age()));
        } else if (seek.to() instanceof SeekTo.Shift to) {
            reset.setShiftBy(to.records());
        }
        return reset.build();
    }

    private static SeekOutcome outcome(OffsetResetResult result) {
        return new SeekOutcome(
                new PartitionRef(result.getTopic(), result.getPartition()),
                result.hasOldOffset() ? OptionalLong.of(result.getOldOffset()) : OptionalLong.empty(),
                result.hasNewOffset() ? OptionalLong.of(result.getNewOffset()) : OptionalLong.empty(),
                result.hasProblem() ? Optional.of(WeirlogException.of(result.getProblem())) : Optional.empty());
    }

    private static GroupListing listing(GroupSummary group) {
        return new GroupListing(
                group.getGroupId(),
                state(group.getState()),
                group.getMembers(),
                FromProto.leader(group.getCoordinator()));
    }

    private static GroupDescription description(DescribeGroupResponse group) {
        return new GroupDescription(
                group.getGroupId(),
                state(group.getState()),
                group.getReason(),
                FromProto.leader(group.getCoordinator()),
                group.getMembersList().stream().map(Groups::member).toList(),
                group.getOffsetsList().stream()
                        // Skip the offsets of deleted topics.
                        .filter(offset -> !offset.getTopic().isEmpty())
                        .map(Groups::partition)
                        .toList());
    }

    private static GroupState state(io.weirlog.v1.GroupState state) {
        return switch (state) {
            case GROUP_STATE_EMPTY -> GroupState.EMPTY;
            case GROUP_STATE_STABLE -> GroupState.STABLE;
            case GROUP_STATE_RECONCILING -> GroupState.RECONCILING;
            case GROUP_STATE_UNSPECIFIED, UNRECOGNIZED -> GroupState.UNKNOWN;
        };
    }

    private static GroupDescription.Member member(GroupMember member) {
        return new GroupDescription.Member(
                member.getMemberId(),
                present(member.getInstanceId()),
                member.getSubscription().getClientId(),
                member.getMemberEpoch(),
                partitions(member.getAssignedList()),
                partitions(member.getRevokingList()));
    }

    private static GroupDescription.Partition partition(GroupOffset offset) {
        return new GroupDescription.Partition(
                new PartitionRef(offset.getTopic(), offset.getPartition()),
                offset.hasCommitted() ? OptionalLong.of(offset.getCommitted().getNextOffset()) : OptionalLong.empty(),
                offset.hasHighWatermark() ? OptionalLong.of(offset.getHighWatermark()) : OptionalLong.empty(),
                offset.hasLagRecords() ? OptionalLong.of(offset.getLagRecords()) : OptionalLong.empty(),
                offset.hasLagAge() ? Optional.of(FromProto.duration(offset.getLagAge())) : Optional.empty(),
                present(offset.getMemberId()));
    }

    private static Optional<String> present(String text) {
        return Optional.of(text).filter(some -> !some.isEmpty());
    }

    private static List<PartitionRef> partitions(List<TopicPartitions> topics) {
        return topics.stream()
                .flatMap(topic -> topic.getPartitionsList().stream()
                        .map(partition -> new PartitionRef(topic.getTopic(), partition)))
                .toList();
    }
}
