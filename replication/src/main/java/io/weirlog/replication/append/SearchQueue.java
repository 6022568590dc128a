package io.weirlog.replication.append;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Rate-limits a leader's searches for the originals of duplicate batches. A small request can cause thousands of
/// reads, and the shard's other partitions wait for them. Only the owner thread may call it.
public final class SearchQueue {
    static final int WAITING_MAX = 10_000;
    /// Waiting batches use memory that all appends share. A batch above this limit may wait only in an empty queue.
    private static final long WAITING_BYTES_MAX = 8 << 20;
    /// Searches get at most one fifth of the owner's time.
    private static final int TIME_PARTS = 5;
    /// A burst of searches may use up the time budget of this period at once.
    private static final long BURST_NANOS = Duration.ofMillis(250).toNanos();

    private final ArrayDeque<AppendPlan.Repeated> waiting = new ArrayDeque<>();
    private final LongSupplier nanoTime;
    private final Consumer<AppendPlan.Repeated> search;
    private long waitingBytes;
    private long usedUntilNanos;

    /// @param search answers the append and closes its batch
    public SearchQueue(LongSupplier nanoTime, Consumer<AppendPlan.Repeated> search) {
        this.nanoTime = nanoTime;
        this.search = search;
        this.usedUntilNanos = nanoTime.getAsLong();
    }

    /// Searches at once if the time budget allows it, and otherwise in a later [#tick].
    public void add(AppendPlan.Repeated repeated) {
        if (waiting.size() == WAITING_MAX
                || (!waiting.isEmpty() && waitingBytes + bytes(repeated) > WAITING_BYTES_MAX)) {
            timeOut(repeated);
        } else {
            put(repeated);
            searchWithinShare();
        }
    }

    public void tick(long nowNanos) {
        for (var left = waiting.size(); left > 0; left--) {
            var repeated = take();
            if (repeated.command().deadlineNanos() - nowNanos <= 0) {
                timeOut(repeated);
            } else {
                put(repeated);
            }
        }
        searchWithinShare();
    }

    private void searchWithinShare() {
        var nowNanos = nanoTime.getAsLong();
        while (!waiting.isEmpty() && usedUntilNanos - nowNanos < BURST_NANOS) {
            var begunNanos = nowNanos;
            search.accept(take());
            nowNanos = nanoTime.getAsLong();
            usedUntilNanos =
                    begunNanos + Math.max(0, usedUntilNanos - begunNanos) + TIME_PARTS * (nowNanos - begunNanos);
        }
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Answers all waiting appends without a search.
    public void drain(AppendResult.Unknown outcome) {
        while (!waiting.isEmpty()) {
            take().abandon(outcome);
        }
    }

    private void put(AppendPlan.Repeated repeated) {
        waiting.add(repeated);
        waitingBytes += bytes(repeated);
    }

    private AppendPlan.Repeated take() {
        var repeated = waiting.remove();
        waitingBytes -= bytes(repeated);
        return repeated;
    }

    private static int bytes(AppendPlan.Repeated repeated) {
        return repeated.command().batch().length();
    }

    private static void timeOut(AppendPlan.Repeated repeated) {
        repeated.abandon(new AppendResult.Unknown(
                AppendResult.UnknownCause.TIMED_OUT,
                "its sequence was used before, and the broker is busy comparing other old batches"));
    }
}
