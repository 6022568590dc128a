package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.GroupOptions;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.DeleteGroupRequest;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.GroupOffset;
import io.weirlog.v1.GroupSummary;
import io.weirlog.v1.ListGroupsRequest;
import io.weirlog.v1.OffsetReset;
import io.weirlog.v1.SetOffsetsRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Requests about groups that Kafka judges otherwise than gRPC does, and how gRPC clients see their results.
@Timeout(120)
class GroupRulesTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = KafkaSetup.sharedNode();

    private static final Set<Errors> TRANSIENT =
            Set.of(Errors.NOT_COORDINATOR, Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.COORDINATOR_NOT_AVAILABLE);

    private final TestNode node = SHARED.get();

    @AutoClose
    private Wire client;

    @BeforeEach
    void connect() throws IOException {
        client = Wire.to(node);
        ask(ApiKeys.FIND_COORDINATOR, 3, new FindCoordinatorRequestData().setKey("any"));
    }

    /// Asks again while the coordinator is not ready.
    private AbstractResponse ask(ApiKeys key, int version, ApiMessage request) {
        var answer = new AtomicReference<AbstractResponse>();
        await(() -> {
            try {
                var response = client.ask(key, version, request);
                answer.set(response);
                return response.errorCounts().keySet().stream().noneMatch(TRANSIENT::contains);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return Objects.requireNonNull(answer.get());
    }

    private static Errors error(AbstractResponse response) {
        return response.errorCounts().keySet().stream()
                .filter(error -> error != Errors.NONE)
                .findFirst()
                .orElse(Errors.NONE);
    }

    /// Commits the offsets for the partitions 0, 1 and so on.
    private Errors commit(String group, String topic, long... offsets) {
        var partitions = new ArrayList<OffsetCommitRequestPartition>();
        for (var offset : offsets) {
            partitions.add(new OffsetCommitRequestPartition()
                    .setPartitionIndex(partitions.size())
                    .setCommittedOffset(offset));
        }
        var request = GroupSamples.commit(group, "", -1, 0);
        request.topics().getFirst().setName(topic).setPartitions(partitions);
        return error(ask(ApiKeys.OFFSET_COMMIT, 9, request));
    }

    private List<Long> fetch(String group) {
        var request = GroupSamples.fetch(group, 7).setTopics(null);
        var fetched = (OffsetFetchResponse) ask(ApiKeys.OFFSET_FETCH, 7, request);
        assertEquals(Errors.NONE, error(fetched));
        return fetched.group(group).topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> partition.committedOffset())
                .toList();
    }

    private DescribeGroupResponse describe(String group) {
        return node.groups()
                .describeGroup(
                        DescribeGroupRequest.newBuilder().setGroupId(group).build());
    }

    /// The static member `pod-0` joins a classic group.
    private JoinGroupResponseData join(String group) {
        var request = GroupSamples.join(group, "")
                .setProtocolType("consumer")
                .setGroupInstanceId("pod-0")
                .setRebalanceTimeoutMs(1_000);
        return (JoinGroupResponseData) ask(ApiKeys.JOIN_GROUP, 9, request).data();
    }

    private void assign(String group, JoinGroupResponseData member, TopicPartition... partitions) {
        var assignment = Utils.toArray(ConsumerProtocol.serializeAssignment(new Assignment(List.of(partitions))));
        var request = new SyncGroupRequestData()
                .setGroupId(group)
                .setMemberId(member.memberId())
                .setGenerationId(member.generationId())
                .setAssignments(List.of(new SyncGroupRequestAssignment()
                        .setMemberId(member.memberId())
                        .setAssignment(assignment)));
        assertEquals(Errors.NONE, error(ask(ApiKeys.SYNC_GROUP, 3, request)));
    }

    @Test
    void aCommitInATransactionIsAnonymousOnlyWithoutGenerationAndIds() {
        var group = SHARED.name("fenced");
        node.create(group, 1);
        var lookup = new FindCoordinatorRequestData()
                .setKeyType(CoordinatorType.TRANSACTION.id())
                .setKey(group);
        ask(ApiKeys.FIND_COORDINATOR, 3, lookup);
        var init = new InitProducerIdRequestData().setTransactionalId(group).setTransactionTimeoutMs(60_000);
        var producer = (InitProducerIdResponseData)
                ask(ApiKeys.INIT_PRODUCER_ID, 4, init).data();
        var request = new TxnOffsetCommitRequestData()
                .setTransactionalId(group)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setGroupId(group)
                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                        .setName(group)
                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition()))));
        assertEquals(Errors.NONE, commit(request, -1, "any", null), "the group has no members");
        var replaced = join(group);
        assign(group, replaced);
        var member = join(group);
        assertEquals(Errors.FENCED_INSTANCE_ID, commit(request, -1, replaced.memberId(), "pod-0"));
        assertEquals(Errors.UNKNOWN_MEMBER_ID, commit(request, -1, replaced.memberId(), null));
        assertEquals(Errors.FENCED_INSTANCE_ID, commit(request, -1, "", "pod-0"));
        assertEquals(Errors.ILLEGAL_GENERATION, commit(request, -1, member.memberId(), "pod-0"));
        assertEquals(Errors.NONE, commit(request, member.generationId(), member.memberId(), "pod-0"));
        assertEquals(Errors.NONE, commit(request, -1, "", null));
    }

    private Errors commit(
            TxnOffsetCommitRequestData request, int generation, String member, @Nullable String instance) {
        request.setGenerationIdOrMemberEpoch(generation).setMemberId(member).setGroupInstanceId(instance);
        return error(ask(ApiKeys.TXN_OFFSET_COMMIT, 5, request));
    }

    @Test
    void allOffsetsOfAGroupComeInTheOrderOfTheirPartitions() {
        var group = SHARED.name("sorted");
        node.create(group, 12);
        var offsets = LongStream.range(0, 12).toArray();
        assertEquals(Errors.NONE, commit(group, group, offsets));
        assertEquals(LongStream.of(offsets).boxed().toList(), fetch(group));
    }

    @Test
    void negativeOffsetsAreStoredAndStandForTheEndsOfThePartition() {
        var group = SHARED.name("negative");
        node.create(group, 3);
        for (int partition = 0; partition < 3; partition++) {
            node.append(group, partition, partition + "a", partition + "b");
        }
        assertEquals(Errors.NONE, commit(group, group, -2, -1, -7));
        assertEquals(List.of(-2L, -1L, -7L), fetch(group));

        var fetch = FetchOffsetsRequest.newBuilder().setGroupId(group).build();
        assertEquals(
                List.of(0L, 2L),
                node.groups().fetchOffsets(fetch).getOffsetsList().stream()
                        .map(CommittedOffset::getNextOffset)
                        .toList());
        assertEquals(
                List.of(2L, 0L, 2L),
                describe(group).getOffsetsList().stream()
                        .map(GroupOffset::getLagRecords)
                        .toList());
        var back = SetOffsetsRequest.newBuilder()
                .setGroupId(group)
                .setValidateOnly(true)
                .addOffsets(
                        OffsetReset.newBuilder().setTopic(group).setPartition(1).setShiftBy(-1));
        var shifted = node.groups().setOffsets(back.build()).getResults(0);
        assertEquals(List.of(2L, 1L), List.of(shifted.getOldOffset(), shifted.getNewOffset()));

        var read = new ArrayList<String>();
        try (var consumer = node.client()
                .groupConsumer(GroupOptions.builder(group).topic(group).build())) {
            while (read.size() < 4) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> read.add(new String(record.value(), UTF_8)));
            }
        }
        assertEquals(List.of("0a", "0b", "2a", "2b"), read.stream().sorted().toList());
        assertEquals(List.of(2L, 2L, 2L), fetch(group), "the end is committed before anything is read");
    }

    @Test
    void aStaticMemberWhoseCoordinatorAssignsIsRemovedByItsInstanceId() {
        var group = SHARED.name("removed");
        var join = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setInstanceId("pod-0")
                .setRebalanceTimeoutMs(10_000)
                .setSubscribedTopicNames(List.of(group));
        assertEquals(Errors.NONE, error(ask(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, join)));
        var leave = new LeaveGroupRequestData()
                .setGroupId(group)
                .setMembers(List.of(
                        new MemberIdentity().setGroupInstanceId("pod-1"),
                        new MemberIdentity().setGroupInstanceId("pod-0").setMemberId("former"),
                        new MemberIdentity().setGroupInstanceId("pod-0")));
        var left = (LeaveGroupResponseData) ask(ApiKeys.LEAVE_GROUP, 5, leave).data();
        assertEquals(
                List.of(Errors.UNKNOWN_MEMBER_ID, Errors.FENCED_INSTANCE_ID, Errors.NONE),
                left.members().stream()
                        .map(member -> Errors.forCode(member.errorCode()))
                        .toList());
        assertEquals(0, describe(group).getMembersCount());
    }

    @Test
    void groupsOfAnyIdAreKeptAndGrpcListsAndDeletesThem() {
        var topic = SHARED.name("ids");
        node.create(topic, 1);
        for (var group : List.of("", topic + " ", topic + "x".repeat(300))) {
            assertEquals(Errors.NONE, commit(group, topic, 0));
            assertEquals(List.of(0L), fetch(group));
            assertTrue(listed().contains(group));
            assertEquals(1, describe(group).getOffsetsCount());
            var _ = node.groups()
                    .deleteGroup(
                            DeleteGroupRequest.newBuilder().setGroupId(group).build());
            assertFalse(listed().contains(group));
        }
    }

    private List<String> listed() {
        return node.groups().listGroups(ListGroupsRequest.getDefaultInstance()).getGroupsList().stream()
                .map(GroupSummary::getGroupId)
                .toList();
    }

    @Test
    void classicConsumersAreDescribedWithTheirPartitions() {
        var group = SHARED.name("holding");
        node.create(group, 2);
        var member = join(group);
        assign(group, member, new TopicPartition(group, 1), new TopicPartition(group, 9), new TopicPartition("no", 0));
        var described = describe(group);
        assertEquals(1, described.getMembers(0).getAssignedCount());
        assertEquals(List.of(1), described.getMembers(0).getAssigned(0).getPartitionsList());
        assertEquals(member.memberId(), described.getOffsets(0).getMemberId());
    }
}
