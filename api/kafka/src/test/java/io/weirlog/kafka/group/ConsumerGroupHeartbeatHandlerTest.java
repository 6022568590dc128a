package io.weirlog.kafka.group;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.kafka.GroupSamples;
import io.weirlog.kafka.KafkaSetup;
import io.weirlog.kafka.Samples;
import io.weirlog.kafka.Wire;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members whose coordinator assigns, as they are on the wire: they say only what has changed.
@Timeout(60)
class ConsumerGroupHeartbeatHandlerTest {
    private static final AtomicInteger GROUPS = new AtomicInteger();

    @AutoClose
    private static TestNode common;

    private final String group = "readers-" + GROUPS.incrementAndGet();
    private TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        common = KafkaSetup.in(folder).start();
        prepare(common);
    }

    private static void prepare(TestNode node) throws Exception {
        node.create(Samples.TOPIC, 2);
        node.create("another", 1);
        GroupSamples.make(node);
    }

    @BeforeEach
    void useTheCommonNode() {
        node = common;
    }

    @AfterEach
    void stopOwnNode() {
        if (!node.equals(common)) {
            node.close();
        }
    }

    private ConsumerGroupHeartbeatRequestData first(String member) {
        return beat(member, 0)
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of(Samples.TOPIC))
                .setTopicPartitions(List.of());
    }

    /// Says nothing but that the member is there.
    private ConsumerGroupHeartbeatRequestData beat(String member, int epoch) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setMemberEpoch(epoch);
    }

    private ConsumerGroupHeartbeatResponseData send(ConsumerGroupHeartbeatRequestData request) throws IOException {
        try (var client = Wire.to(node)) {
            return ((ConsumerGroupHeartbeatResponse) client.ask(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, request)).data();
        }
    }

    private ConsumerGroupHeartbeatResponseData ask(ConsumerGroupHeartbeatRequestData request) throws IOException {
        var answer = send(request);
        assertEquals(Errors.NONE.code(), answer.errorCode(), answer::toString);
        return answer;
    }

    private Errors refused(ConsumerGroupHeartbeatRequestData request) throws IOException {
        var answer = send(request);
        assertTrue(!answer.errorMessage().isEmpty());
        return Errors.forCode(answer.errorCode());
    }

    /// Empty if the answer says nothing of it.
    private static Optional<Integer> assigned(ConsumerGroupHeartbeatResponseData answer) {
        return Optional.ofNullable(answer.assignment())
                .map(assignment -> assignment.topicPartitions().stream()
                        .mapToInt(topic -> topic.partitions().size())
                        .sum());
    }

    @Test
    void hearsOnlyWhatIsNew() throws IOException {
        var joined = ask(first("one"));
        assertEquals(Optional.of(2), assigned(joined));
        var again = ask(beat("one", joined.memberEpoch()));
        assertEquals(Optional.empty(), assigned(again));
        assertEquals(joined.memberEpoch(), again.memberEpoch());
        var more = ask(beat("one", joined.memberEpoch()).setSubscribedTopicNames(List.of(Samples.TOPIC, "another")));
        assertEquals(Optional.of(3), assigned(more));
        assertEquals(
                Optional.of(0), assigned(ask(beat("one", more.memberEpoch()).setSubscribedTopicNames(List.of()))));
    }

    /// The next member gets a partition once the first one has said that it has let go of it.
    @Test
    void passesPartitionsOn() throws IOException {
        var one = ask(first("one"));
        var all = one.assignment().topicPartitions().getFirst();
        ask(beat("one", one.memberEpoch()).setTopicPartitions(List.of(owned(all.partitions(), one))));
        var other = ask(first("other"));
        assertEquals(Optional.of(0), assigned(other));
        var less = ask(beat("one", one.memberEpoch()));
        assertEquals(Optional.of(1), assigned(less));
        assertEquals(Optional.empty(), assigned(ask(beat("other", other.memberEpoch()))), "it is not let go yet");
        var left = less.assignment().topicPartitions().getFirst().partitions();
        ask(beat("one", less.memberEpoch()).setTopicPartitions(List.of(owned(left, less))));
        assertEquals(Optional.of(1), assigned(ask(beat("other", other.memberEpoch()))));
    }

    /// A client reports its partitions again after a failure, but not after an assignment that it has already.
    @Test
    void passesOnAPartitionThatCameAndWentInLostAnswers() throws IOException {
        var one = ask(first("one"));
        var visitor = ask(first("visitor"));
        var less = ask(beat("one", one.memberEpoch()));
        var kept = List.of(owned(less.assignment().topicPartitions().getFirst().partitions(), less));
        ask(beat("one", less.memberEpoch()).setTopicPartitions(kept));
        assertEquals(Optional.of(1), assigned(ask(beat("visitor", visitor.memberEpoch()))));
        ask(beat("visitor", -1));
        var lost = ask(beat("one", less.memberEpoch()));
        assertEquals(Optional.of(2), assigned(lost));
        var next = ask(first("visitor-2"));

        var same = ask(beat("one", less.memberEpoch()).setTopicPartitions(kept));
        assertEquals(less.assignment(), same.assignment());
        ask(beat("one", same.memberEpoch()));

        assertEquals(Optional.of(1), assigned(ask(beat("visitor-2", next.memberEpoch()))));
    }

    private static TopicPartitions owned(List<Integer> partitions, ConsumerGroupHeartbeatResponseData told) {
        return new TopicPartitions()
                .setTopicId(told.assignment().topicPartitions().getFirst().topicId())
                .setPartitions(partitions);
    }

    @Test
    void leavesForGoodOrForAWhile() throws IOException {
        var one = ask(first("one").setInstanceId("static"));
        assertEquals(-2, ask(beat("one", -2).setInstanceId("static")).memberEpoch());
        var next = ask(first("next").setInstanceId("static"));
        assertEquals(Optional.of(2), assigned(next), "they waited for it");
        assertEquals(
                Errors.FENCED_INSTANCE_ID,
                refused(beat("one", one.memberEpoch()).setInstanceId("static")));
        assertEquals(-1, ask(beat("next", -1).setInstanceId("static")).memberEpoch());
        assertEquals(Errors.UNKNOWN_MEMBER_ID, refused(beat("next", next.memberEpoch())));
        assertEquals(Optional.of(2), assigned(ask(first("other"))));
    }

    /// The next coordinator has heard nothing from the member yet.
    @Test
    void goesOnAfterARestart(@TempDir Path folder) throws Exception {
        node = KafkaSetup.in(folder).start();
        prepare(node);
        var one = ask(first("one"));
        restart(folder);
        assertEquals(one.memberEpoch(), ask(beat("one", one.memberEpoch())).memberEpoch());
        assertEquals(-1, ask(beat("one", -1)).memberEpoch());
    }

    private void restart(Path folder) throws Exception {
        node.close();
        node = KafkaSetup.in(folder).start();
        await(() -> send(beat("stranger", 1)).errorCode() == Errors.UNKNOWN_MEMBER_ID.code());
    }

    /// A client that has learned of the new coordinator from a commit sends no full heartbeat by itself.
    ///
    /// @param knowsItsEpoch whether the former coordinator has answered it since the partition came and went
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewCoordinatorPassesOnAPartitionThatAMemberNeverTook(boolean knowsItsEpoch, @TempDir Path folder)
            throws Exception {
        node = KafkaSetup.in(folder).start();
        prepare(node);
        var one = ask(first("one"));
        ask(first("visitor"));
        var less = ask(beat("one", one.memberEpoch()));
        var kept = List.of(owned(less.assignment().topicPartitions().getFirst().partitions(), less));
        int released =
                ask(beat("one", less.memberEpoch()).setTopicPartitions(kept)).memberEpoch();
        ask(beat("visitor", -1));
        var next = ask(first("visitor-2"));
        assertEquals(Optional.of(0), assigned(next));
        int epoch = knowsItsEpoch ? ask(beat("one", released)).memberEpoch() : released;
        restart(folder);

        assertEquals(Errors.NOT_COORDINATOR, refused(beat("one", epoch)));
        var full = ask(first("one").setMemberEpoch(epoch).setTopicPartitions(kept));
        assertEquals(less.assignment(), full.assignment());
        ask(beat("one", full.memberEpoch()));

        var heir = first("visitor-2").setMemberEpoch(next.memberEpoch());
        assertEquals(Optional.of(1), assigned(ask(heir)));
    }

    @Test
    void aMemberThatIgnoresTheRequestForItsPartitionsGoesOnAndKeepsThem(@TempDir Path folder) throws Exception {
        node = KafkaSetup.in(folder).start();
        prepare(node);
        var one = ask(first("one"));
        var other = ask(first("other"));
        restart(folder);

        assertEquals(Errors.NOT_COORDINATOR, refused(beat("one", one.memberEpoch())));
        var less = ask(beat("one", one.memberEpoch()));
        assertEquals(Optional.of(1), assigned(less));
        ask(beat("one", less.memberEpoch()));
        assertEquals(Optional.empty(), assigned(ask(beat("other", other.memberEpoch()))), "it is not let go yet");
    }

    @Test
    void saysWhatIsWrong() throws IOException {
        assertEquals(Errors.UNKNOWN_MEMBER_ID, refused(beat("one", 1)));
        assertEquals(Errors.INVALID_REQUEST, refused(beat("one", 0)));
        assertEquals(Errors.UNSUPPORTED_ASSIGNOR, refused(first("one").setServerAssignor("best")));
        assertEquals(Errors.INVALID_REGULAR_EXPRESSION, refused(first("one").setSubscribedTopicRegex("(")));
        var one = ask(first("one"));
        assertEquals(Errors.FENCED_MEMBER_EPOCH, refused(beat("one", one.memberEpoch() + 1)));
        assertEquals(Errors.INVALID_REQUEST, refused(beat("one", -3)));
    }

    /// Returns the name of the sample topic, and that many names of topics that do not exist.
    private static List<String> tables(int count) {
        return Stream.concat(
                        Stream.of(Samples.TOPIC), IntStream.range(0, count).mapToObj(i -> "shop.public.table_" + i))
                .toList();
    }

    @Test
    void subscribesToAListOfTablesAsAPattern() throws IOException {
        var join =
                first("one").setSubscribedTopicNames(List.of()).setSubscribedTopicRegex(String.join("|", tables(500)));
        assertEquals(Optional.of(2), assigned(ask(join)));
    }

    @Test
    void subscribesToAsManyNamesAsFitIntoTheLimitOfBytes() throws IOException {
        assertEquals(Optional.of(2), assigned(ask(first("one").setSubscribedTopicNames(tables(2_000)))));
        var names = IntStream.range(0, 35).mapToObj(i -> i + "x".repeat(30_000)).toList();
        var answer = send(first("one").setSubscribedTopicNames(names));
        assertEquals(Errors.INVALID_REQUEST.code(), answer.errorCode());
        assertEquals("a subscription has at most 1048576 bytes, this one has 1050130", answer.errorMessage());
    }

    @Test
    void acceptsTheTextsThatKafkaAccepts() throws IOException {
        var odd = " \t" + "x".repeat(5_000);
        var join = first("one ")
                .setRackId(odd)
                .setInstanceId(odd)
                .setSubscribedTopicNames(List.of("", odd, Samples.TOPIC));
        assertEquals(Optional.of(2), assigned(ask(join)));
        ask(beat("one ", -1));
    }

    private DescribedGroup described() throws IOException {
        try (var client = Wire.to(node)) {
            var request = new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group));
            var answer = client.ask(ApiKeys.CONSUMER_GROUP_DESCRIBE, 1, request);
            return ((ConsumerGroupDescribeResponseData) answer.data()).groups().getFirst();
        }
    }

    @Test
    void aMemberThatNamesNoAssignorHasNoVote() throws IOException {
        var silent = ask(first("silent"));
        ask(first("choosy").setServerAssignor("range"));
        ask(beat("silent", silent.memberEpoch()));
        assertEquals("range", described().assignorName());
        ask(beat("choosy", -1));
        assertEquals("uniform", described().assignorName());
        ask(beat("silent", silent.memberEpoch()).setServerAssignor("range"));
        assertEquals("range", described().assignorName());
    }

    @Test
    void theDescribedEpochRisesWithEachJoinAndNoMemberIsAhead() throws IOException {
        int before = 0;
        for (int i = 0; i < 5; i++) {
            ask(first("member-" + i));
            var now = described();
            assertTrue(now.groupEpoch() > before, now::toString);
            now.members().forEach(member -> assertTrue(member.memberEpoch() <= now.assignmentEpoch(), "it is ahead"));
            before = now.groupEpoch();
        }
    }

    @Test
    void aRefusedDeletionSaysWhy() throws IOException {
        ask(first("one"));
        try (var client = Wire.to(node)) {
            var request = new DeleteGroupsRequestData().setGroupsNames(List.of(group));
            var answer = (DeleteGroupsResponseData)
                    client.ask(ApiKeys.DELETE_GROUPS, 3, request).data();
            assertEquals(
                    Errors.NON_EMPTY_GROUP.code(), answer.results().find(group).errorCode());
            assertTrue(answer.results().find(group).errorMessage().endsWith("stop its members first"));
            assertEquals(
                    Map.of(Errors.NON_EMPTY_GROUP, 1),
                    client.ask(ApiKeys.DELETE_GROUPS, 2, request).errorCounts());
        }
    }
}
