package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.LogConfig;
import io.weirlog.replication.append.Acks;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A partition with which nothing happens gets no ticks.
@Execution(ExecutionMode.CONCURRENT)
class RestTest extends ThreeBrokers {
    @Test
    @Tag("slow")
    void afterARestAFollowerThatHangsGetsItsWholeTimeAndThenLeaves() throws Exception {
        start(LogConfig.defaults(), 2);
        appended(ONE);
        awaitSameLogs(ALL, 2);
        var restNanos = System.nanoTime();
        await(() -> since(restNanos).compareTo(lagMax.plusMillis(500)) > 0);
        disk.silence(folder.resolve(THREE.toString()));
        try {
            var appendNanos = System.nanoTime();
            var _ = append(ONE, Acks.ALL);
            await(() -> controller().current().metadata().inSync().equals(List.of(ONE, TWO)));
            var waited = since(appendNanos);
            assertTrue(waited.compareTo(lagMax.dividedBy(2)) > 0, "it had to leave after " + waited);
        } finally {
            disk.answer();
        }
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
