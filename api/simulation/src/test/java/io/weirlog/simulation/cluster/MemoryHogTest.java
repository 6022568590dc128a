package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.appendRequest;
import static io.weirlog.server.fixture.SomeRequests.listOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.grpc.Channel;
import io.grpc.Status;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A client whose appends are not answered for long, since the partition has no leader, beside one at another address.
@VirtualTime
class MemoryHogTest {
    private static final String LOST = "lost";
    private static final String FINE = "fine";
    private static final int RECORD_BYTES = 900_000;

    @Test
    @Tag("slow")
    void whoHoldsItsShareLeavesTheRestToOthers() throws Exception {
        var cluster = withLittleMemory(2)
                .with(RequestKeys.REQUEST_MEMORY_PERCENT_PER_ADDRESS, "50")
                .startAll();
        cluster.node(1).createOn(LOST, 2);
        cluster.node(1).createOn(FINE, 1);
        cluster.stop(2);
        var hog = cluster.node(1).channelFrom("127.0.0.2");
        var other = cluster.node(1).channelFrom("127.0.0.1");
        var held = new ArrayList<Future<AppendResponse>>();
        for (var i = 0; i < 3; i++) {
            held.add(append(hog, LOST));
        }
        // They arrive in any order: there is room for two of them.
        await(() -> held.stream().anyMatch(Future::isDone));
        var problem = refusal(held.stream().filter(Future::isDone).findFirst().orElseThrow());
        held.removeIf(Future::isDone);
        assertEquals(2, held.size());
        assertEquals(Status.Code.RESOURCE_EXHAUSTED.value(), problem.getCode());
        assertEquals(ErrorReason.ERROR_REASON_OVERLOADED, problem.getReason());
        assertTrue(problem.hasRetryDelay(), problem::toString);
        assertTrue(problem.getMessage().contains("request.memory.percent.per.address"), problem::getMessage);
        for (var i = 0; i < 3; i++) {
            append(other, FINE).get();
        }
        assertTrue(held.stream().noneMatch(Future::isDone));
        // In the end its appends are refused, and what they held is free.
        for (var append : held) {
            assertEquals(ErrorReason.ERROR_REASON_NO_LEADER, refusal(append).getReason());
        }
        append(hog, FINE).get();
    }

    /// Some put nanoseconds where seconds belong.
    @Test
    void whoIsRefusedForAnImpossibleTimeHoldsNothing() throws Exception {
        var node = withLittleMemory(1).startAll().node(1);
        node.createOn(FINE, 1);
        var client = node.channelFrom("127.0.0.1");
        var reasons = new ArrayList<ErrorReason>();
        for (var i = 0; i < 10; i++) {
            var late = Timestamp.newBuilder().setSeconds(40_000_000_000_000_000L);
            reasons.add(
                    refusal(append(client, FINE, record().setTimestamp(late))).getReason());
        }
        append(client, FINE).get();
        assertEquals(Collections.nCopies(10, ErrorReason.ERROR_REASON_INVALID_TIMESTAMP), reasons);
    }

    private static VirtualCluster withLittleMemory(int nodes) {
        return new VirtualCluster(nodes, 1)
                .with(RequestKeys.MAX_REQUEST_BYTES, "1MiB")
                .with(RequestKeys.REQUEST_MEMORY_BYTES, "4MiB");
    }

    private static Record.Builder record() {
        return Record.newBuilder().setValue(ByteString.copyFrom(new byte[RECORD_BYTES]));
    }

    private static Future<AppendResponse> append(Channel channel, String topic) {
        return append(channel, topic, record());
    }

    private static Future<AppendResponse> append(Channel channel, String topic, Record.Builder record) {
        return ProducerServiceGrpc.newFutureStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .append(appendRequest(topic, 0, listOf(record)));
    }

    private static Problem refusal(Future<AppendResponse> append) {
        var failure = assertThrows(ExecutionException.class, append::get);
        return Problems.fromThrowable(Objects.requireNonNull(failure.getCause()));
    }
}
