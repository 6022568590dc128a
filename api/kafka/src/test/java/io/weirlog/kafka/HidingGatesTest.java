package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.kafka.api.Gate;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.kafka.group.GroupGates;
import io.weirlog.kafka.transaction.TransactionGates;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.security.Authorizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Lists lack what their reader may not see, and nothing says so.
class HidingGatesTest {
    private static final Authorizer GUARD = new NamedThings();

    /// Everything may be done to things whose names begin with "my", whatever they are.
    private static final class NamedThings implements Authorizer {
        @Override
        public boolean isOn() {
            return true;
        }

        @Override
        public boolean allows(ClientIdentity client, Operation operation, ResourceType type, String name) {
            return name.startsWith("my");
        }

        @Override
        public boolean allowsAny(ClientIdentity client, Operation operation, ResourceType type) {
            return true;
        }

        @Override
        public boolean allowsEvery(ClientIdentity client, Operation operation, ResourceType type, String prefix) {
            return prefix.startsWith("my");
        }

        @Override
        public boolean permits(ClientIdentity client, Operation operation, ResourceType type, String name) {
            return allows(client, operation, type, name);
        }

        @Override
        public boolean sees(ClientIdentity client, ResourceType type, String name) {
            return allows(client, Operation.DESCRIBE, type, name);
        }
    }

    /// What is left of the answer of an API's handler.
    private static <Q extends ApiMessage, A extends ApiMessage> A through(Gate<Q> gate, Q request, A answer) {
        var asker = new RequestAuthorizer(GUARD, ClientIdentity.at("kafka", Optional.empty()), (short) 1);
        gate.pass(request, asker, _ -> Reply.now(answer)).join();
        return answer;
    }

    @Test
    void groups() {
        var all = Stream.of("my group", "another")
                .map(name -> new ListedGroup().setGroupId(name))
                .toList();
        var answer =
                through(GroupGates.list(), new ListGroupsRequestData(), new ListGroupsResponseData().setGroups(all));
        assertEquals(
                List.of("my group"),
                answer.groups().stream().map(ListedGroup::groupId).toList());
    }

    @Test
    void transactionsAndTheirTopics() {
        var all = Stream.of("my id", "another")
                .map(name -> new ListTransactionsResponseData.TransactionState().setTransactionalId(name))
                .toList();
        var listed = through(
                TransactionGates.list(),
                new ListTransactionsRequestData(),
                new ListTransactionsResponseData().setTransactionStates(new ArrayList<>(all)));
        assertEquals(all.subList(0, 1), listed.transactionStates());

        var state = new TransactionState().setTransactionalId("my id");
        state.topics().add(new TopicData().setTopic("my topic"));
        state.topics().add(new TopicData().setTopic("another"));
        through(
                TransactionGates.describe(),
                new DescribeTransactionsRequestData().setTransactionalIds(List.of("my id")),
                new DescribeTransactionsResponseData().setTransactionStates(List.of(state)));
        assertEquals(
                List.of("my topic"),
                state.topics().stream().map(TopicData::topic).toList());
    }

    @Test
    void classicMembersWhoseBytesCannotBeReadAreShownAsTheyAre() {
        var member = new DescribeGroupsResponseData.DescribedGroupMember().setMemberMetadata(new byte[] {0, 1, 127});
        var group = new DescribeGroupsResponseData.DescribedGroup()
                .setGroupId("my group")
                .setProtocolType("consumer")
                .setMembers(List.of(member.duplicate()));
        through(
                GroupGates.describe(),
                new DescribeGroupsRequestData().setGroups(List.of("my group")),
                new DescribeGroupsResponseData().setGroups(List.of(group)));
        assertEquals(List.of(member), group.members());
    }

    @Test
    void membersOfGroupsWithForeignTopics() {
        var member = new Member()
                .setAssignment(
                        new Assignment().setTopicPartitions(List.of(new TopicPartitions().setTopicName("another"))));
        var group = new DescribedGroup().setGroupId("my group").setMembers(List.of(member));
        through(
                GroupGates.describeConsumers(),
                new ConsumerGroupDescribeRequestData().setGroupIds(List.of("my group")),
                new ConsumerGroupDescribeResponseData().setGroups(List.of(group)));
        assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED.code(), group.errorCode());
        assertEquals(List.of(), group.members());
    }
}
