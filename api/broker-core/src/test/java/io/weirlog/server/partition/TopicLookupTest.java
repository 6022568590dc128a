package io.weirlog.server.partition;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.LocalFeed;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class TopicLookupTest {
    @AutoClose
    private final LocalFeed feed = new LocalFeed();

    private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
    private final TopicLookup topics = new TopicLookup(feed, new BrokerId(1), () -> caughtUp, Runnable::run);

    @Test
    void theNewestMetadataAreThereOnceTheBrokerHasCaughtUp() {
        var waiting = topics.newest();
        assertFalse(waiting.isDone());
        caughtUp.complete(null);
        assertTrue(waiting.isDone());
    }

    @Test
    void anUnknownIdIsJudgedOnceTheBrokerHasCaughtUp() {
        var waiting = topics.onceKnown(List.of(), List.of(new TopicId(new UUID(1, 2))));
        assertFalse(waiting.isDone());
        caughtUp.complete(null);
        assertTrue(waiting.isDone());
    }
}
