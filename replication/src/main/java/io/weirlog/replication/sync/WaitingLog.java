package io.weirlog.replication.sync;

import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.SharedSync;
import java.io.IOException;
import java.util.function.Consumer;

/// One log's state in a [SyncQueue], with the callbacks for its syncs.
///
/// ```
/// state  event           next
/// idle   asked for       waits
/// waits  its turn comes  syncs
/// syncs  asked for       again: the sync may not cover what has been appended since it began
///        it has ended    idle
/// again  it has ended    waits
/// ```
///
/// So a request during a log's sync does not occupy a second thread, which could only wait for the same disk.
final class WaitingLog implements SharedSync.Waiter {
    private final PartitionLog log;
    private final Consumer<Offset> synced;
    private final Consumer<IOException> failed;
    /// Changed only by the queue, under its lock.
    private State state = State.IDLE;

    private enum State {
        IDLE,
        WAITS,
        SYNCS,
        AGAIN
    }

    WaitingLog(PartitionLog log, Consumer<Offset> synced, Consumer<IOException> failed) {
        this.log = log;
        this.synced = synced;
        this.failed = failed;
    }

    @Override
    public PartitionLog log() {
        return log;
    }

    @Override
    public void synced(Offset end) {
        synced.accept(end);
    }

    @Override
    public void failed(IOException failure) {
        failed.accept(failure);
    }

    /// Requests a sync. Returns true if the caller must enqueue the log.
    boolean ask() {
        var starts = state == State.IDLE;
        state = switch (state) {
            case IDLE, WAITS -> State.WAITS;
            case SYNCS, AGAIN -> State.AGAIN;
        };
        return starts;
    }

    void begins() {
        state = State.SYNCS;
    }

    /// Ends the sync, successful or not. Returns true if the caller must enqueue the log again.
    boolean ends() {
        var again = state == State.AGAIN;
        state = again ? State.WAITS : State.IDLE;
        return again;
    }
}
