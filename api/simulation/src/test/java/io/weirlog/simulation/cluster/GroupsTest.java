package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.refusal;
import static io.weirlog.server.fixture.SomeRequests.leaveRequest;
import static io.weirlog.server.fixture.SomeRequests.partitionsRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Duration;
import io.grpc.StatusRuntimeException;
import io.weirlog.server.InternalTopics;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.DeleteGroupRequest;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.GroupState;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.HeartbeatResponse;
import io.weirlog.v1.ListGroupsRequest;
import io.weirlog.v1.MemberSubscription;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.OffsetReset;
import io.weirlog.v1.SetOffsetsRequest;
import io.weirlog.v1.StartPosition;
import io.weirlog.v1.TopicPartitions;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Groups through the service for clients that fetch by themselves: over several brokers, any of which is asked.
@VirtualTime
class GroupsTest {
    private static final int PARTITIONS = 6;
    private static final String TOPIC = "letters";
    private static final String GROUP = "readers";

    /// A member that owns whatever it may.
    private static final class Member {
        private final GroupsServiceGrpc.GroupsServiceBlockingStub groups;
        private HeartbeatResponse last = HeartbeatResponse.getDefaultInstance();

        Member(VirtualNode node) {
            groups = node.groups();
        }

        Member heartbeat() {
            var request = HeartbeatRequest.newBuilder()
                    .setGroupId(GROUP)
                    .setMemberId(last.getMemberId())
                    .setMemberEpoch(last.getMemberEpoch())
                    .addAllOwned(last.getAssignedList())
                    .setMaxWait(Duration.newBuilder().setNanos(200_000_000));
            if (last.getMemberEpoch() == 0) {
                request.setSubscription(MemberSubscription.newBuilder()
                        .addTopics(TOPIC)
                        .setSessionTimeout(Duration.newBuilder().setSeconds(20)));
            }
            last = groups.withDeadlineAfter(20, TimeUnit.SECONDS).heartbeat(request.build());
            return this;
        }

        Set<Integer> partitions() {
            var all = new TreeSet<Integer>();
            for (var topic : last.getAssignedList()) {
                assertEquals(TOPIC, topic.getTopic());
                all.addAll(topic.getPartitionsList());
            }
            return all;
        }
    }

    private static List<Member> settled(List<Member> members) {
        var share = PARTITIONS / members.size();
        await(() -> {
            members.forEach(Member::heartbeat);
            return members.stream().allMatch(member -> member.partitions().size() == share);
        });
        return members;
    }

    private static CommitOffsetsRequest.Builder commit(Member member, int partition, long offset) {
        return CommitOffsetsRequest.newBuilder()
                .setGroupId(GROUP)
                .setMemberId(member.last.getMemberId())
                .setMemberEpoch(member.last.getMemberEpoch())
                .addOffsets(OffsetCommit.newBuilder()
                        .setTopic(TOPIC)
                        .setPartition(partition)
                        .setNextOffset(offset)
                        .setNote("done"));
    }

    @Test
    void membersOfAllBrokersShareThePartitions() {
        var cluster = VirtualCluster.ofThree(TOPIC, PARTITIONS);
        var members = new ArrayList<Member>();
        for (int id = 1; id <= 3; id++) {
            members.add(new Member(cluster.node(id)));
            if (id != 2) {
                settled(members);
            }
        }
        var all = new TreeSet<Integer>();
        members.forEach(member -> member.partitions()
                .forEach(partition -> assertTrue(all.add(partition), "two own partition " + partition)));
        assertEquals(PARTITIONS, all.size());
        var group = cluster.node(2)
                .groups()
                .describeGroup(
                        DescribeGroupRequest.newBuilder().setGroupId(GROUP).build());
        assertEquals(GroupState.GROUP_STATE_STABLE, group.getState(), group::toString);
        assertEquals(3, group.getMembersCount());
        assertEquals("", group.getReason());

        var leaving = members.removeFirst();
        cluster.node(3).groups().leave(leaveRequest(GROUP, leaving.last.getMemberId(), leaving.last.getMemberEpoch()));
        settled(members);
        var gone = assertThrows(StatusRuntimeException.class, leaving::heartbeat);
        assertEquals(
                ErrorReason.ERROR_REASON_UNKNOWN_MEMBER,
                Problems.fromThrowable(gone).getReason());
    }

    @Test
    @Tag("slow")
    void committedOffsetsSurviveTheCoordinator() {
        var cluster = VirtualCluster.ofThree(TOPIC, PARTITIONS);
        var member = settled(List.of(new Member(cluster.node(1)))).getFirst();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            cluster.node(2).append(TOPIC, partition, "a", "b", "c");
            var committed = cluster.node(partition % 3 + 1)
                    .groups()
                    .commitOffsets(commit(member, partition, 2).build());
            assertFalse(committed.getResults(0).hasProblem(), committed::toString);
        }
        int coordinator = member.last.getCoordinator().getBrokerId();
        int other = coordinator % 3 + 1;
        cluster.stop(coordinator);
        var offsets = cluster.node(other)
                .groups()
                .fetchOffsets(FetchOffsetsRequest.newBuilder().setGroupId(GROUP).build());
        assertEquals(PARTITIONS, offsets.getOffsetsCount());
        offsets.getOffsetsList().forEach(offset -> {
            assertEquals(2, offset.getNextOffset());
            assertEquals("done", offset.getNote());
        });
        var request = DescribeGroupRequest.newBuilder().setGroupId(GROUP).build();
        var described = cluster.node(other).groups().describeGroup(request).getOffsetsList();
        assertEquals(PARTITIONS, described.size());
        described.forEach(offset -> assertEquals(1, offset.getLagRecords(), offset::toString));
    }

    @Test
    @Tag("slow")
    void toolsListResetAndDelete() {
        var cluster = VirtualCluster.ofThree(TOPIC, PARTITIONS);
        cluster.node(1).append(TOPIC, 0, "a", "b", "c", "d");
        var groups = cluster.node(3).groups();
        var set = groups.setOffsets(SetOffsetsRequest.newBuilder()
                .setGroupId(GROUP)
                .addOffsets(OffsetReset.newBuilder()
                        .setTopic(TOPIC)
                        .setPosition(StartPosition.newBuilder().setLatest(StartPosition.Latest.getDefaultInstance())))
                .build());
        assertEquals(PARTITIONS, set.getResultsCount());
        assertEquals(4, set.getResults(0).getNewOffset());
        var back = groups.setOffsets(SetOffsetsRequest.newBuilder()
                .setGroupId(GROUP)
                .addOffsets(
                        OffsetReset.newBuilder().setTopic(TOPIC).setPartition(0).setShiftBy(-3))
                .build());
        assertEquals(4, back.getResults(0).getOldOffset());
        assertEquals(1, back.getResults(0).getNewOffset());
        var listed = cluster.node(2).groups().listGroups(ListGroupsRequest.getDefaultInstance());
        assertEquals(
                List.of(GROUP),
                listed.getGroupsList().stream().map(group -> group.getGroupId()).toList());
        assertEquals(GroupState.GROUP_STATE_EMPTY, listed.getGroups(0).getState());
        groups.deleteGroup(DeleteGroupRequest.newBuilder().setGroupId(GROUP).build());
        assertEquals(
                0, groups.listGroups(ListGroupsRequest.getDefaultInstance()).getGroupsCount());
    }

    @Test
    void nonsenseIsRefusedByName() {
        var cluster = VirtualCluster.ofThree(TOPIC, PARTITIONS);
        var groups = cluster.node(1).groups();
        assertEquals(
                ErrorReason.ERROR_REASON_INVALID_GROUP,
                refusal(() -> groups.heartbeat(HeartbeatRequest.newBuilder()
                        .setGroupId("")
                        .setSubscription(MemberSubscription.newBuilder().addTopics(TOPIC))
                        .build())));
        assertEquals(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                refusal(() -> groups.heartbeat(
                        HeartbeatRequest.newBuilder().setGroupId(GROUP).build())));
        var member = settled(List.of(new Member(cluster.node(2)))).getFirst();
        assertEquals(
                ErrorReason.ERROR_REASON_GROUP_NOT_EMPTY,
                refusal(() -> groups.deleteGroup(
                        DeleteGroupRequest.newBuilder().setGroupId(GROUP).build())));
        var stale = commit(member, 0, 1).setMemberEpoch(member.last.getMemberEpoch() + 1);
        var unknown = commit(member, 0, 1).setMemberId("nobody");
        for (var wrong : List.of(stale, unknown)) {
            var reason = committedOrRefused(groups, wrong.build());
            assertTrue(
                    reason == ErrorReason.ERROR_REASON_STALE_MEMBER_EPOCH
                            || reason == ErrorReason.ERROR_REASON_UNKNOWN_MEMBER,
                    reason::toString);
        }
        assertEquals(
                ErrorReason.ERROR_REASON_POLICY_VIOLATION,
                refusal(() -> cluster.node(3).append(InternalTopics.OFFSETS, 0, "mischief")));
        assertEquals(
                ErrorReason.ERROR_REASON_POLICY_VIOLATION,
                refusal(() -> cluster.node(3).deleteTopic(InternalTopics.OFFSETS)));
        assertEquals(
                ErrorReason.ERROR_REASON_POLICY_VIOLATION,
                refusal(() -> cluster.node(3).admin().createPartitions(partitionsRequest(InternalTopics.OFFSETS, 32))));
        assertEquals(
                ErrorReason.ERROR_REASON_POLICY_VIOLATION,
                refusal(() -> cluster.node(3)
                        .admin()
                        .alterTopic(AlterTopicRequest.newBuilder()
                                .setName(InternalTopics.OFFSETS)
                                .addDeleteConfigs("cleanup.policy")
                                .build())));
        assertEquals(
                0,
                groups.fetchOffsets(FetchOffsetsRequest.newBuilder()
                                .setGroupId(GROUP)
                                .addPartitions(TopicPartitions.newBuilder()
                                        .setTopic(TOPIC)
                                        .addPartitions(0))
                                .build())
                        .getOffsetsCount());
    }

    /// Topics that were deleted while a client read them do not keep it from committing the others.
    @Test
    @Tag("slow")
    void unknownPartitionsAreRefusedByThemselves() {
        var node = new VirtualCluster(1, 1).startAll().node(1);
        node.createTopic(TOPIC, 1, Map.of());
        var request = CommitOffsetsRequest.newBuilder().setGroupId(GROUP);
        for (var topic : List.of("gone", TOPIC, "gone-too")) {
            request.addOffsets(OffsetCommit.newBuilder().setTopic(topic));
        }
        request.addOffsets(OffsetCommit.newBuilder().setTopic(TOPIC).setPartition(-1));
        var results = node.groups().commitOffsets(request.build()).getResultsList();
        assertFalse(results.get(1).hasProblem(), results::toString);
        for (var unknown : List.of(results.get(0), results.get(2), results.get(3))) {
            assertEquals(
                    ErrorReason.ERROR_REASON_UNKNOWN_PARTITION,
                    unknown.getProblem().getReason());
            var named = "partition " + unknown.getPartition() + " of a topic '" + unknown.getTopic() + "'";
            assertTrue(unknown.getProblem().getMessage().contains(named), unknown::toString);
        }
    }

    private static ErrorReason committedOrRefused(
            GroupsServiceGrpc.GroupsServiceBlockingStub groups, CommitOffsetsRequest request) {
        try {
            return groups.commitOffsets(request).getResults(0).getProblem().getReason();
        } catch (StatusRuntimeException e) {
            return Problems.fromThrowable(e).getReason();
        }
    }
}
