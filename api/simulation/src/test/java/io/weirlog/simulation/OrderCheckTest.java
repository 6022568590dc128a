package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.simulation.LogContent.Entry;
import io.weirlog.simulation.OrderCheck.Transaction;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OrderCheckTest {
    private static final Map<Long, Long> ONE_PRODUCER = Map.of(1L, 7L, 2L, 7L, 3L, 7L);

    @Test
    void aFencedInstanceMayWriteBeforeOlderRecordsOfTheNextOne() {
        assertDoesNotThrow(() -> check(Map.of(1L, committed(6), 2L, aborted(5), 3L, aborted(5)), 2, 3, 1));
        assertDoesNotThrow(() -> check(Map.of(1L, aborted(6), 2L, aborted(5)), 2, 1));
    }

    @Test
    void recordsOutsideTransactionsKeepTheirOrder() {
        assertDoesNotThrow(() -> check(Map.of(), 1, 2, 3));
        assertViolation("P1: 2 comes after 3", Map.of(), 1, 3, 2);
    }

    @Test
    void anAbortedTransactionKeepsItsOrder() {
        assertViolation("P1: 1 comes after 2", Map.of(1L, aborted(5), 2L, aborted(5)), 2, 1);
    }

    @Test
    void anOlderEpochDoesNotFollowANewerOne() {
        assertViolation("P1: 1 comes after 2", Map.of(1L, aborted(5), 2L, aborted(6)), 2, 1);
    }

    @Test
    void aFencedInstanceCommitsNothing() {
        assertViolation("P1: 1 comes after 2", Map.of(1L, committed(6), 2L, committed(5)), 2, 1);
    }

    @Test
    void aFencedInstanceHidesNoOtherDisorder() {
        assertViolation("P1: 1 comes after 2", Map.of(1L, committed(6), 2L, committed(4), 3L, aborted(5)), 2, 3, 1);
    }

    @Test
    void aFencedInstanceWritesNothingTwice() {
        assertViolation("P1: 2 is there twice", Map.of(1L, committed(6), 2L, aborted(5)), 2, 2, 1);
    }

    private static Transaction committed(int producerEpoch) {
        return new Transaction(producerEpoch, false);
    }

    private static Transaction aborted(int producerEpoch) {
        return new Transaction(producerEpoch, true);
    }

    private static void assertViolation(String message, Map<Long, Transaction> transactions, long... values) {
        var violation = assertThrows(ClusterOracle.Violation.class, () -> check(transactions, values));
        assertEquals(message, violation.getMessage());
    }

    private static void check(Map<Long, Transaction> transactions, long... values) {
        var log = LongStream.of(values)
                .mapToObj(value -> new Entry(1, value, 0, false))
                .toList();
        OrderCheck.check(log, ONE_PRODUCER, value -> Optional.ofNullable(transactions.get(value)));
    }
}
