package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.testing.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The assignments of a group reveal no topic to a user who may not see it.
@Timeout(60)
class HiddenAssignmentsTest {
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

    @AfterAll
    static void stop() {
        node.close();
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

    /// A member sends its pattern only when it joins.
    @Test
    void aTopicThatMatchesThePatternOfAMemberLater() throws Exception {
        try (var client = Wire.to(node)) {
            Logged.in(client, token);
            var member =
                    new ConsumerGroupHeartbeatRequestData().setGroupId("shops").setMemberId("member");
            var join = member.duplicate()
                    .setRebalanceTimeoutMs(60_000)
                    .setSubscribedTopicRegex("shop-.*")
                    .setTopicPartitions(List.of());
            Await.await("it has not joined", () -> {
                client.ask(
                        ApiKeys.FIND_COORDINATOR,
                        4,
                        new FindCoordinatorRequestData().setCoordinatorKeys(List.of("shops")));
                var joined = beat(client, join);
                member.setMemberEpoch(joined.memberEpoch());
                return joined.errorCode() == Errors.NONE.code();
            });

            hide("shop-secret");
            node.create("shop-secret", 1);
            Await.await("it was not refused", () -> {
                var answer = beat(client, member);
                assertNull(answer.assignment());
                return answer.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code();
            });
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
