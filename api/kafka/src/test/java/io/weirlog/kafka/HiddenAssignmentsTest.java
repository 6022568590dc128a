package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.fixture.Await;
import io.weirlog.server.fixture.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The assignments of a group reveal no topic to a user who may not see it.
@Timeout(60)
class HiddenAssignmentsTest {
    @AutoClose
    private static TestNode node;

    private static String token;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.enforcing(folder).start();
        var access = node.client().admin().access();
        access.createUser("ann", "secret".toCharArray());
        token = access.createToken("ann", Duration.ofHours(1), "").text();
        access.alterRules(List.of(), EnforcedRightsTest.everything(), true);
    }

    private static void hide(String topic) {
        var rule = AccessRule.allow("ann", AccessOperation.ALL, ResourceType.TOPIC, topic);
        node.client().admin().access().alterRules(List.of(), List.of(rule.denied()), true);
    }

    private static ConsumerGroupHeartbeatResponseData beat(Wire client, ConsumerGroupHeartbeatRequestData request)
            throws Exception {
        return (ConsumerGroupHeartbeatResponseData)
                client.ask(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, request).data();
    }

    /// Returns the member's next heartbeat. A member sends its pattern only when it joins.
    private static ConsumerGroupHeartbeatRequestData join(Wire client, String group, String pattern) throws Exception {
        var member = new ConsumerGroupHeartbeatRequestData().setGroupId(group).setMemberId("member");
        var join = member.duplicate()
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicRegex(pattern)
                .setTopicPartitions(List.of());
        var error = new AtomicReference<>(Errors.NONE);
        Await.await("it has not joined", () -> {
            client.ask(
                    ApiKeys.FIND_COORDINATOR, 4, new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)));
            var joined = beat(client, join);
            member.setMemberEpoch(joined.memberEpoch());
            error.set(Errors.forCode(joined.errorCode()));
            return !(error.get().exception() instanceof RetriableException);
        });
        assertEquals(Errors.NONE, error.get());
        return member;
    }

    /// The list of names makes each answer repeat the assignment.
    private static void awaitAssigned(Wire client, ConsumerGroupHeartbeatRequestData member, String... topics)
            throws Exception {
        var expected =
                Stream.of(topics).map(topic -> KafkaSide.topicId(node, topic)).collect(Collectors.toSet());
        Await.await("it has other topics", () -> {
            var answer = beat(client, member.setSubscribedTopicNames(List.of()));
            assertEquals(Errors.NONE, Errors.forCode(answer.errorCode()));
            member.setMemberEpoch(answer.memberEpoch());
            return expected.equals(answer.assignment().topicPartitions().stream()
                    .map(ConsumerGroupHeartbeatResponseData.TopicPartitions::topicId)
                    .collect(Collectors.toSet()));
        });
    }

    @Test
    void aTopicThatMatchesThePatternOfAMemberLater() throws Exception {
        try (var client = Wire.to(node)) {
            Logged.in(client, token);
            var member = join(client, "shops", "shop-.*");
            hide("shop-secret");
            node.create("shop-secret", 1);
            node.create("shop-open", 1);
            awaitAssigned(client, member, "shop-open");
        }
    }

    private static AccessRule bobReads(ResourceType type, String name) {
        return AccessRule.allow("bob", AccessOperation.READ, type, name);
    }

    @Test
    void aPatternMatchesOnlyTheTopicsThatItsUserMayDescribe() throws Exception {
        var access = node.client().admin().access();
        access.createUser("bob", "secret".toCharArray());
        var bills = List.of(bobReads(ResourceType.TOPIC, "bills"));
        access.alterRules(List.of(), bills, true);
        access.alterRules(
                List.of(),
                List.of(
                        bobReads(ResourceType.GROUP, "tables"),
                        bobReads(ResourceType.TOPIC, "carts"),
                        bobReads(ResourceType.TOPIC, "notes")),
                true);
        List.of("bills", "notes", "wages").forEach(topic -> node.create(topic, 1));
        try (var client = Wire.to(node)) {
            Logged.in(client, access.createToken("bob", Duration.ofHours(1), "").text());
            var member = join(client, "tables", "bills|carts|wages");
            awaitAssigned(client, member, "bills");
            node.create("carts", 1);
            awaitAssigned(client, member, "bills", "carts");
            access.alterRules(bills, List.of(bobReads(ResourceType.TOPIC, "wages")), true);
            awaitAssigned(client, member, "carts", "wages");
            var invalid = beat(client, member.setSubscribedTopicRegex("("));
            assertEquals(Errors.INVALID_REGULAR_EXPRESSION, Errors.forCode(invalid.errorCode()));
        }
    }

    @Test
    void theMembersThatDescribeGroupsShows() throws Exception {
        node.create("open", 1);
        node.create("payroll", 1);
        var configs = new HashMap<>(Logged.scram("SCRAM-SHA-256", "ann", "secret"));
        configs.put("bootstrap.servers", KafkaSide.of(node).address());
        try (var admin = Admin.create(configs);
                var client = Wire.to(node)) {
            configs.put("group.id", "readers");
            configs.put("enable.auto.commit", "false");
            try (var consumer = KafkaClients.consumer(node, configs)) {
                consumer.subscribe(List.of("open", "payroll"));
                Await.await("it has no partitions", () -> {
                    consumer.poll(Duration.ofMillis(50));
                    return consumer.assignment().size() == 2;
                });
                hide("payroll");

                var described =
                        admin.describeConsumerGroups(List.of("readers")).all().get();
                assertEquals(
                        List.of(Set.of(new TopicPartition("open", 0))),
                        described.values().stream()
                                .flatMap(group -> group.members().stream())
                                .map(member -> member.assignment().topicPartitions())
                                .toList());
                Logged.in(client, token);
                var request = new DescribeGroupsRequestData().setGroups(List.of("readers"));
                var answer = (DescribeGroupsResponseData)
                        client.ask(ApiKeys.DESCRIBE_GROUPS, 5, request).data();
                var metadata = answer.groups().getFirst().members().getFirst().memberMetadata();
                assertFalse(new String(metadata, StandardCharsets.ISO_8859_1).contains("payroll"));
                closeWithoutRight(consumer);
            }
        }
    }

    /// A consumer that has asked for metadata meanwhile reports the lost right when it closes.
    private static void closeWithoutRight(Consumer<?, ?> consumer) {
        try {
            consumer.close();
        } catch (KafkaException e) {
            assertEquals(
                    Set.of("payroll"),
                    assertInstanceOf(TopicAuthorizationException.class, e.getCause())
                            .unauthorizedTopics());
        }
    }
}
