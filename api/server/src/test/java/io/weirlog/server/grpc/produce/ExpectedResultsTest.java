package io.weirlog.server.grpc.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ExpectedResultsTest {
    private static final int PARTITIONS = 3;

    /// A stream that ends now would tell its client that nothing was appended of what comes after.
    @Test
    void noneIsSaidOnlyOnceEveryPartitionHasAnswered() {
        for (int early = 0; early <= PARTITIONS; early++) {
            var expected = new ExpectedResults();
            expected.submitting();
            for (int i = 0; i < early; i++) {
                assertFalse(expected.isNone(), "before result " + i);
                expected.arrived();
            }
            assertFalse(expected.isNone(), early + " came before their number was known");
            expected.submitted(PARTITIONS);
            for (int i = early; i < PARTITIONS; i++) {
                assertFalse(expected.isNone(), "before result " + i);
                expected.arrived();
            }
            assertTrue(expected.isNone());
            assertEquals(1, expected.takeRequestsOwed(), "one request was answered");
            assertEquals(0, expected.takeRequestsOwed());
        }
    }
}
