package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueSummary;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The rights and quotas of share consumers that [RightsMatrixTest] cannot show.
@Tag("slow")
class ShareAccessTest {
    private static final SomeRights RIGHTS = new SomeRights();
    private static final RequiredPermission.Some READ_GROUP =
            new RequiredPermission.Some(Operation.READ, ResourceType.GROUP);
    private static final RequiredPermission.Some READ_TOPIC =
            new RequiredPermission.Some(Operation.READ, ResourceType.TOPIC);

    @AutoClose
    private static TestNode node;

    private static QueueServiceGrpc.QueueServiceBlockingStub queues;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.guarded(folder, RIGHTS).start();
        queues = QueueServiceGrpc.newBlockingStub(node.channel);
        node.client().admin().access().createUser("ann", "secret".toCharArray());
    }

    private static void giveAllBut(RequiredPermission.Some... missing) {
        var rights = RightsMatrixTest.everything();
        rights.removeAll(Set.of(missing));
        RIGHTS.give(rights);
    }

    private static ShareWire member(String user, String group, String topic) throws IOException {
        node.create(topic, 1);
        var member = new ShareWire(node, group, topic);
        Logged.in(
                member.wire,
                node.client()
                        .admin()
                        .access()
                        .createToken(user, Duration.ofHours(1), "")
                        .text());
        return member;
    }

    private static QueueSummary summary(String queue) {
        return queues.describeQueue(
                        DescribeQueueRequest.newBuilder().setQueue(queue).build())
                .getSummary();
    }

    @Test
    void aWaitingFetchGetsNoRecordAfterARightWasWithdrawn() throws IOException {
        for (var right : List.of(READ_GROUP, READ_TOPIC)) {
            var name = right.type().name();
            giveAllBut();
            try (var member = member("ann", name, name)) {
                assertEquals(Errors.NONE, member.join());
                var waiting = member.wire.send(ApiKeys.SHARE_FETCH, 2, member.next(1));
                await(() -> summary(name).getIdleWorkers() == 1);
                giveAllBut(right);
                node.append(name, 0, "late");
                assertEquals(
                        0,
                        ShareWire.partition((ShareFetchResponseData)
                                        member.wire.read(waiting).data())
                                .records()
                                .sizeInBytes());
                giveAllBut();
                assertEquals(List.of(new ShareWire.Delivery(0, "late", 1)), member.take(1));
            }
        }
    }

    @Test
    void aSubscriptionAddsATopicToAQueueOnlyWithTheRightsToBoth() throws IOException {
        node.create("managed", 1);
        node.create("letters", 1);
        var request = CreateQueueRequest.newBuilder().setQueue("managed");
        request.getSettingsBuilder().setDeadTopic("letters");
        queues.createQueue(request.build());
        try (var member = member("ann", "managed", "another")) {
            giveAllBut(new RequiredPermission.Some(Operation.ALTER_CONFIGS, ResourceType.GROUP));
            assertEquals(Errors.GROUP_AUTHORIZATION_FAILED, member.join());
            giveAllBut(new RequiredPermission.Some(Operation.WRITE, ResourceType.TOPIC));
            assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED, member.join());
            giveAllBut(
                    new RequiredPermission.Some(Operation.ALTER_CONFIGS, ResourceType.TOPIC),
                    new RequiredPermission.Some(Operation.CREATE, ResourceType.TOPIC),
                    new RequiredPermission.Some(Operation.CREATE, ResourceType.CLUSTER));
            assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED, member.join(), "the queue would hold the topic");
            giveAllBut(READ_TOPIC);
            assertEquals(Errors.NONE, member.join());
            assertEquals(1, summary("managed").getTopicsCount());
            giveAllBut();
            assertEquals(Errors.NONE, member.join());
            assertEquals(2, summary("managed").getTopicsCount());
        }
    }

    @Test
    void aDeadTopicNeedsTheRightToWrite() {
        giveAllBut(new RequiredPermission.Some(Operation.WRITE, ResourceType.TOPIC));
        try (var admin = Admins.of(node, Logged.scram("SCRAM-SHA-256", "ann", "secret"))) {
            Admins.refused(
                    TopicAuthorizationException.class,
                    ShareClients.configure(admin, "dying", "errors.deadletterqueue.topic.name=dead"));
        }
    }

    @Test
    void recordsCountForTheQuotaOfBytesRead() throws Exception {
        giveAllBut();
        try (var admin = Admins.of(node, Logged.scram("SCRAM-SHA-256", "ann", "secret"));
                var member = member("bob", "limited", "limited")) {
            var limit = new ClientQuotaAlteration.Op("consumer_byte_rate", 10_000.0);
            admin.alterClientQuotas(List.of(
                            new ClientQuotaAlteration(new ClientQuotaEntity(Map.of("user", "bob")), List.of(limit))))
                    .all()
                    .get();
            assertEquals(Errors.NONE, member.join());
            node.append("limited", 0, "x".repeat(200_000), "y".repeat(200_000));
            var answer = member.ask(member.next(2));
            assertEquals(1, ShareWire.deliveries(answer).size());
            assertTrue(answer.throttleTimeMs() > 1_000, () -> answer.throttleTimeMs() + " ms");
        }
    }

    @Test
    void onlyAWriterOfTheDeadTopicAddsATopicToAShareGroup() throws Exception {
        var write = new RequiredPermission.Some(Operation.WRITE, ResourceType.TOPIC);
        giveAllBut();
        node.create("rejected", 1);
        try (var admin = Admins.of(node, Logged.scram("SCRAM-SHA-256", "ann", "secret"));
                var member = member("ann", "copying", "copied")) {
            ShareClients.configure(admin, "copying", "errors.deadletterqueue.topic.name=rejected")
                    .get();
            giveAllBut(write);
            assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED, member.join());
            assertEquals(0, summary("copying").getTopicsCount());
            giveAllBut();
            assertEquals(Errors.NONE, member.join());
            giveAllBut(write);
            assertEquals(Errors.NONE, member.join());
        }
    }
}
