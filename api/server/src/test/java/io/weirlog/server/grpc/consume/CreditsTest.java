package io.weirlog.server.grpc.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.v1.Credit;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CreditsTest {
    private final Credits credits = new Credits(true);

    private void grant(long records) {
        var credit = Credit.newBuilder().setRecords(records).setBytes(100 * records);
        assertEquals(Optional.empty(), credits.grant(credit.build()));
    }

    /// The client returns the credit of each message, and a message ends with its batch.
    @Test
    void messagesStayLarge() {
        var random = new Random(1);
        var unread = new ArrayDeque<Integer>();
        grant(10_000);
        int leftInBatch = 0;
        long records = 0;
        for (int messages = 0; messages < 5_000; messages++) {
            while (!credits.open()) {
                grant(unread.remove());
            }
            leftInBatch = leftInBatch > 0 ? leftInBatch : 1 + random.nextInt(9_000);
            int count = Math.min(leftInBatch, credits.recordsMax());
            credits.take(count, 100L * count);
            unread.add(count);
            leftInBatch -= count;
            records += count;
        }
        assertTrue(records / 5_000 > 1_000, records + " records");
    }

    @Test
    void onlyCreditThatWasUsedUpGathers() {
        grant(800);
        credits.take(799, 100);
        assertTrue(credits.open());

        credits.take(1, 100);
        assertFalse(credits.isGathering());
        grant(1);
        assertTrue(credits.isGathering() && !credits.open());

        credits.stopGathering();
        assertEquals(1, credits.recordsMax());
        assertTrue(credits.open());
    }
}
