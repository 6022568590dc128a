package io.weirlog.replication.link;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The work queue of a stream. Any thread may add messages. One thread at a time processes them in order, taking all
/// queued messages as one batch.
///
/// A message with a key replaces the queued message with that key. So a slow stream holds at most one acknowledgement,
/// one watermark and one offer for each partition, however fast they change. The new message moves to the end, because
/// an offer must follow any session start that was queued in between. All other messages answer the peer, so their
/// number is limited by the rate at which its messages are read.
final class Outbox<M> {
    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
    /// The most rounds of one run on the quick executor, which may borrow a shard's thread. That shard's partitions
    /// wait meanwhile, and messages from other shards could keep the run going for ever.
    private static final int QUICK_ROUNDS_MAX = 8;

    private final Executor quick;
    private final Executor patient;
    private final BooleanSupplier mayBlock;
    private final Consumer<List<M>> work;
    /// Guards only the queue. Messages are processed outside the lock.
    private final ReentrantLock lock = new ReentrantLock();

    private LinkedHashMap<Object, M> waiting = new LinkedHashMap<>();
    private boolean running;
    /// The thread that last scheduled a run; null once the queue has been drained.
    private @Nullable Thread scheduledBy;

    /// Creates an outbox for work that never blocks.
    Outbox(Executor executor, Consumer<List<M>> work) {
        this(executor, executor, () -> false, work);
    }

    /// @param patient does the work while it may block, and takes over a long or blocking run from `quick`
    /// @param mayBlock must be true before a message is put in whose work may block
    /// @param work should throw only if it cannot continue, because the messages passed to it are then lost
    Outbox(Executor quick, Executor patient, BooleanSupplier mayBlock, Consumer<List<M>> work) {
        this.quick = quick;
        this.patient = patient;
        this.mayBlock = mayBlock;
        this.work = work;
    }

    void put(M message) {
        put(new Object(), message, (former, latter) -> latter);
    }

    /// @param merge combines the queued message of this key with the new one
    void put(Object key, M message, BinaryOperator<M> merge) {
        put(key, message, merge, true);
    }

    /// Queues a message without scheduling a run. It waits for another message's run, or for [#hurry].
    void putWithTime(Object key, M message, BinaryOperator<M> merge) {
        put(key, message, merge, false);
    }

    int size() {
        lock.lock();
        try {
            return waiting.size();
        } finally {
            lock.unlock();
        }
    }

    /// Schedules a run for the deferred messages.
    void hurry() {
        lock.lock();
        try {
            if (waiting.isEmpty() || isTakenCareOf()) {
                return;
            }
        } finally {
            lock.unlock();
        }
        schedule();
    }

    private void put(Object key, M message, BinaryOperator<M> merge, boolean now) {
        lock.lock();
        try {
            var former = waiting.remove(key);
            waiting.put(key, former == null ? message : merge.apply(former, message));
            if (!now || isTakenCareOf()) {
                return;
            }
        } finally {
            lock.unlock();
        }
        schedule();
    }

    private void schedule() {
        try {
            if (mayBlock.getAsBoolean()) {
                patient.execute(() -> run(true));
            } else {
                quick.execute(() -> run(false));
            }
        } catch (RejectedExecutionException e) {
            // The transport may report the end of a stream after the broker has stopped its threads.
            LOG.debug("a stream's work is dropped during shutdown", e);
        }
    }

    /// Returns whether a run is active or this thread has scheduled one. Otherwise the caller must schedule one: a run
    /// that another thread scheduled may be stuck behind that thread's current work. Requires the lock.
    private boolean isTakenCareOf() {
        if (running || Thread.currentThread().equals(scheduledBy)) {
            return true;
        }
        scheduledBy = Thread.currentThread();
        return false;
    }

    private void run(boolean isPatient) {
        if (begin()) {
            drain(take(), isPatient);
        }
    }

    private void drain(List<M> first, boolean isPatient) {
        // With only one executor, a run that is handed over could come back to this thread.
        var mayHandOver = !isPatient && !patient.equals(quick);
        var rounds = 0;
        for (var messages = first; !messages.isEmpty(); messages = take()) {
            rounds++;
            if (mayHandOver && (rounds > QUICK_ROUNDS_MAX || mayBlock.getAsBoolean()) && handOver(messages)) {
                return;
            }
            try {
                work.accept(messages);
            } catch (RuntimeException | OutOfMemoryError e) {
                // Keep running after a failure, or later messages would never be processed.
                LOG.error("{} messages were not processed", messages.size(), e);
            }
        }
    }

    /// Continues the run on the patient executor. It still counts as running, so no other run begins meanwhile.
    private boolean handOver(List<M> messages) {
        try {
            patient.execute(() -> drain(messages, true));
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("the run stays on its thread during shutdown", e);
            return false;
        }
    }

    private boolean begin() {
        lock.lock();
        try {
            var isFirst = !running;
            running = true;
            return isFirst;
        } finally {
            lock.unlock();
        }
    }

    private List<M> take() {
        lock.lock();
        try {
            if (waiting.isEmpty()) {
                running = false;
                scheduledBy = null;
                return List.of();
            }
            var taken = new ArrayList<>(waiting.values());
            waiting = new LinkedHashMap<>();
            return taken;
        } finally {
            lock.unlock();
        }
    }
}
