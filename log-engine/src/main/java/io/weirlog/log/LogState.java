package io.weirlog.log;

import io.weirlog.log.storage.SystemLimitException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The state that a log's owner, sync thread and readers share.
final class LogState {
    private final PartitionIdentity identity;
    private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();
    private final DamageMarks marks = new DamageMarks();
    private final LogCharge charge;
    private volatile boolean syncFailed;
    private volatile long holdOffset;

    /// Written by the owner only.
    private volatile LogView view;
    private volatile DeletedEpochs deletedEpochs = DeletedEpochs.NONE;
    private volatile boolean closed;

    /// Creates the state of a log that is not in service, and charges no node.
    LogState(PartitionIdentity identity, LogView view) {
        this(identity, view, new LogCharge(LogRoom.UNLIMITED, identity.topic()));
    }

    LogState(PartitionIdentity identity, LogView view, LogCharge charge) {
        this.identity = identity;
        this.view = view;
        this.charge = charge;
        charge.segments(view);
    }

    LogView view() {
        return view;
    }

    /// See [PartitionLog#holdFrom].
    void holdFrom(long offset) {
        holdOffset = offset;
    }

    /// Returns the offset at which retention by time and compaction stop under this config.
    long holdOffset(LogConfig config) {
        return config.waitsForQueues() ? holdOffset : Long.MAX_VALUE;
    }

    DamageMarks marks() {
        return marks;
    }

    DeletedEpochs deletedEpochs() {
        return deletedEpochs;
    }

    void publish(LogView next) {
        if (!next.epochs().equals(view.epochs())) {
            deletedEpochs = deletedEpochs.after(view.epochs(), next.epochs());
        }
        view = next;
        charge.segments(next);
    }

    /// Remembers the first failure of a write or sync: from now on nothing is written or synced (L6).
    LogPoisonedException poison(Throwable failure) {
        firstFailure.compareAndSet(null, failure);
        view.active().fresh().dropAll();
        return poisoned(failure);
    }

    /// Poisons the log after a failed sync, which also leaves its state on disk unknown.
    LogPoisonedException poisonBySync(Throwable failure) {
        syncFailed = true;
        return poison(failure);
    }

    boolean hasSyncFailed() {
        return syncFailed;
    }

    /// Calls [#poison], unless the failure is a system limit such as too many open files. Use it only for steps that
    /// open all their files before they change anything.
    IOException failed(IOException failure) {
        return failure instanceof SystemLimitException ? failure : poison(failure);
    }

    boolean isPoisoned() {
        return firstFailure.get() != null;
    }

    void checkWritable() throws LogPoisonedException {
        checkNotPoisoned();
        checkOpen();
    }

    void checkNotPoisoned() throws LogPoisonedException {
        var failure = firstFailure.get();
        if (failure != null) {
            throw poisoned(failure);
        }
    }

    boolean isClosed() {
        return closed;
    }

    void checkOpen() {
        if (closed) {
            throw new LogClosedException(identity);
        }
    }

    /// Marks the log as closed. Returns false if it already was.
    boolean close() {
        if (closed) {
            return false;
        }
        closed = true;
        charge.release();
        return true;
    }

    private LogPoisonedException poisoned(Throwable failure) {
        return new LogPoisonedException(
                "the log of " + identity + " takes no writes since one failed: " + failure, failure);
    }
}
