package io.weirlog.server.grpc.auth;

import static io.weirlog.server.fixture.Refusals.refusal;
import static io.weirlog.server.fixture.SomeRequests.grouped;
import static io.weirlog.server.fixture.SomeRequests.initRequest;
import static io.weirlog.server.fixture.SomeRequests.memberOf;
import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static io.weirlog.server.fixture.SomeRequests.openGroupedProduce;
import static io.weirlog.server.fixture.SomeRequests.openProduce;
import static io.weirlog.server.fixture.SomeRequests.produceRequest;
import static io.weirlog.server.fixture.SomeRequests.readerOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.server.StreamProbe;
import io.weirlog.server.fixture.HttpCalls;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.security.BrokerAuthenticator;
import io.weirlog.server.security.ScramClient;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.CreateUserRequest;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.LoginRequest;
import io.weirlog.v1.LoginResponse;
import io.weirlog.v1.MeasureTopicsRequest;
import io.weirlog.v1.MemberSubscription;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.v1.ProducerSequence;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.RevokeRoleRequest;
import io.weirlog.v1.RevokeTokenRequest;
import io.weirlog.v1.TopicMeasure;
import io.weirlog.v1.TopicPartitions;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.TopicSummary;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What the matrix does not reach: streams, lists, passwords, and HTTP.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
class SecuredCallsTest {
    @TempDir
    private static Path folder;

    @AutoClose
    private Callers node;

    @BeforeAll
    void start() throws Exception {
        node = new Callers(Callers.setup(folder, "on").start());
        for (var topic : List.of("orders", "secrets")) {
            AdminServiceGrpc.newBlockingStub(node.admin())
                    .createTopic(CreateTopicRequest.newBuilder().setName(topic).build());
        }
    }

    private void allow(String user, AclOperation operation, String topic) {
        node.allow(Callers.rule(user, operation, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, topic));
    }

    private static List<String> topics(Channel channel) {
        return AdminServiceGrpc.newBlockingStub(channel)
                .listTopics(ListTopicsRequest.newBuilder().setPageSize(1).build())
                .getTopicsList()
                .stream()
                .map(TopicSummary::getName)
                .toList();
    }

    private void addUser(String name, String password) throws Exception {
        node.access()
                .createUser(CreateUserRequest.newBuilder()
                        .setName(name)
                        .addVerifiers(Callers.verifier(password))
                        .build());
    }

    @Test
    void anExchangeGivesATokenForTheCallsThatFollow() throws Exception {
        addUser("eva", "pencil");
        assertEquals(ErrorReason.ERROR_REASON_LOGIN_REFUSED, refusalOfLogin("eva", "wrong"));
        assertEquals(ErrorReason.ERROR_REASON_LOGIN_REFUSED, refusalOfLogin("nobody", "pencil"));
        var token = login("eva", "pencil").next().getToken();
        allow("eva", AclOperation.ACL_OPERATION_DESCRIBE, "orders");
        assertEquals(List.of("orders"), topics(node.showing("bearer " + token)));
    }

    private ErrorReason refusalOfLogin(String user, String password) throws Exception {
        return login(user, password).failureBefore(_ -> true).getReason();
    }

    private StreamProbe<LoginResponse> login(String user, String password) throws Exception {
        var answers = new StreamProbe<LoginResponse>();
        var requests = AccessServiceGrpc.newStub(node.channel).login(answers);
        var client = new ScramClient(ScramMechanism.SCRAM_SHA_256, user, password, "abc");
        requests.onNext(LoginRequest.newBuilder()
                .setMechanism(PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_256)
                .setMessage(ByteString.copyFrom(client.first()))
                .build());
        var challenge = answers.next().getMessage().toByteArray();
        requests.onNext(LoginRequest.newBuilder()
                .setMessage(ByteString.copyFrom(client.last(challenge)))
                .build());
        return answers;
    }

    @Test
    void aPlainPasswordIsTakenFromTheSameMachine() throws Exception {
        addUser("otto", "pencil");
        allow("otto", AclOperation.ACL_OPERATION_ALL, "orders");
        for (int i = 0; i < 2; i++) {
            assertEquals(List.of("orders"), topics(node.showing(basic("otto:pencil"))));
        }
        assertEquals(ErrorReason.ERROR_REASON_LOGIN_REFUSED, refusal(() -> topics(node.showing(basic("otto:pen")))));
        for (var nonsense : List.of("Basic !", "Basic", "Digest x", basic("otto"), "Bearer", "")) {
            assertEquals(
                    ErrorReason.ERROR_REASON_LOGIN_REFUSED, refusal(() -> topics(node.showing(nonsense))), nonsense);
        }
    }

    private static String basic(String pair) {
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    private static ProduceRequest append(long id, String topic) {
        return produceRequest(id, topic, 0, TestNode.records("x"));
    }

    @Test
    void anAppendThatIsRefusedDoesNotEndItsStream() throws Exception {
        allow("writer", AclOperation.ACL_OPERATION_WRITE, "orders");
        var answers = new StreamProbe<ProduceResponse>();
        var requests = ProducerServiceGrpc.newStub(node.as("writer")).produce(answers);
        requests.onNext(openProduce());
        assertTrue(answers.next().hasInitial());
        for (var topic : List.of("secrets", "not-there")) {
            requests.onNext(append(1, topic));
            assertEquals(
                    ErrorReason.ERROR_REASON_NOT_ALLOWED,
                    answers.next().getResult().getFailure().getProblem().getReason());
        }
        var named = append(3, "orders").toBuilder();
        named.getAppendBuilder().setProducer(ProducerSequence.newBuilder().setClientId("meter-1"));
        requests.onNext(named.build());
        assertEquals(
                "another user could choose the same `producer.client_id`: use a random UUID, or give 'writer' the"
                        + " right to WRITE transactional id meter-1",
                answers.next().getResult().getFailure().getProblem().getMessage());
        requests.onNext(append(2, "orders"));
        assertTrue(answers.next().getResult().hasAppended());
        node.withdraw(Callers.rule(
                "writer", AclOperation.ACL_OPERATION_WRITE, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, "orders"));
        assertEquals(
                ErrorReason.ERROR_REASON_NOT_ALLOWED,
                answers.failure().getReason(),
                "there is nothing left that it may write to");
    }

    @Test
    void eachAppendOfAMessageNeedsItsOwnRight() throws Exception {
        allow("grouper", AclOperation.ACL_OPERATION_WRITE, "orders");
        var answers = new StreamProbe<ProduceResponse>();
        var requests = ProducerServiceGrpc.newStub(node.as("grouper")).produce(answers);
        requests.onNext(openGroupedProduce("test"));
        requests.onNext(grouped(append(1, "orders"), append(2, "secrets"), append(3, "orders")));
        requests.onCompleted();
        var outcomes = new TreeMap<Long, String>();
        while (outcomes.size() < 3) {
            for (var result : answers.next().getResults().getResultsList()) {
                outcomes.put(
                        result.getCorrelationId(),
                        result.hasAppended()
                                ? "stored"
                                : result.getFailure().getProblem().getReason().name());
            }
        }
        assertEquals(List.of("stored", "ERROR_REASON_NOT_ALLOWED", "stored"), List.copyOf(outcomes.values()));
    }

    private StreamProbe<ConsumeResponse> reading(Channel channel) throws Exception {
        var answers = new StreamProbe<ConsumeResponse>();
        var requests = ConsumerServiceGrpc.newStub(channel).consume(answers);
        requests.onNext(openConsume(readerOf("orders")));
        assertTrue(answers.next().hasInitial());
        assertTrue(answers.next().hasAssigned());
        return answers;
    }

    @Test
    void aStreamEndsByNameWhenItsRightIsWithdrawn() throws Exception {
        allow("reader", AclOperation.ACL_OPERATION_READ, "orders");
        var answers = reading(node.as("reader"));
        node.withdraw(Callers.rule(
                "reader", AclOperation.ACL_OPERATION_READ, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, "orders"));
        assertEquals(ErrorReason.ERROR_REASON_NOT_ALLOWED, answers.failure().getReason());
    }

    @Test
    void aStreamEndsByNameWhenItsRoleIsRevoked() throws Exception {
        node.grant(
                "readers",
                "teammate",
                Callers.rule("", AclOperation.ACL_OPERATION_READ, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, "orders"));
        var answers = reading(node.as("teammate"));
        node.access()
                .revokeRole(RevokeRoleRequest.newBuilder()
                        .setRole("readers")
                        .setUser("teammate")
                        .build());
        assertEquals(ErrorReason.ERROR_REASON_NOT_ALLOWED, answers.failure().getReason());
    }

    @Test
    void aStreamEndsByNameWhenItsTokenIsRevoked() throws Exception {
        allow("guest", AclOperation.ACL_OPERATION_READ, "orders");
        var token = node.token("guest");
        var answers = reading(node.showing("Bearer " + token));
        node.access()
                .revokeToken(RevokeTokenRequest.newBuilder()
                        .setId(io.weirlog.metadata.access.AccessToken.idOf(BrokerAuthenticator.hash(token)))
                        .build());
        assertEquals(ErrorReason.ERROR_REASON_LOGIN_EXPIRED, answers.failure().getReason());
    }

    /// `Heartbeat` changes a member's subscription, and takes only the right to describe the topics.
    @Test
    void aGroupGivesAStreamNoTopicThatItMayNotRead() throws Exception {
        allow("nosy", AclOperation.ACL_OPERATION_READ, "orders");
        allow("nosy", AclOperation.ACL_OPERATION_DESCRIBE, "secrets");
        node.allow(
                Callers.rule("nosy", AclOperation.ACL_OPERATION_READ, AclResourceType.ACL_RESOURCE_TYPE_GROUP, "own"));
        var channel = node.as("nosy");
        var answers = new StreamProbe<ConsumeResponse>();
        ConsumerServiceGrpc.newStub(channel).consume(answers).onNext(openConsume(memberOf("own", "orders")));
        var member = answers.next().getInitial().getMemberId();
        var first = answers.next(ConsumeResponse::hasAssigned).getAssigned();
        GroupsServiceGrpc.newBlockingStub(channel)
                .heartbeat(HeartbeatRequest.newBuilder()
                        .setGroupId("own")
                        .setMemberId(member)
                        .setMemberEpoch(first.getMemberEpoch())
                        .addOwned(TopicPartitions.newBuilder()
                                .setTopicId(first.getPartitions(0).getTopicId())
                                .addPartitions(0))
                        .setSubscription(MemberSubscription.newBuilder()
                                .addTopics("orders")
                                .addTopics("secrets"))
                        .build());
        assertEquals(
                ErrorReason.ERROR_REASON_NOT_ALLOWED,
                answers.failureBefore(ConsumeResponse::hasAssigned).getReason());
    }

    /// Outside a transaction nobody checks the right to the transactional id.
    @Test
    void theProducerOfATransactionalIdWritesInTransactionsOnly() {
        allow("shop", AclOperation.ACL_OPERATION_WRITE, "orders");
        allow("rival", AclOperation.ACL_OPERATION_WRITE, "orders");
        node.allow(Callers.rule(
                "shop", AclOperation.ACL_OPERATION_WRITE, AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID, "till"));
        var shop = node.as("shop");
        var rival = ProducerServiceGrpc.newBlockingStub(node.as("rival"));
        var producer = TransactionServiceGrpc.newBlockingStub(shop).initTransactions(initRequest("till"));
        var sequence = ProducerSequence.newBuilder().setProducerId(producer.getProducerId());
        var records = append(0, "orders").getAppend().getRecords();
        var append =
                AppendRequest.newBuilder().setTopic("orders").setPartition(0).setRecords(records);

        var fencing = append.setProducer(sequence.setProducerEpoch(100)).build();
        assertEquals(ErrorReason.ERROR_REASON_NOT_ALLOWED, refusal(() -> rival.append(fencing)));
        var own = append.setProducer(sequence.setProducerEpoch(producer.getProducerEpoch()))
                .setTransactionalId("till")
                .build();
        assertEquals(ErrorReason.ERROR_REASON_NOT_ALLOWED, refusal(() -> rival.append(own)));
        assertTrue(ProducerServiceGrpc.newBlockingStub(shop)
                .append(own)
                .getResults(0)
                .hasAppended());

        var written = TransactionServiceGrpc.newBlockingStub(shop)
                .write(WriteRequest.newBuilder()
                        .setRequestId(ByteString.copyFromUtf8("0123456789abcdef"))
                        .addRecords(
                                TopicRecords.newBuilder().setTopic("orders").addAllRecords(records.getRecordsList()))
                        .build());
        assertEquals(1, written.getRecordsCount());
    }

    /// Groups go by the id where there is one.
    @Test
    void aTopicThatIsNamedByItsIdIsNoOther() {
        allow("member", AclOperation.ACL_OPERATION_READ, "orders");
        node.allow(Callers.rule(
                "member", AclOperation.ACL_OPERATION_READ, AclResourceType.ACL_RESOURCE_TYPE_GROUP, "shop"));
        var secrets = AdminServiceGrpc.newBlockingStub(node.admin())
                .listTopics(ListTopicsRequest.getDefaultInstance())
                .getTopicsList()
                .stream()
                .filter(topic -> topic.getName().equals("secrets"))
                .findFirst()
                .orElseThrow()
                .getTopicId();
        var commit = CommitOffsetsRequest.newBuilder()
                .setGroupId("shop")
                .addOffsets(OffsetCommit.newBuilder().setTopic("orders").setTopicId(secrets))
                .build();
        assertEquals(
                ErrorReason.ERROR_REASON_NOT_ALLOWED,
                refusal(() ->
                        GroupsServiceGrpc.newBlockingStub(node.as("member")).commitOffsets(commit)));
    }

    /// The console's list of topics is made of these.
    @Test
    void onlyTopicsThatOneMaySeeAreMeasured() {
        allow("watcher", AclOperation.ACL_OPERATION_READ, "orders");
        var measured = AdminServiceGrpc.newBlockingStub(node.as("watcher"))
                .measureTopics(MeasureTopicsRequest.getDefaultInstance());
        assertEquals(
                List.of("orders"),
                measured.getTopicsList().stream().map(TopicMeasure::getTopic).toList());
        assertEquals(1, measured.getTotal());
        assertEquals(1, measured.getSum().getPartitions());
    }

    private HttpResponse<String> get(String path, Optional<String> authorization) throws Exception {
        var request = HttpCalls.request(node.node, path);
        authorization.ifPresent(shown -> request.header("Authorization", shown));
        return HttpCalls.send(request, "");
    }

    @Test
    void theHttpPortAsksTheSame() throws Exception {
        allow("curl", AclOperation.ACL_OPERATION_READ, "orders");
        var token = Optional.of("Bearer " + node.token("curl"));
        assertEquals(200, get("/healthz", Optional.empty()).statusCode());
        assertEquals(200, get("/readyz", Optional.empty()).statusCode());
        for (var path : List.of("/metrics", "/v1/", "/v1/topics", "/v1/topics/orders/records?partition=0")) {
            assertEquals(401, get(path, Optional.empty()).statusCode(), path);
            assertEquals(401, get(path, Optional.of("Bearer x")).statusCode(), path);
        }
        assertEquals(403, get("/metrics", token).statusCode());
        assertEquals(403, get("/v1/topics/secrets", token).statusCode());
        assertEquals(403, get("/v1/topics/not-there", token).statusCode());
        assertEquals(200, get("/v1/topics/orders/records?partition=0", token).statusCode());
        var listed = get("/v1/topics", token).body();
        assertTrue(listed.contains("orders") && !listed.contains("secrets"), listed);
    }

    @Test
    void observingServesEverybodyAndCounts() throws Exception {
        var other = java.nio.file.Files.createDirectories(folder.resolve("observing"));
        try (var observing = new Callers(Callers.setup(other, "observe").start())) {
            for (var channel :
                    Stream.of(observing.channel, observing.showing("Bearer x")).toList()) {
                AdminServiceGrpc.newBlockingStub(channel).listTopics(ListTopicsRequest.getDefaultInstance());
                assertEquals(
                        ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                        refusal(() -> AdminServiceGrpc.newBlockingStub(channel)
                                .describeTopic(DescribeTopicRequest.newBuilder()
                                        .setName("orders")
                                        .build())));
            }
            // Its client gets another one by itself: until then it would be nobody to this broker.
            assertEquals(
                    ErrorReason.ERROR_REASON_LOGIN_EXPIRED,
                    refusal(() -> topics(observing.showing("Bearer wls_AAAA"))));
            var metrics = HttpCalls.body(200, HttpCalls.request(observing.node, "/metrics"), "");
            for (var kind : List.of("login", "right", "identity")) {
                assertTrue(
                        metrics.lines()
                                .anyMatch(line -> line.startsWith("weirlog_access_refusals_total{")
                                        && line.contains("kind=\"" + kind + "\"")
                                        && line.contains("outcome=\"observed\"")),
                        kind + " in " + metrics);
            }
        }
    }
}
