package io.weirlog.server;

import static io.weirlog.server.fixture.SomeRequests.appendRequest;
import static io.weirlog.server.fixture.SomeRequests.listOf;
import static io.weirlog.server.fixture.SomeRequests.topicRequestOn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.testing.Await;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.wire.Problems;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// A client whose appends are not answered for long, since the partition has no leader, beside one at another address.
@Timeout(60)
class MemoryHogTest {
    private static final String LOST = "lost";
    private static final String FINE = "fine";
    private static final int RECORD_BYTES = 900_000;

    @Test
    @Tag("slow")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
    void whoHoldsItsShareLeavesTheRestToOthers(@TempDir Path folder) throws Exception {
        try (var cluster = new TestCluster(folder, 2, 1)
                .with(RequestKeys.MAX_REQUEST_BYTES, "1MiB")
                .with(RequestKeys.REQUEST_MEMORY_BYTES, "4MiB")
                .with(RequestKeys.REQUEST_MEMORY_PERCENT_PER_ADDRESS, "50")) {
            cluster.start(1, 2);
            create(cluster.node(1), LOST, 2);
            create(cluster.node(1), FINE, 1);
            cluster.stop(2);
            var hog = channel(cluster.node(1), "127.0.0.2");
            var other = channel(cluster.node(1), "127.0.0.1");
            try {
                // An append waits five seconds for a leader, and a busy machine may need longer for the others.
                Await.await("the others append while the hog holds its share", () -> othersPassTheHog(hog, other));
                append(hog, FINE).get(20, TimeUnit.SECONDS);
            } finally {
                hog.shutdownNow();
                other.shutdownNow();
            }
        }
    }

    /// Returns whether the hog still held its share when the other client's appends had been answered.
    private static boolean othersPassTheHog(ManagedChannel hog, ManagedChannel other) throws Exception {
        var held = new ArrayList<ListenableFuture<AppendResponse>>();
        for (var i = 0; i < 3; i++) {
            held.add(append(hog, LOST));
        }
        // They arrive in any order: there is room for two of them.
        var problem = refusal(held.remove(firstDone(held)));
        assertEquals(Status.Code.RESOURCE_EXHAUSTED.value(), problem.getCode());
        assertEquals(ErrorReason.ERROR_REASON_OVERLOADED, problem.getReason());
        assertTrue(problem.hasRetryDelay(), problem::toString);
        assertTrue(problem.getMessage().contains("request.memory.percent.per.address"), problem::getMessage);
        for (var i = 0; i < 3; i++) {
            append(other, FINE).get(20, TimeUnit.SECONDS);
        }
        boolean wasHeld = held.stream().noneMatch(ListenableFuture::isDone);
        // In the end its appends are refused, and what they held is free.
        for (var append : held) {
            assertEquals(ErrorReason.ERROR_REASON_NO_LEADER, refusal(append).getReason());
        }
        return wasHeld;
    }

    /// Some put nanoseconds where seconds belong.
    @Test
    void whoIsRefusedForAnImpossibleTimeHoldsNothing(@TempDir Path folder) throws Exception {
        try (var cluster = new TestCluster(folder, 1, 1)
                .with(RequestKeys.MAX_REQUEST_BYTES, "1MiB")
                .with(RequestKeys.REQUEST_MEMORY_BYTES, "4MiB")) {
            cluster.start(1);
            create(cluster.node(1), FINE, 1);
            var client = channel(cluster.node(1), "127.0.0.1");
            try {
                var reasons = new ArrayList<ErrorReason>();
                for (var i = 0; i < 10; i++) {
                    var late = Timestamp.newBuilder().setSeconds(40_000_000_000_000_000L);
                    reasons.add(refusal(append(client, FINE, record().setTimestamp(late)))
                            .getReason());
                }
                append(client, FINE).get(20, TimeUnit.SECONDS);
                assertEquals(Collections.nCopies(10, ErrorReason.ERROR_REASON_INVALID_TIMESTAMP), reasons);
            } finally {
                client.shutdownNow();
            }
        }
    }

    private static void create(TestNode node, String topic, int broker) {
        node.admin().createTopic(topicRequestOn(topic, broker));
    }

    private static ManagedChannel channel(TestNode node, String from) {
        return Loopback.channel(node.clientPort(), InetAddress.ofLiteral(from));
    }

    private static Record.Builder record() {
        return Record.newBuilder().setValue(ByteString.copyFrom(new byte[RECORD_BYTES]));
    }

    private static ListenableFuture<AppendResponse> append(ManagedChannel channel, String topic) {
        return append(channel, topic, record());
    }

    private static ListenableFuture<AppendResponse> append(
            ManagedChannel channel, String topic, Record.Builder record) {
        return ProducerServiceGrpc.newFutureStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .append(appendRequest(topic, 0, listOf(record)));
    }

    /// @return the place of the first one that is answered
    private static <T> int firstDone(List<ListenableFuture<T>> futures) throws InterruptedException {
        var done = new LinkedBlockingQueue<Integer>();
        for (var i = 0; i < futures.size(); i++) {
            int place = i;
            futures.get(i).addListener(() -> done.add(place), Runnable::run);
        }
        return Await.next(done);
    }

    private static Problem refusal(ListenableFuture<AppendResponse> append) {
        var failure = assertThrows(ExecutionException.class, () -> append.get(20, TimeUnit.SECONDS));
        return Problems.fromThrowable(Objects.requireNonNull(failure.getCause()));
    }
}
