package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.HttpCalls;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What the trail of a node with `auth.mode=observe` has of the clients of each port.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class TrailOfAllPortsTest {
    private static final int TOPICS = 1_000;

    private LogLines trail;
    private TestNode node;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        trail = LogLines.trail();
        node = KafkaSetup.in(folder)
                .with(SecurityKeys.AUTH_MODE, "observe")
                .with(NodeKeys.HTTP_PORT, "0")
                .start();
        node.create("orders", 1);
        node.write("orders", 0, 0, 7);
    }

    @AfterAll
    void stop() {
        node.close();
        trail.close();
    }

    private String token(String user) {
        return node.client()
                .admin()
                .access()
                .createToken(user, Duration.ofHours(1), "")
                .text();
    }

    private Channel as(String user) {
        return Logged.withToken(node.channel, token(user));
    }

    private static ConsumeRequest reading(List<String> topics) {
        var request = ConsumeRequest.newBuilder();
        topics.forEach(topic -> request.getInitialBuilder()
                .getPartitionsBuilder()
                .addPartitionsBuilder()
                .setTopic(topic));
        return request.build();
    }

    private static List<String> topics(String prefix) {
        return IntStream.range(0, TOPICS).mapToObj(i -> prefix + i).toList();
    }

    @Test
    void everyMissingRightOfAStreamIsNamed() throws Exception {
        var stream = ConsumerServiceGrpc.newBlockingV2Stub(as("streamer")).consume();
        stream.write(reading(topics("streamed-")));
        await(() -> trail.containing("READ topic streamed-").size() == TOPICS);
        stream.cancel("done", null);
    }

    @Test
    void aRightThatIsWithdrawnFromAnOpenStreamIsNamed() throws Exception {
        var access = node.client().admin().access();
        var rule = AccessRule.allow("steady", AccessOperation.READ, ResourceType.TOPIC, "orders");
        access.alterRules(List.of(), List.of(rule), true);
        var stream = ConsumerServiceGrpc.newBlockingV2Stub(as("steady")).consume();
        stream.write(reading(List.of("orders")));
        stream.read();
        access.alterRules(List.of(rule), List.of(), true);
        await(() -> trail.containing("READ topic orders").toString().contains("steady"));
        stream.cancel("done", null);
    }

    @Test
    void everyMissingRightOfAKafkaClientIsNamed() throws Exception {
        try (var client = Wire.to(node)) {
            Logged.in(client, token("asker"));
            var request = new MetadataRequestData().setAllowAutoTopicCreation(false);
            topics("asked-")
                    .forEach(
                            name -> request.topics().add(new MetadataRequestData.MetadataRequestTopic().setName(name)));
            client.ask(ApiKeys.METADATA, 12, request);
            assertEquals(TOPICS, trail.containing("DESCRIBE topic asked-").size());
            var creation = new CreateTopicsRequestData().setValidateOnly(true);
            creation.topics()
                    .add(new CreateTopicsRequestData.CreatableTopic()
                            .setName("new")
                            .setNumPartitions(0));
            client.ask(ApiKeys.CREATE_TOPICS, 7, creation);
            trail.onlyWithAll("CREATE topic new", "asker");
        }
    }

    @Test
    void commitsWithoutAMemberAreRecorded() {
        var mover = as("mover");
        var commit = CommitOffsetsRequest.newBuilder().setGroupId("moved");
        commit.addOffsetsBuilder().setTopic("orders").setNextOffset(7);
        GroupsServiceGrpc.newBlockingStub(mover).commitOffsets(commit.build());
        await(() -> !trail.containing("GroupsService.CommitOffsets").isEmpty());
        trail.onlyWithAll("GroupsService.CommitOffsets", "mover", "moved", "\"next_offset\":7", "\"OK\"");

        var write = WriteRequest.newBuilder().setRequestId(ByteString.copyFromUtf8("order-0000000001"));
        write.getOffsetsBuilder().setGroupId("written").addAllOffsets(commit.getOffsetsList());
        write.addRecordsBuilder()
                .setTopic("orders")
                .addAllRecords(TestNode.records("private").getRecordsList());
        TransactionServiceGrpc.newBlockingStub(mover).write(write.build());
        await(() -> !trail.containing("TransactionService.Write").isEmpty());
        trail.onlyWithAll("TransactionService.Write", "\"request\":{\"group_id\":\"written\",\"offsets\"");
    }

    @Test
    void loginsAreRecordedAtEachPort() throws Exception {
        node.client().admin().access().createUser("ann", "secret".toCharArray());
        try (var client = WeirlogClient.builder()
                .bootstrap(node.clientAddress())
                .login("ann", "secret".toCharArray())
                .build()) {
            client.admin().listTopics();
            client.admin().listTopics();
        }
        try (var client = Wire.to(node)) {
            Logged.in(client, token("ann"));
        }
        get("/metrics", "ann:secret");
        get("/metrics", "ann:secret");
        assertLogin("ann", "client", "password");
        assertLogin("ann", "kafka", "token");
        assertLogin("ann", "http", "password");
    }

    private void assertLogin(String user, String listener, String method) {
        trail.onlyWithAll(
                "\"event\":\"login\"",
                "\"user\":\"" + user + "\"",
                "\"address\":\"127.0.0.1\"",
                "\"listener\":\"" + listener + "\"",
                "\"method\":\"" + method + "\"");
    }

    @Test
    void refusedLoginsHaveTheNameThatWasClaimed() throws Exception {
        for (var user : List.of("eva", "ida")) {
            node.client().admin().access().createUser(user, "secret".toCharArray());
        }
        for (var user : List.of("eva", "ida", "hunter2")) {
            get("/metrics", user + ":wrong");
        }
        assertEquals(List.of(), trail.containing("hunter2"));
        assertEquals(3, trail.containing("the password is wrong").size());
        trail.only("\"claimed_user\":\"ida\"");
    }

    private void get(String path, String userAndPassword) throws Exception {
        var login = "Basic " + Base64.getEncoder().encodeToString(userAndPassword.getBytes(UTF_8));
        HttpCalls.body(200, HttpCalls.request(node.node, path).header("Authorization", login), "");
    }
}
