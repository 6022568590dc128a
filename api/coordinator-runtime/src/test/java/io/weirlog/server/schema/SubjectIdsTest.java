package io.weirlog.server.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.memory.HeapAccount;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SubjectIdsTest {
    private final BlockingQueue<CompletableFuture<List<Integer>>> calls = new LinkedBlockingQueue<>();
    private final AtomicLong nanos = new AtomicLong();
    private final SubjectIds ids = new SubjectIds(HeapAccount.unlimited(), this::call, 1 << 20, nanos::get);

    private CompletableFuture<List<Integer>> call(String subject) {
        assertEquals("s", subject);
        var call = new CompletableFuture<List<Integer>>();
        calls.add(call);
        return call;
    }

    private CompletableFuture<IntPredicate> ask(int id) {
        return ids.idsOf("s", new int[] {id});
    }

    private void learn(int id) throws Exception {
        var answer = ask(id);
        calls.take().complete(List.of(id));
        assertTrue(answer.get().test(id));
    }

    @Test
    void unknownIdsShareOneCallThatBeginsAfterThem() throws Exception {
        var first = ask(1);
        var later = IntStream.range(2, 10_000).mapToObj(this::ask).toList();
        assertEquals(1, calls.size());
        calls.take().complete(List.of(1));
        assertTrue(first.get().test(1));
        calls.take().complete(List.of(2, 1));
        for (var answer : later) {
            assertTrue(answer.get().test(2) && !answer.get().test(3));
        }
        assertTrue(ask(2).isDone());
        assertEquals(0, calls.size());
    }

    /// A producer finds its wrong records by halving their batch, which takes up to two calls for each record.
    @Test
    void wrongIdsInARowWaitOnlyForTheirCalls() {
        for (int id = 1; id <= 100; id++) {
            var answer = ask(id);
            assertEquals(1, calls.size());
            calls.remove().complete(List.of());
            assertFalse(answer.getNow(_ -> true).test(id));
        }
    }

    @Test
    void knownIdsOutlastTheCoordinator() throws Exception {
        learn(1);
        var unknown = ask(2);
        calls.take().completeExceptionally(new IllegalStateException("away"));
        assertThrows(ExecutionException.class, unknown::get);
        nanos.addAndGet(SubjectIds.STALE_NANOS + 1);
        var stale = ask(1);
        calls.take().completeExceptionally(new IllegalStateException("away"));
        assertTrue(stale.get().test(1));
        assertTrue(ask(1).isDone());
    }

    @Test
    void aBusySubjectNoticesADeletionWithoutWaiting() throws Exception {
        learn(1);
        nanos.addAndGet(SubjectIds.FRESH_NANOS + 1);
        assertTrue(ask(1).getNow(_ -> false).test(1));
        var confirmation = calls.take();
        var behind = ask(2);
        confirmation.complete(List.of());
        var next = calls.take();
        assertFalse(ask(1).isDone());
        next.complete(List.of());
        assertFalse(behind.get().test(1));
    }

    @Test
    void anIdleSubjectIsConfirmedFirst() throws Exception {
        learn(1);
        nanos.addAndGet(SubjectIds.STALE_NANOS + 1);
        assertFalse(ask(1).isDone());
    }
}
