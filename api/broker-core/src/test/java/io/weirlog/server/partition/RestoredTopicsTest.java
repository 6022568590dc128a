package io.weirlog.server.partition;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.TopicId;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RestoredTopicsTest {
    private static final TopicId FIRST = new TopicId(new UUID(1, 2));

    @Test
    void anUndeletedTopicReplacesAllItsPredecessors() {
        var second = RestoredTopics.trashId(FIRST, true);
        var third = RestoredTopics.trashId(second, true);
        assertTrue(RestoredTopics.replaces(third, second));
        assertTrue(RestoredTopics.replaces(third, FIRST));
        assertFalse(RestoredTopics.replaces(third, new TopicId(new UUID(1, 3))));
    }

    @Test
    void aCopyOfRecordsReplacesNothing() {
        var copy = RestoredTopics.trashId(FIRST, false);
        assertTrue(RestoredTopics.isFromTrash(copy, FIRST));
        assertFalse(RestoredTopics.replaces(copy, FIRST));
        assertFalse(RestoredTopics.replaces(RestoredTopics.trashId(copy, true), FIRST));
        assertFalse(RestoredTopics.isFromTrash(RestoredTopics.newId(FIRST)));
    }
}
