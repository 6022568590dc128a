package io.weirlog.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ExplicitPartitions;
import io.weirlog.v1.StartPosition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The broker's work for clients that decode no batches. Broker 1 leads partition 0, and broker 2 forwards.
@VirtualTime
class PlainReadersTest extends StreamRelay {
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void columnsStateTheirEpochAndExactlyTheCreditThatTheyTook(int node) throws InterruptedException {
        cluster.node(1).append(orders, 0, "a", "bb", "ccc");
        var stream = new Consuming(node)
                .begin(whole().setColumns(true).setCredit(credit(2, 1).getCredit()));
        var first = stream.batch();
        assertEquals("abb", first.getBatches().toStringUtf8());
        assertTrue(first.hasLeaderEpoch());
        assertEquals(first.getColumns().getSerializedSize() + 3, first.getCreditBytes());

        stream.send(credit(9, first.getCreditBytes() - 1));
        stream.send(seek(stream.assignment(0), 5, StartPosition.newBuilder().setOffset(1)));
        stream.send(credit(0, 1));
        assertEquals("bbccc", stream.batch().getBatches().toStringUtf8());
        stream.send(credit(0, 1_000));
        var end = stream.responses.next(response -> response.getEndOfPartition().getNextOffset() == 3);
        assertEquals(5, end.getEndOfPartition().getSeekId());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aReaderThatReturnsBeyondTheEndOfItsEpochLearnsOfTheTruncation(int node) throws InterruptedException {
        write(0, "v", 3);
        var fetched = cluster.node(node).fetchAvailable(orders, 0, 0);
        var position = partition(0)
                .setStart(StartPosition.newBuilder().setOffset(5))
                .setLastLeaderEpoch(fetched.getLastLeaderEpoch());
        var stream = new Consuming(node)
                .begin(whole().setPartitions(ExplicitPartitions.newBuilder().addPartitions(position)));
        var problem =
                stream.responses.next(ConsumeResponse::hasProblem).getProblem().getProblem();
        assertEquals(ErrorReason.ERROR_REASON_TRUNCATED, problem.getReason());
        assertEquals("3", problem.getMetadataOrThrow("end_offset"));
        assertTrue(fetched.hasLastLeaderEpoch());
    }

    @Test
    void aStartBeyondTheEndWithTheEpochOfAnotherLogIsOutOfRange() throws InterruptedException {
        write(0, "v", 1);
        var position =
                partition(0).setStart(StartPosition.newBuilder().setOffset(5)).setLastLeaderEpoch(99);
        var stream = new Consuming(1)
                .begin(whole().setPartitions(ExplicitPartitions.newBuilder().addPartitions(position)));
        var problem = stream.responses.next(ConsumeResponse::hasProblem).getProblem();
        assertEquals(
                ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                problem.getProblem().getReason());
    }
}
