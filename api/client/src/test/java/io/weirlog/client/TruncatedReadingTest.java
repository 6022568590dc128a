package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A truncation meets a pause or a seek of a consumer that has read up to offset 10 in leader epoch 3.
class TruncatedReadingTest {
    private final PartitionReading reading = new PartitionReading(new PartitionRef("t", 0), ByteString.EMPTY, 1, 0);

    @BeforeEach
    void read() {
        reading.returned(9, OptionalInt.of(3));
    }

    @Test
    void aResumeLetsTheBrokerFindATruncationDuringThePause() {
        reading.pause();
        reading.resume();

        assertEquals(3, reading.takeSeek().orElseThrow().getLastLeaderEpoch());
        assertFalse(ignoresTruncationAt(5));
    }

    @Test
    void aTruncationAmongDiscardedRecordsDoesNotMoveThePositionForward() {
        reading.pause();
        assertTrue(ignoresTruncationAt(50));
        assertFalse(ignoresTruncationAt(5));

        reading.resume();
        assertTrue(reading.takeSeek().isPresent());
        assertTrue(ignoresTruncationAt(50));
    }

    @Test
    void aTruncationThatWasReportedBeforeASeekDoesNotUndoIt() {
        assertFalse(ignoresTruncationAt(5));

        reading.sought(20);

        assertFalse(reading.takeSeek().orElseThrow().hasLastLeaderEpoch());
        assertTrue(ignoresTruncationAt(5));
    }

    @Test
    void aNewStreamAndASeekNameTheOffsetAtWhichTheEpochWasEntered() {
        reading.returned(10, OptionalInt.of(5));
        reading.returned(11, OptionalInt.of(5));
        reading.returned(12, OptionalInt.of(5));
        assertEquals(10, Subscription.partition(reading, StartAt.offset(13)).getEpochReadFrom());

        reading.rewound(11);
        assertEquals(10, reading.takeSeek().orElseThrow().getEpochReadFrom());

        reading.rewound(10);
        assertFalse(reading.takeSeek().orElseThrow().hasEpochReadFrom());
    }

    private boolean ignoresTruncationAt(long endOffset) {
        var problem = Problems.problem(
                Status.Code.OUT_OF_RANGE,
                ErrorReason.ERROR_REASON_TRUNCATED,
                "truncated",
                Map.of("end_offset", Long.toString(endOffset)));
        return PartitionReader.isLeftBehind(reading, WeirlogException.of(problem));
    }
}
