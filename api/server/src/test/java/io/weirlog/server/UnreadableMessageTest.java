package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.memberOf;
import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.weirlog.fixture.RawBytes;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A message that is no protobuf, or has a text that is no UTF-8, which some languages send.
@Timeout(60)
class UnreadableMessageTest {
    private static final byte[] GARBAGE = {-1, -1, -1, -1};
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 2;

    private static <R> MethodDescriptor<byte[], R> raw(MethodDescriptor<?, R> method) {
        return method.toBuilder(new RawBytes(), method.getResponseMarshaller()).build();
    }

    @Test
    void itsCallCountsForItsAddressNoMore(@TempDir Path folder) {
        try (var cluster = new TestCluster(folder, 1, 1).with(RequestKeys.CLIENT_MAX_CALLS_PER_ADDRESS, "1")) {
            cluster.start(1);
            var node = cluster.node(1);
            var method = raw(ProducerServiceGrpc.getAppendMethod());
            var refusal = assertThrows(
                    StatusRuntimeException.class,
                    () -> ClientCalls.blockingUnaryCall(node.channel, method, CallOptions.DEFAULT, GARBAGE));
            assertEquals(
                    ErrorReason.ERROR_REASON_INVALID_REQUEST,
                    Problems.fromThrowable(refusal).getReason(),
                    refusal::getMessage);
            await(() -> answers(node));
        }
    }

    private static boolean answers(TestNode node) {
        try {
            return node.cluster()
                    .describeCluster(DescribeClusterRequest.getDefaultInstance())
                    .isInitialized();
        } catch (StatusRuntimeException e) {
            assertEquals(Status.Code.RESOURCE_EXHAUSTED, e.getStatus().getCode());
            return false;
        }
    }

    /// The broker would go on as the member for ever, and keep partitions that nobody reads.
    @Test
    void aMemberOfAGroupHasLeft(@TempDir Path folder) throws Exception {
        try (var node = TestNode.start(folder)) {
            node.createTopic(TOPIC, PARTITIONS, Map.of());
            var join = openConsume(memberOf("shipping", TOPIC));
            var former = new StreamProbe<ConsumeResponse>();
            var call = node.channel.newCall(raw(ConsumerServiceGrpc.getConsumeMethod()), CallOptions.DEFAULT);
            var requests = ClientCalls.asyncBidiStreamingCall(call, former);
            requests.onNext(join.toByteArray());
            awaitAll(former);
            requests.onNext(GARBAGE);
            assertEquals(Status.Code.INVALID_ARGUMENT.value(), former.failure().getCode());
            var next = new StreamProbe<ConsumeResponse>();
            ConsumerServiceGrpc.newStub(node.channel).consume(next).onNext(join);
            awaitAll(next);
        }
    }

    private static void awaitAll(StreamProbe<ConsumeResponse> member) throws InterruptedException {
        var owned = new TreeSet<Integer>();
        while (owned.size() < PARTITIONS) {
            member.next(ConsumeResponse::hasAssigned)
                    .getAssigned()
                    .getPartitionsList()
                    .forEach(one -> owned.add(one.getPartition()));
        }
    }
}
