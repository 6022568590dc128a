package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.common.TopicPartition;
import org.junit.jupiter.api.Test;

class TransactionDeadlinesTest {
    private static final TopicPartition FIRST = new TopicPartition(ClusterSim.TOPIC, 0);
    private static final TopicPartition SECOND = new TopicPartition(ClusterSim.TOPIC, 1);
    private static final long SECONDS = 1_000_000;

    private final TransactionDeadlines deadlines = new TransactionDeadlines();

    private void check(long lastFaultMicros) {
        deadlines.check(lastFaultMicros, 60 * SECONDS, _ -> false);
    }

    @Test
    void eachTransactionHasItsOwnTimeout() {
        deadlines.open(1, 1, FIRST, 8_000, 0);
        deadlines.ended(1, 1, FIRST, 13 * SECONDS);
        check(0);
        deadlines.open(2, 1, FIRST, 1_000, 0);
        deadlines.ended(2, 1, FIRST, 7 * SECONDS);
        assertThrows(ClusterOracle.Violation.class, () -> check(0));
    }

    @Test
    void theTimeOfFaultsDoesNotCount() {
        deadlines.open(1, 1, FIRST, 1_000, 0);
        deadlines.ended(1, 1, FIRST, 26 * SECONDS);
        check(20 * SECONDS);
        assertThrows(ClusterOracle.Violation.class, () -> check(19 * SECONDS));
    }

    @Test
    void eachPartitionNeedsItsMarkerUnlessNobodyMayLeadIt() {
        deadlines.open(1, 1, FIRST, 1_000, 0);
        deadlines.open(1, 1, SECOND, 1_000, 0);
        deadlines.ended(1, 1, FIRST, SECONDS);
        assertThrows(ClusterOracle.Violation.class, () -> check(0));
        deadlines.check(0, 60 * SECONDS, SECOND::equals);
    }
}
