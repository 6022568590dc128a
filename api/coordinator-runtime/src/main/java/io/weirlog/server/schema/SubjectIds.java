package io.weirlog.server.schema;

import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.HeapCache;
import io.weirlog.server.partition.SchemaGate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/// Caches the ids of the subjects that topics demand. Thread-safe, and never blocks.
///
/// An unknown id needs a call that begins after it has arrived, because it may just have been registered (S2). A
/// subject has one call at a time, and all ids that arrive meanwhile share the next. That call follows without a pause,
/// because a producer that halves its batch to find the wrong records needs up to two calls for each.
///
/// Known ids are confirmed to notice deletions. They stay valid while the coordinator cannot be reached.
final class SubjectIds implements SchemaGate.Registry {
    /// Older ids are confirmed in the background.
    static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(30);
    /// Older ids wait briefly for their confirmation. Only a subject that was idle has them.
    static final long STALE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long CONFIRM_MILLIS = 1_000;
    private static final int ENTRY_BYTES = 256;

    private final Function<String, CompletableFuture<List<Integer>>> coordinator;
    private final LongSupplier nanoTime;
    private final HeapCache<String, Known> known;
    /// The subjects in a call. The monitor guards this and `waiting`.
    private final Set<String> busy = new HashSet<>();
    /// The answer of each subject's next call, if anyone waits for it.
    private final Map<String, CompletableFuture<IntPredicate>> waiting = new HashMap<>();

    private static final class Known implements IntPredicate {
        final int[] sorted;
        /// When the coordinator was last asked, with or without success.
        final AtomicLong askedNanos;

        Known(List<Integer> ids, long nowNanos) {
            sorted = ids.stream().mapToInt(id -> id).sorted().toArray();
            askedNanos = new AtomicLong(nowNanos);
        }

        @Override
        public boolean test(int id) {
            return Arrays.binarySearch(sorted, id) >= 0;
        }

        boolean hasAll(int[] ids) {
            for (int id : ids) {
                if (!test(id)) {
                    return false;
                }
            }
            return true;
        }
    }

    /// @param coordinator returns the ids of a subject's versions that are not deleted
    SubjectIds(
            HeapAccount account,
            Function<String, CompletableFuture<List<Integer>>> coordinator,
            long bytesMax,
            LongSupplier nanoTime) {
        this.coordinator = coordinator;
        this.nanoTime = nanoTime;
        known = new HeapCache<>(
                account,
                bytesMax,
                (subject, ids) -> ENTRY_BYTES + subject.length() + Integer.BYTES * ids.sorted.length);
    }

    @Override
    public CompletableFuture<IntPredicate> idsOf(String subject, int[] wanted) {
        var last = known.getIfPresent(subject);
        if (last == null || !last.hasAll(wanted)) {
            return ask(subject);
        }
        long asked = last.askedNanos.get();
        long now = nanoTime.getAsLong();
        if (now - asked > STALE_NANOS) {
            return ask(subject)
                    .exceptionally(_ -> last)
                    .completeOnTimeout(last, CONFIRM_MILLIS, TimeUnit.MILLISECONDS)
                    .whenComplete((_, _) -> last.askedNanos.set(now));
        }
        if (now - asked > FRESH_NANOS && last.askedNanos.compareAndSet(asked, now)) {
            var _ = ask(subject);
        }
        return CompletableFuture.completedFuture(last);
    }

    private CompletableFuture<IntPredicate> ask(String subject) {
        CompletableFuture<IntPredicate> answer;
        boolean wasIdle;
        synchronized (this) {
            answer = waiting.computeIfAbsent(subject, _ -> new CompletableFuture<>());
            wasIdle = busy.add(subject);
        }
        if (wasIdle) {
            callIfWanted(subject);
        }
        return answer;
    }

    private void callIfWanted(String subject) {
        CompletableFuture<IntPredicate> answer;
        synchronized (this) {
            answer = waiting.remove(subject);
            if (answer == null) {
                busy.remove(subject);
                return;
            }
        }
        long now = nanoTime.getAsLong();
        var _ = CompletableFuture.completedFuture(subject)
                .thenCompose(coordinator)
                .whenComplete((ids, failure) -> {
                    if (failure == null) {
                        var found = new Known(ids, now);
                        known.put(subject, found);
                        answer.complete(found);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                    callIfWanted(subject);
                });
    }

    void forget(String subject) {
        known.invalidate(subject);
    }

    void forgetAll() {
        known.invalidateAll();
    }
}
