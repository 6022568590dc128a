package io.weirlog.server.replication;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StreamThreadsTest {
    /// To wake another thread for what a stream has to say would cost more than to say it.
    @Test
    void whatIsForLaterRunsOnAThreadOfTheConnections() throws Exception {
        try (var threads = new StreamThreads()) {
            var doing = new CompletableFuture<Thread>();
            threads.timer().schedule(() -> doing.complete(Thread.currentThread()), 1);
            assertTrue(doing.get(10, TimeUnit.SECONDS).getName().startsWith("weirlog-replica-"));
        }
    }
}
