package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.refusal;
import static io.weirlog.server.fixture.SomeRequests.appendOf;
import static io.weirlog.server.fixture.SomeRequests.batchAppend;
import static io.weirlog.server.fixture.SomeRequests.creditOf;
import static io.weirlog.server.fixture.SomeRequests.fetchOf;
import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static io.weirlog.server.fixture.SomeRequests.readerOf;
import static io.weirlog.server.fixture.SomeRequests.tokenRequest;
import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.weirlog.fixture.Callbacks;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.Appended;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.DeleteUserRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.InitProducerRequest;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.ProducerSequence;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.RecordForm;
import io.weirlog.wire.Problems;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// A cluster in the middle of a rolling change of `auth.mode`. Each node leads a partition and relays to the others.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
@Tag("slow")
class MixedAuthModesTest {
    private static final int OFF = 1;
    private static final int OBSERVE = 2;
    private static final int ON = 3;
    private static final List<Integer> NODES = List.of(OFF, OBSERVE, ON);
    private static final int PARTITIONS = 3;

    @AutoClose
    private TestCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        cluster = new TestCluster(folder, 3, 1)
                .with(OBSERVE, SecurityKeys.AUTH_MODE, "observe")
                .with(ON, SecurityKeys.AUTH_MODE, "on");
        cluster.start(OFF, OBSERVE, ON);
        var _ = cluster.node(OFF).admin().createTopic(topicRequest("orders", PARTITIONS, 1));
        for (var user : List.of("ann", "bob", "eva")) {
            add(user);
        }
    }

    private AccessServiceGrpc.AccessServiceBlockingStub access() {
        return AccessServiceGrpc.newBlockingStub(cluster.node(OFF).channel);
    }

    private static AclRule rule(String user, AclResourceType type, String name) {
        return AclRule.newBuilder()
                .setPrincipal(user)
                .setOperation(AclOperation.ACL_OPERATION_ALL)
                .setResourceType(type)
                .setResource(name)
                .build();
    }

    /// The token comes last: a node that knows it knows the rules.
    private void add(String user) throws Exception {
        var _ = access().alterRules(AlterRulesRequest.newBuilder()
                .addAdd(rule(user, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, "orders"))
                .build());
        var hash = MessageDigest.getInstance("SHA-256").digest(("wlt_" + user).getBytes(StandardCharsets.UTF_8));
        var _ = access().createToken(tokenRequest(user, hash));
        await(() -> isServed(() ->
                AdminServiceGrpc.newBlockingStub(as(user, ON)).listTopics(ListTopicsRequest.getDefaultInstance())));
    }

    private static boolean isServed(Runnable call) {
        try {
            call.run();
            return true;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    private Channel as(String user, int node) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer wlt_" + user);
        return ClientInterceptors.intercept(
                cluster.node(node).channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private ProducerServiceGrpc.ProducerServiceBlockingStub producer(String user, int node) {
        return ProducerServiceGrpc.newBlockingStub(as(user, node));
    }

    private long producerId(String user, int node) {
        return producer(user, node)
                .initProducer(InitProducerRequest.getDefaultInstance())
                .getProducerId();
    }

    private static AppendRequest append(int partition, long producerId, int epoch, int sequence) {
        return appendOf("orders", partition, TestNode.records("x"))
                .setProducer(ProducerSequence.newBuilder()
                        .setProducerId(producerId)
                        .setProducerEpoch(epoch)
                        .setBaseSequence(sequence))
                .build();
    }

    private static AppendRequest append(int partition, String clientId, int sequence) {
        return append(partition, 0, 0, 0).toBuilder()
                .setProducer(ProducerSequence.newBuilder().setClientId(clientId).setBaseSequence(sequence))
                .build();
    }

    private Appended appended(String user, int node, AppendRequest request) {
        return producer(user, node).append(request).getResults(0).getAppended();
    }

    private static void assertNotAllowed(Executable call) {
        assertEquals(ErrorReason.ERROR_REASON_NOT_ALLOWED, refusal(call));
    }

    @Test
    void aProducerKeepsItsIdAtNodesOfAnyMode() {
        for (int origin : NODES) {
            long id = producerId("ann", origin);
            for (int partition = 0; partition < PARTITIONS; partition++) {
                for (int node : NODES) {
                    var _ = producer("ann", node).append(append(partition, id, 0, NODES.indexOf(node)));
                }
            }
        }
    }

    @Test
    void nobodyFencesAnotherUsersProducer() {
        long id = producerId("ann", ON);
        var batch = new RecordBatchBuilder(Compression.NONE, 256);
        batch.producer(id, (short) 1, 0);
        batch.append(1_000, null, new byte[1], List.of());
        var encoded = batchAppend("orders", 0, ByteString.copyFrom(batch.build()));
        assertNotAllowed(() -> producer("bob", ON).append(encoded));
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var fencing = append(partition, id, 1, 0);
            assertNotAllowed(() -> producer("bob", ON).append(fencing));
            var _ = producer("ann", ON).append(append(partition, id, 0, 0));
        }
        var _ = producer("bob", OBSERVE).append(encoded);
    }

    /// Otherwise the second user's records would be acknowledged as a repetition of the first one's.
    @Test
    void aChosenNameTakesARight() {
        var _ = access().alterRules(AlterRulesRequest.newBuilder()
                .addAdd(rule("ann", AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID, "meter-1"))
                .build());
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var first = append(partition, "meter-1", 0);
            var second = append(partition, "meter-1", 1);
            assertFalse(appended("ann", ON, first).getRepeated());
            assertNotAllowed(() -> appended("bob", ON, first));
            assertNotAllowed(() -> appended("bob", ON, second));
            assertFalse(appended("ann", ON, second).getRepeated());
            assertFalse(
                    appended("bob", OBSERVE, append(partition, "meter-2", 0)).getRepeated());
        }
    }

    @Test
    void aNameKeepsItsSequenceAtNodesOfAnyMode() {
        var _ = access().alterRules(AlterRulesRequest.newBuilder()
                .addAdd(rule("ann", AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID, "gauge"))
                .build());
        for (var name : List.of("gauge", UUID.randomUUID().toString())) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                for (int node : NODES) {
                    var request = append(partition, name, NODES.indexOf(node));
                    var first = appended("ann", node, request);
                    assertFalse(first.getRepeated());
                    for (int other : NODES) {
                        assertEquals(
                                first.getBaseOffset(),
                                appended("ann", other, request).getBaseOffset());
                    }
                }
            }
        }
    }

    /// Readers see that id in each batch. A name has no next epoch, so its writer would be fenced for good.
    @Test
    void nobodyUsesTheIdOfANameWithoutTheName() {
        var name = UUID.randomUUID().toString();
        long offset = appended("ann", ON, append(0, name, 0)).getBaseOffset();
        var read = ConsumerServiceGrpc.newBlockingStub(as("bob", ON))
                .fetch(fetchOf("orders", 0, offset)
                        .setForm(RecordForm.RECORD_FORM_BATCHES)
                        .build());
        long id = RecordBatch.of(read.getPartitions(0).getBatches().asReadOnlyByteBuffer())
                .producerId();
        assertNotAllowed(() -> appended("bob", ON, append(0, id, 1, 0)));
        assertNotAllowed(() -> appended("bob", ON, append(0, id, 0, 1)));
        assertFalse(appended("ann", ON, append(0, name, 1)).getRepeated());
    }

    @Test
    void aRelayedStreamEndsWithItsUser() throws Exception {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var _ = cluster.node(OFF).append("orders", partition, "x");
        }
        Set<Integer> read = ConcurrentHashMap.newKeySet();
        var end = new CompletableFuture<ErrorReason>();
        ConsumerServiceGrpc.newStub(as("eva", ON))
                .consume(new Callbacks<>(
                        response -> {
                            if (response.hasBatch()) {
                                read.add(response.getBatch().getAssignment());
                            }
                        },
                        failure -> end.complete(Problems.fromThrowable(failure).getReason())))
                .onNext(openConsume(readerOf("orders").setCredit(creditOf(1_000, 1 << 20))));
        await(() -> read.size() == PARTITIONS);
        assertFalse(end.isDone());
        var _ = access().deleteUser(
                        DeleteUserRequest.newBuilder().setName("eva").build());
        assertEquals(ErrorReason.ERROR_REASON_LOGIN_EXPIRED, end.get(20, TimeUnit.SECONDS));
    }
}
