package io.weirlog.replication.sync;

import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.SharedSync;
import java.io.IOException;
import java.util.function.Consumer;

/// One log's place in a [SyncQueue], and who is told of its syncs.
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
/// So a log that is asked for during its sync takes no thread that could only wait for the same disk.
final class WaitingLog implements SharedSync.Waiter {
    private final PartitionLog log;
    private final Consumer<Offset> synced;
    private final Consumer<IOException> failed;
    /// By the queue, under its lock.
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

    /// Asks for a sync; true if the log has to wait for its turn from now on.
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

    /// Its sync has ended, whatever came of it; true if the log has to wait for its turn once more.
    boolean ends() {
        var again = state == State.AGAIN;
        state = again ? State.WAITS : State.IDLE;
        return again;
    }
}
