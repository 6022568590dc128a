package io.weirlog.replication.execution;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallerRunsExecutorTest {
    private final List<String> done = new ArrayList<>();

    private record Noted(String name, List<String> done) implements CallerRunsExecutor.Task {
        @Override
        public void here() {
            done.add(name + " here");
        }

        @Override
        public void elsewhere() {
            done.add(name + " elsewhere");
            // As one that ends in a network's thread: it begins something of its own.
            CallerRunsExecutor.within(() -> done.add("after " + name));
        }
    }

    private Noted task(String name) {
        return new Noted(name, done);
    }

    @Test
    void whatIsPutOffIsDoneOnceTheWorkIs() {
        // The second task is handed over if the first one takes a millisecond, as it may on a busy machine.
        await("a round stays within the time budget", () -> {
            done.clear();
            CallerRunsExecutor.within(() -> {
                assertTrue(CallerRunsExecutor.takeOnce(task("shard")));
                assertTrue(CallerRunsExecutor.takeOnce(task("shard")));
                CallerRunsExecutor.within(() -> assertTrue(CallerRunsExecutor.take(task("stream"))));
                done.add("work");
            });
            return !done.equals(List.of("work", "shard here", "stream elsewhere", "after stream"));
        });
        assertEquals(List.of("work", "shard here", "stream here"), done);
        assertFalse(CallerRunsExecutor.take(task("late")), "this thread is at nothing");
    }

    /// A Produce stream asks for its next appends in this way, and those may be for another disk.
    @Test
    void aThreadOfOneOfSeveralDisksKeepsNoTaskThatOnlyItCanRun() throws InterruptedException {
        for (var execution : List.of(new ThreadedExecution(1), new ThreadedExecution(2))) {
            var syncs = execution.onDisk(Path.of("a")).pool(Execution.Job.SYNC, 1);
            syncs.execute(() -> {
                CallerRunsExecutor.afterwards(() -> done.add("request"));
                done.add("write");
            });
            syncs.shutdown();
            assertTrue(syncs.awaitEnd(20_000));
        }
        assertEquals(List.of("write", "request", "request", "write"), done);
    }

    @Test
    void whatAFailureLeavesGoesToItsOwnThreadsAndNotIntoTheNextWork() {
        assertThrows(
                IllegalStateException.class,
                () -> CallerRunsExecutor.within(() -> {
                    CallerRunsExecutor.take(task("one"));
                    CallerRunsExecutor.take(task("two"));
                    throw new IllegalStateException("as the test wants it");
                }));
        assertEquals(List.of("one elsewhere", "after one", "two elsewhere", "after two"), done);
        done.clear();
        CallerRunsExecutor.within(() -> CallerRunsExecutor.take(task("next")));
        assertEquals(List.of("next here"), done);
    }

    @Test
    void aStoppedJournalThreadTakesNoTurn() {
        var journal = new JournalThread(Thread.ofPlatform().factory());
        journal.shutdown();
        assertFalse(journal.offer(task("first")));
        assertFalse(journal.offer(task("second")));
    }
}
