package io.weirlog.server.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.replication.ReplicaManager;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A fetch of three partitions that wants two records.
class DelayedFetchTest {
    private final ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(1);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final int[] records = new int[3];
    private final Set<Watcher> watchers = new HashSet<>();
    private final List<Integer> reads = new ArrayList<>();
    private final List<Integer> watched = new ArrayList<>();
    private final CompletableFuture<List<Integer>> answer = new CompletableFuture<>();
    private Executor executor = tasks::add;
    private Runnable afterRead = () -> {};

    private record Found(int partition, int records) implements DelayedFetch.Result {
        @Override
        public void close() {}
    }

    private record Watcher(int partition, Runnable wake) {}

    private final class Fetch extends DelayedFetch<Found> {
        Fetch() {
            super(timers, tasks::add, 60_000);
        }

        @Override
        protected CompletableFuture<List<Found>> read() {
            var found = IntStream.range(0, records.length)
                    .mapToObj(partition -> unchanged(partition).orElseGet(() -> {
                        reads.add(partition);
                        return new Found(partition, records[partition]);
                    }))
                    .toList();
            var once = afterRead;
            afterRead = () -> {};
            once.run();
            return CompletableFuture.completedFuture(found);
        }

        @Override
        protected boolean isEnough(List<Found> found) {
            return found.stream().mapToInt(Found::records).sum() >= 2;
        }

        @Override
        protected boolean isIdle(Found found) {
            return found.records() == 0;
        }

        @Override
        protected ReplicaManager.Watch watch(Found found, Runnable wake) {
            var watcher = new Watcher(found.partition(), wake);
            watched.add(found.partition());
            watchers.add(watcher);
            return () -> watchers.remove(watcher);
        }

        @Override
        protected Executor reader(List<Found> found) {
            return executor;
        }

        @Override
        protected void answer(List<Found> found) {
            answer.complete(found.stream().map(Found::records).toList());
        }

        @Override
        protected void fail(Throwable failure) {
            answer.completeExceptionally(failure);
        }
    }

    @AfterEach
    void nothingIsLeftWaiting() {
        var deadlines = timers.shutdownNow();
        assertEquals(Set.of(), watchers);
        assertEquals(List.of(), deadlines);
    }

    private Fetch waiting() {
        timers.setRemoveOnCancelPolicy(true);
        var fetch = new Fetch();
        fetch.attempt();
        assertEquals(3, watchers.size());
        reads.clear();
        watched.clear();
        return fetch;
    }

    private void append(int partition) {
        records[partition]++;
        for (var watcher : List.copyOf(watchers)) {
            if (watcher.partition() == partition && watchers.remove(watcher)) {
                watcher.wake().run();
            }
        }
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Test
    void idlePartitionsAreNeitherReadNorWatchedAgain() {
        var _ = waiting();
        append(1);
        runTasks();
        assertEquals(List.of(1), reads);
        assertEquals(List.of(1), watched);

        append(2);
        runTasks();
        assertEquals(List.of(1, 1, 2), reads, "records that were too few are not kept");
        assertEquals(List.of(0, 1, 1), answer.getNow(List.of()));
    }

    @Test
    void aRecordThatArrivesDuringAReadIsNotMissed() {
        var _ = waiting();
        afterRead = () -> append(0);
        append(1);
        runTasks();
        assertEquals(List.of(1, 1, 0), answer.getNow(List.of()));
    }

    @Test
    void theLastReadTakesAllPartitions() {
        waiting().expire();
        runTasks();
        assertEquals(List.of(0, 1, 2), reads);
        assertEquals(List.of(0, 0, 0), answer.getNow(List.of()));
    }

    @Test
    void aFetchThatEndsWhileItWaitsAnswersNothing() {
        waiting().end();
        runTasks();
        assertEquals(List.of(), reads);
        assertTrue(answer.cancel(false));
    }

    @Test
    void aFetchThatEndsDuringAReadAnswersNothing() {
        afterRead = waiting()::end;
        append(1);
        append(2);
        runTasks();
        assertTrue(answer.cancel(false));
    }

    @Test
    void aFetchThatEndedBeforeItsWaitKeepsNoTimer() {
        timers.setRemoveOnCancelPolicy(true);
        var fetch = new Fetch();
        fetch.end();
        fetch.beginIdle(List.of(new Found(0, 0)));
        runTasks();
        assertEquals(List.of(), reads);
    }

    @Test
    void aStoppedExecutorFailsTheFetch() {
        executor = _ -> {
            throw new RejectedExecutionException();
        };
        var _ = waiting();
        append(1);
        var failure = assertThrows(CompletionException.class, () -> answer.getNow(List.of()));
        assertInstanceOf(RejectedExecutionException.class, failure.getCause());
    }
}
