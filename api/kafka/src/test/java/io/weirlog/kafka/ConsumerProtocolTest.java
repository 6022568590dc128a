package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.client.GroupOptions;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.QueueServiceGrpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.UnreleasedInstanceIdException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Members with `group.protocol=consumer` follow Kafka's rules where those of gRPC members differ.
@Timeout(120)
class ConsumerProtocolTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = KafkaSetup.sharedNode();

    private static final String SESSION = "consumer.session.timeout.ms";
    private static final String HEARTBEAT = "consumer.heartbeat.interval.ms";

    private final TestNode node = SHARED.get();

    @AutoClose
    private final Admin admin = Admins.of(node);

    /// Creates a topic, whose name also serves as a group id.
    private String topic(String name) {
        var topic = SHARED.name(name);
        node.create(topic, 1);
        return topic;
    }

    private Members members(String group) {
        return new Members(node, group, Map.of("group.protocol", "consumer"));
    }

    private ConsumerGroupDescription describe(String group) throws Exception {
        return admin.describeConsumerGroups(List.of(group))
                .describedGroups()
                .values()
                .iterator()
                .next()
                .get();
    }

    static void configure(Admin admin, String group, Map<String, String> configs) throws Exception {
        var changes = configs.entrySet().stream()
                .map(one -> new AlterConfigOp(new ConfigEntry(one.getKey(), one.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
                .all()
                .get();
    }

    private void commit(String group) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(group, 0), new OffsetAndMetadata(0)))
                .all()
                .get();
    }

    private void createShareGroup(String group) throws Exception {
        admin.alterShareGroupOffsets(group, Map.of(new TopicPartition(group, 0), 0L))
                .all()
                .get();
    }

    private static void assertFails(Class<? extends Exception> cause, Executable call) {
        assertInstanceOf(cause, assertThrows(ExecutionException.class, call).getCause());
    }

    @Test
    void patternsSkipOnlyInternalTopics() {
        var shop = topic("shop");
        node.create("__heartbeat." + shop, 1);
        try (var members = members(shop)) {
            var consumer = members.add(Map.of()).consumer;
            consumer.subscribe(new SubscriptionPattern("__offsets|.*" + shop));
            members.until("it has partitions", () -> !consumer.assignment().isEmpty());
            assertEquals(
                    Set.of(new TopicPartition(shop, 0), new TopicPartition("__heartbeat." + shop, 0)),
                    consumer.assignment());
        }
    }

    @Test
    void memberCommitsPartitionsThatItDoesNotOwn() {
        var group = topic("owned");
        var offsets = Map.of(new TopicPartition(topic("foreign"), 0), new OffsetAndMetadata(7));
        try (var members = members(group)) {
            var consumer = members.add(group, Map.of()).consumer;
            members.untilShared(1);
            consumer.commitSync(offsets);
            assertEquals(offsets, consumer.committed(offsets.keySet()));
        }
    }

    @Test
    void instanceIdIsRefusedUntilItsMemberCloses() {
        var group = topic("static");
        var instance = Map.<String, Object>of("group.instance.id", "pod-0");
        try (var members = members(group)) {
            var first = members.add(group, instance);
            members.untilShared(1);
            try (var others = members(group)) {
                others.add(group, instance);
                assertThrows(UnreleasedInstanceIdException.class, () -> others.untilShared(1));
            }
            first.consumer.commitSync(Map.of(new TopicPartition(group, 0), new OffsetAndMetadata(0)));
            members.leave(first);
            members.add(group, instance);
            members.untilShared(1);
        }
    }

    @Test
    void memberHasAHost() throws Exception {
        var group = topic("host");
        try (var members = members(group)) {
            members.add(group, Map.of());
            members.untilShared(1);
            assertEquals(
                    "/127.0.0.1", describe(group).members().iterator().next().host());
        }
    }

    @Test
    @Tag("slow")
    void emptyGroupHasTheTypeOfItsLastMembers() throws Exception {
        var group = topic("type");
        for (var protocol : List.of("consumer", "classic")) {
            try (var members = new Members(node, group, Map.of("group.protocol", protocol))) {
                members.add(group, Map.of());
                members.untilShared(1);
            }
            await(() -> describe(group).members().isEmpty());
            assertEquals(GroupType.parse(protocol), describe(group).type());
        }
    }

    @Test
    @Tag("slow")
    void configsApplyToARunningMember() throws Exception {
        var group = topic("configured");
        commit(group);
        try (var wire = Wire.to(node)) {
            var request = new ConsumerGroupHeartbeatRequestData()
                    .setGroupId(group)
                    .setMemberId("one")
                    .setSubscribedTopicNames(List.of(group));
            var joined = (ConsumerGroupHeartbeatResponse) wire.ask(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, request);
            assertEquals(1_000, joined.data().heartbeatIntervalMs());

            configure(admin, group, Map.of(SESSION, "1000", HEARTBEAT, "700"));
            request.setMemberEpoch(joined.data().memberEpoch());
            await(() -> ((ConsumerGroupHeartbeatResponse) wire.ask(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, request))
                            .data()
                            .heartbeatIntervalMs()
                    == 700);
        }
        var described = GroupsServiceGrpc.newBlockingStub(node.channel)
                .describeGroup(
                        DescribeGroupRequest.newBuilder().setGroupId(group).build());
        described
                .getMembersList()
                .forEach(member -> assertEquals(
                        1, member.getSubscription().getSessionTimeout().getSeconds()));

        await(() -> describe(group).members().isEmpty());

        var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        var configs = admin.describeConfigs(List.of(resource))
                .all()
                .get()
                .values()
                .iterator()
                .next();
        assertEquals("1000", configs.get(SESSION).value());
        assertFails(InvalidConfigurationException.class, () -> configure(admin, group, Map.of(HEARTBEAT, "1000")));
        assertFails(InvalidConfigurationException.class, () -> configure(admin, group, Map.of(SESSION, "999")));
        assertFails(GroupIdNotFoundException.class, () -> createShareGroup(group));
    }

    @Test
    @Tag("slow")
    void shareGroupKeepsItsName(@TempDir Path folder) throws Exception {
        var group = "workers";
        var partition = new TopicPartition(group, 0);
        try (var strict = KafkaSetup.in(folder).start();
                var own = Admins.of(strict)) {
            strict.create(group, 1);
            own.alterShareGroupOffsets(group, Map.of(partition, 0L)).all().get();
            try (var members = new Members(strict, group, Map.of("group.protocol", "consumer"))) {
                members.add(group, Map.of());
                assertThrows(GroupIdNotFoundException.class, () -> members.untilShared(1));
            }
            try (var members = new Members(strict, group, Map.of())) {
                members.add(group, Map.of());
                assertThrows(InconsistentGroupProtocolException.class, () -> members.untilShared(1));
            }
            var offsets = Map.of(partition, new OffsetAndMetadata(0));
            assertFails(
                    GroupIdNotFoundException.class,
                    () -> own.alterConsumerGroupOffsets(group, offsets).all().get());
            own.alterConsumerGroupOffsets("other", offsets).all().get();

            // Neither a queue of gRPC nor a group that exists is concerned.
            strict.create("mail", 1);
            QueueServiceGrpc.newBlockingStub(strict.channel)
                    .createQueue(
                            CreateQueueRequest.newBuilder().setQueue("mail").build());
            own.alterConsumerGroupOffsets("mail", offsets).all().get();
            KafkaClients.write(strict, group, 1, 0, 1);
            try (var grpc = strict.client()
                    .groupConsumer(GroupOptions.builder(group).topic(group).build())) {
                assertEquals(1, grpc.poll(Duration.ofSeconds(30)).size());
            }
            try (var members = new Members(strict, group, Map.of("group.protocol", "consumer"))) {
                members.add(group, Map.of());
                members.untilShared(1);
            }
        }
    }

    @Test
    @Tag("slow")
    void groupThatSharesItsNameWithAQueueKeepsWorking() throws Exception {
        var group = topic("twins");
        createShareGroup(group);
        KafkaClients.write(node, group, 1, 0, 1);
        try (var grpc = node.client()
                .groupConsumer(GroupOptions.builder(group).topic(group).build())) {
            assertEquals(1, grpc.poll(Duration.ofSeconds(30)).size());
        }
        await(() -> describe(group).members().isEmpty());
        commit(group);
        createShareGroup(group);
        try (var members = members(group)) {
            members.add(group, Map.of());
            members.untilShared(1);
        }
    }

    @Test
    void newGroupMayHaveTheNameOfAGrpcQueue() throws Exception {
        var group = topic("mail");
        QueueServiceGrpc.newBlockingStub(node.channel)
                .createQueue(CreateQueueRequest.newBuilder().setQueue(group).build());
        try (var members = new Members(node, group, Map.of())) {
            members.add(group, Map.of());
            members.untilShared(1);
        }
        configure(admin, group, Map.of(SESSION, "60000"));
        assertTrue(isListedAsQueue(group));
    }

    private boolean isListedAsQueue(String name) {
        return node.client().queues().list().queues().stream()
                .anyMatch(one -> one.queue().equals(name));
    }

    @Test
    @Tag("slow")
    void configsAreNotListedAsAQueue() throws Exception {
        var group = topic("unlisted");
        configure(admin, group, Map.of(SESSION, "60000"));
        assertFalse(isListedAsQueue(group));
        assertTrue(admin.listConfigResources(Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions())
                .all()
                .get()
                .contains(new ConfigResource(ConfigResource.Type.GROUP, group)));
        var refusal = assertThrows(
                StatusRuntimeException.class,
                () -> QueueServiceGrpc.newBlockingStub(node.channel)
                        .createQueue(
                                CreateQueueRequest.newBuilder().setQueue(group).build()));
        assertTrue(refusal.toString().contains("configs of a consumer group"), refusal::toString);
    }

    /// KafkaJS writes the fields of version 0 under the version that its assignor names.
    @Test
    @Tag("slow")
    void classicMemberWithAVersionOfItsOwnKeepsItsSubscription() throws Exception {
        var group = topic("versions");
        var own = topic("own");
        var subscription = ConsumerProtocol.serializeSubscription(
                        new ConsumerPartitionAssignor.Subscription(List.of(own)), (short) 0)
                .putShort(0, (short) 1);
        var join = new JoinGroupRequestData()
                .setGroupId(group)
                .setProtocolType("consumer")
                .setSessionTimeoutMs(60_000);
        join.protocols()
                .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                        .setName("own")
                        .setMetadata(Utils.toArray(subscription)));
        try (var members = members(group);
                var wire = Wire.to(node)) {
            members.add(group, Map.of());
            members.untilShared(1);
            wire.ask(ApiKeys.JOIN_GROUP, 0, join);
            assertEquals(
                    Set.of(group, own),
                    describe(group).members().stream()
                            .flatMap(member -> member.assignment().topicPartitions().stream())
                            .map(TopicPartition::topic)
                            .collect(Collectors.toSet()));
        }
    }
}
