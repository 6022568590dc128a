package io.weirlog.server.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ThreadedExecution;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// The test's thread plays both the borrowed thread and, in [#runOwnThread], the coordinator's own.
class TurnsTest {
    private final Deque<Runnable> started = new ArrayDeque<>();
    private final Turns turns = new Turns(started::add);
    private final List<String> done = new ArrayList<>();

    private void shortTurn(String name) {
        turns.execute(() -> done.add(name), () -> true);
    }

    private void runOwnThread() {
        assertEquals(1, started.size());
        started.remove().run();
    }

    @Test
    void aShortTurnFollowsTheCallersWorkAndWakesNoThread() {
        CallerRunsExecutor.within(() -> {
            shortTurn("short");
            done.add("work");
        });
        assertEquals(List.of("work", "short"), done);
        assertEquals(0, started.size());
    }

    @Test
    void aCallerThatMayHoldLocksTakesNoTurn() {
        shortTurn("short");
        assertEquals(List.of(), done);
        runOwnThread();
        assertEquals(List.of("short"), done);
    }

    @Test
    void aBorrowedThreadStopsAtATurnThatHasBecomeLong() {
        CallerRunsExecutor.within(() -> {
            shortTurn("first");
            turns.execute(() -> done.add("second"), done::isEmpty);
            shortTurn("third");
        });
        assertEquals(List.of("first"), done);
        runOwnThread();
        assertEquals(List.of("first", "second", "third"), done);
    }

    @Test
    void aTurnNeverBeginsInsideAnother() {
        turns.execute(() -> {
            CallerRunsExecutor.within(() -> shortTurn("inner"));
            done.add("outer");
        });
        runOwnThread();
        assertEquals(List.of("outer", "inner"), done);
        assertEquals(0, started.size());
    }

    @Test
    void aBorrowedThreadTakesFewTurns() {
        CallerRunsExecutor.within(() -> {
            for (int i = 0; i <= Turns.BORROWED_TURNS_MAX; i++) {
                shortTurn("short");
            }
        });
        assertEquals(Turns.BORROWED_TURNS_MAX, done.size());
        runOwnThread();
        assertEquals(Turns.BORROWED_TURNS_MAX + 1, done.size());
    }

    @Test
    void aBorrowedThreadPassesOnLongWork() {
        CallerRunsExecutor.within(() -> turns.execute(() -> turns.onOwnThread(() -> done.add("long")), () -> true));
        assertEquals(List.of(), done);
        runOwnThread();
        assertEquals(List.of("long"), done);
    }

    @Test
    void aBorrowedThreadDoesTheWorkThatItsTurnCausesAfterwards() {
        Runnable commit = () -> {
            CallerRunsExecutor.afterwards(() -> done.add("write"));
            done.add("commit");
        };
        CallerRunsExecutor.within(() -> turns.execute(commit, () -> true));
        assertEquals(List.of("commit", "write"), done);
        assertEquals(0, started.size());
    }

    @Test
    void aThreadOfOneOfSeveralDisksPassesOnTheWorkThatItsTurnCauses() throws Exception {
        var syncs = new ThreadedExecution(2).onDisk(Path.of("a")).pool(Execution.Job.SYNC, 1);
        var isTaken = new AtomicBoolean(true);
        syncs.execute(() ->
                turns.execute(() -> isTaken.set(CallerRunsExecutor.takeOnce(new Turns(started::add))), () -> true));
        syncs.shutdown();
        assertTrue(syncs.awaitEnd(20_000));
        assertFalse(isTaken.get());
    }

    @Test
    void anErrorStopsNeitherTheBorrowedThreadNorLaterTurns() {
        Runnable failing = () -> {
            throw new StackOverflowError("on purpose");
        };
        CallerRunsExecutor.within(() -> {
            turns.execute(failing, () -> true);
            shortTurn("next");
        });
        runOwnThread();
        assertEquals(List.of("next"), done);
    }

    @Test
    void aThreadThatCannotStartDoesNotKeepTheToken() {
        var refuses = new AtomicBoolean(true);
        var refused = new Turns(task -> {
            if (refuses.getAndSet(false)) {
                throw new RejectedExecutionException();
            }
            task.run();
        });
        assertThrows(RejectedExecutionException.class, () -> refused.execute(() -> done.add("first")));
        refused.execute(() -> done.add("second"));
        assertEquals(List.of("first", "second"), done);
    }
}
