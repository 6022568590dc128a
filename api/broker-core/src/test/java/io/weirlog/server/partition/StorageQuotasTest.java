package io.weirlog.server.partition;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.metadata.access.CapacityQuotas.TopicLimit;
import io.weirlog.metadata.access.CapacitySubject;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StorageQuotasTest {
    private final StorageQuotas quotas = new StorageQuotas();

    private boolean admitsLetter(long usedBytes, String trimmed) {
        var limit =
                new TopicLimit(new CapacitySubject.Topics("shop-"), CapacityKey.STORED_BYTES, 100, Optional.empty());
        quotas.set(List.of(new StorageQuotas.Full(limit, usedBytes)));
        return quotas.letterProblem("shop-dead", Optional.of(trimmed)).isEmpty();
    }

    @Test
    void lettersThatCanFreeRoomAtMostDoubleTheFirstUse() {
        assertTrue(admitsLetter(900, "shop-mail"));
        assertTrue(admitsLetter(1799, "shop-mail"));
        assertFalse(admitsLetter(1800, "shop-mail"));
    }

    @Test
    void otherLettersAtMostDoubleTheQuota() {
        assertTrue(admitsLetter(199, "mail"));
        assertFalse(admitsLetter(200, "mail"));
    }
}
