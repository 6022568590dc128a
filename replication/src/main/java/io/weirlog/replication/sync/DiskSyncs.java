package io.weirlog.replication.sync;

import io.weirlog.log.SharedSync;
import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.replication.execution.Execution;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the syncs of one data directory on its own threads, so that a busy or hung disk does not delay other disks.
final class DiskSyncs {
    /// The journal's thread answers fewer writes than this itself, even while appends wait. Waking one shard costs as
    /// much processor time as answering several writes, and a sync may concern every shard.
    static final int HAND_OVER_WRITES_MIN = 16;

    private static final Logger LOG = LoggerFactory.getLogger(DiskSyncs.class);

    private final @Nullable SharedSync shared;
    private final SyncQueue queue;
    private final LongSupplier nanoTime;
    private final Execution.Pool threads;
    private final int threadCount;
    private final @Nullable DiskJournal journal;
    private final Execution.Pool journalThread;
    private boolean journaling;
    /// The number of requests since the journal's last sync began. A log makes one for each write.
    private long writes;
    /// The number of turns that are running or submitted to the pool.
    private int underWay;
    /// The number of submitted turns that have not chosen their logs yet.
    private int beginning;
    private final CompletableFuture<@Nullable Void> finished = new CompletableFuture<>();
    private boolean closing;

    private record JournalTurn(List<WaitingLog> logs, long writes) {}

    /// @param shared null where each log has to be synced by itself
    /// @param journal null for syncs that nobody waits for
    DiskSyncs(
            @Nullable SharedSync shared,
            @Nullable DiskJournal journal,
            int threadCount,
            Execution execution,
            LongSupplier nanoTime) {
        this.shared = shared;
        this.queue = new SyncQueue(shared, new SyncChoice(threadCount), log -> journal != null && journal.admit(log));
        this.journal = journal;
        this.journalThread = execution.pool(Execution.Job.JOURNAL, 1);
        this.nanoTime = nanoTime;
        this.threads = execution.pool(Execution.Job.SYNC, threadCount);
        this.threadCount = threadCount;
    }

    /// See [SyncScheduler.Ticket#request].
    synchronized void request(WaitingLog log) {
        writes++;
        queue.add(log);
        begin();
    }

    /// Submits a turn for each free thread, while logs are waiting. Requires the lock.
    private void begin() {
        while (underWay < threadCount && beginning < queue.available()) {
            underWay++;
            beginning++;
            threads.execute(this::run);
        }
        if (!journaling && queue.hasLogsForJournal()) {
            journaling = true;
            journalThread.execute(this::runJournal);
        }
        if (closing && underWay == 0 && !journaling) {
            finished.complete(null);
        }
    }

    private void runJournal() {
        var turn = nextForJournal();
        var declined = turn.logs();
        try {
            declined = Objects.requireNonNull(journal).sync(turn.logs());
        } finally {
            if (journaled(turn.logs(), declined) && turn.writes() >= HAND_OVER_WRITES_MIN) {
                // A disk has one journal thread, so the shards' turns and their answers would delay every append.
                CallerRunsExecutor.handOver();
            }
        }
    }

    private synchronized JournalTurn nextForJournal() {
        var turn = new JournalTurn(queue.takeForJournal(), writes);
        writes = 0;
        return turn;
    }

    /// Returns whether further logs wait for the journal.
    private synchronized boolean journaled(List<WaitingLog> logs, List<WaitingLog> declined) {
        queue.journaled(logs, declined);
        journaling = false;
        begin();
        return journaling;
    }

    /// Runs one turn of syncs.
    private void run() {
        var turn = Optional.<SyncQueue.Turn>empty();
        var begunNanos = nanoTime.getAsLong();
        try {
            turn = next();
            turn.ifPresent(DiskSyncs::sync);
        } finally {
            // End the turn even after an exception. Otherwise its slot would leak, and syncs would eventually stop.
            end(turn, nanoTime.getAsLong() - begunNanos);
        }
    }

    private synchronized Optional<SyncQueue.Turn> next() {
        beginning--;
        return queue.take();
    }

    private synchronized void end(Optional<SyncQueue.Turn> turn, long nanos) {
        underWay--;
        turn.ifPresent(ended -> queue.ended(ended, nanos));
        begin();
    }

    private static void sync(SyncQueue.Turn turn) {
        switch (turn) {
            case SyncQueue.Turn.One(var log) -> syncOne(log);
            case SyncQueue.Turn.All(var logs, var together) -> together.sync(logs);
        }
    }

    private static void syncOne(WaitingLog waiting) {
        try {
            waiting.synced(waiting.log().sync());
        } catch (IOException e) {
            waiting.failed(e);
        } catch (IllegalStateException e) {
            // The log was closed meanwhile.
            waiting.failed(new IOException(e));
        }
    }

    // Shutdown.

    /// Completes once all requested syncs have ended.
    synchronized CompletableFuture<@Nullable Void> finish() {
        closing = true;
        begin();
        return finished;
    }

    /// See [SyncScheduler#closeJournals].
    void closeJournal() {
        if (journal != null) {
            journal.close(finished.isDone());
        }
    }

    /// Must be called after [#finish], whether or not that has completed.
    void close() {
        threads.shutdown();
        journalThread.shutdown();
        if (shared == null || !finished.isDone()) {
            return;
        }
        try {
            shared.close();
        } catch (IOException e) {
            LOG.warn("a data directory was left open", e);
        }
    }
}
