package io.weirlog.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.GroupOffsets;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.Record;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.WriteRequest;
import io.weirlog.v1.WriteResponse;
import io.weirlog.wire.Problems;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Requests that are written as a whole, to partitions on several brokers.
@VirtualTime
class WriteTest {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 6;

    private VirtualCluster cluster;

    @BeforeEach
    void start() {
        cluster = VirtualCluster.ofThree(TOPIC, PARTITIONS);
    }

    /// The same value to all partitions.
    private static WriteRequest.Builder request(String value) {
        var id = UUID.randomUUID();
        var request = WriteRequest.newBuilder()
                .setRequestId(ByteString.copyFromUtf8(id.toString().substring(0, 16)));
        for (int partition = 0; partition < PARTITIONS; partition++) {
            request.addRecords(TopicRecords.newBuilder()
                    .setTopic(TOPIC)
                    .setPartition(partition)
                    .addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8(value))));
        }
        return request;
    }

    private WriteResponse write(int node, WriteRequest.Builder request) {
        return cluster.node(node).transactions().write(request.build());
    }

    private List<String> committed(int node, int partition) {
        return cluster.node(node).committedValues(TOPIC, partition);
    }

    @Test
    void allPartitionsHaveItOnceHoweverOftenItIsSent() {
        var request = request("once");
        var first = write(1, request);
        assertTrue(first.getVisible());
        for (int node = 1; node <= 3; node++) {
            var again = write(node, request);
            assertTrue(again.getRepeated());
            assertEquals(first.getRecordsList(), again.getRecordsList());
        }
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertEquals(
                    1, committed(2, partition).stream().filter("once"::equals).count());
        }
    }

    @Test
    void offsetsAreThereWithTheRecords() {
        var offsets = GroupOffsets.newBuilder()
                .setGroupId("readers")
                .addOffsets(OffsetCommit.newBuilder().setTopic(TOPIC).setNextOffset(1));
        write(1, request("with offsets"));
        write(2, request("with offsets").setOffsets(offsets));
        var found = cluster.node(3)
                .groups()
                .fetchOffsets(
                        FetchOffsetsRequest.newBuilder().setGroupId("readers").build());
        assertEquals(1, found.getOffsets(0).getNextOffset());
    }

    @Test
    void nothingIsSeenOfARequestThatIsTooLarge() {
        var request = request("too large");
        request.addRecords(TopicRecords.newBuilder()
                .setTopic(TOPIC)
                .setPartition(0)
                .addRecords(Record.newBuilder().setValue(ByteString.copyFrom(new byte[2 << 20]))));
        var failure = assertThrows(StatusRuntimeException.class, () -> write(1, request));
        assertEquals(
                ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                Problems.fromThrowable(failure).getReason());
        // Whatever came before it is decided by then.
        write(1, request("after it"));
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertEquals(
                    0,
                    committed(3, partition).stream().filter("too large"::equals).count());
        }
    }
}
