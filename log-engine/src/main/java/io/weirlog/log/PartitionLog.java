package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.OffsetGaps;
import io.weirlog.log.storage.Storage;
import io.weirlog.record.MalformedBatchException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// One partition's log on disk: record batches in the public format, in segments with sparse indexes.
///
/// One thread, the owner, changes the log; the methods that only it may call say so. All others may be called
/// by any thread at any time, and none of them makes the owner wait: they work on an immutable view that the
/// owner publishes.
///
/// When [#append] returns, the batches are in the page cache. They are durable once [#sync] has returned an offset
/// beyond them. A failed write or sync poisons the log (L6): all later ones fail with [LogPoisonedException], but reads
/// still work. If the process runs out of file descriptors, a call fails with
/// [io.weirlog.log.storage.SystemLimitException] and may be retried. Such an append may be partial: the log holds
/// exactly the batches before its new end offset.
public final class PartitionLog implements AutoCloseable {
    private final LogContext context;
    private final LogState state;
    private final LogSyncer syncer;
    private final LogProducers producers;
    private final LogAppender appender;
    private final LogTier tier;
    private final LogRetention retention;
    private final LogTruncator truncator;
    private final LogCompaction compaction;
    private final LogCuts cuts;
    private final LogRepair repair;
    private final LogErasure erasure;
    private final LogReader reader;
    private final LiveFileRenamer renamer;
    private final LogFootprint footprint;
    private final RecoveryReport recovery;

    private PartitionLog(LogContext context, LogRecovery.Recovered recovered) throws IOException {
        this.context = context;
        this.recovery = recovered.report();
        this.state = new LogState(
                context.identity(), recovered.view(), recovered.producers().charge());
        this.syncer = new LogSyncer(context, state, recovered);
        this.producers = recovered.producers();
        this.reader = new LogReader(state);
        this.appender = new LogAppender(context, state, syncer, producers);
        this.footprint = new LogFootprint(context, state, syncer, producers);
        this.tier = new LogTier(context, state);
        this.retention = new LogRetention(context, state, syncer, appender, producers, tier);
        this.truncator = new LogTruncator(context, state, syncer, producers);
        this.compaction = new LogCompaction(context, state, syncer, producers, reader);
        this.renamer = new LiveFileRenamer(context, state, producers);
        this.cuts = new LogCuts(state, truncator, appender, retention, compaction, tier);
        var target = new OpenRepairTarget(state, syncer, appender, compaction, producers);
        this.repair = new LogRepair(context, state, target);
        this.erasure = new LogErasure(this, context, state, target);
    }

    /// Opens the log in a directory, or creates an empty one. A torn tail is truncated, which [#recovery] reports.
    ///
    /// @param identity the expected partition; a directory with another topic id is refused (M4)
    /// @throws LogOpenException if the directory cannot serve as this log; no batch in it was touched
    public static PartitionLog open(Storage storage, Path directory, PartitionIdentity identity, LogConfig config)
            throws IOException {
        return open(storage, directory, identity, config, DelayedTasks.AT_ONCE);
    }

    /// Opens or creates a log that delays the deletion of its files.
    ///
    /// @param later deletes files that have left the log, `file.delete.delay.ms` after that
    public static PartitionLog open(
            Storage storage, Path directory, PartitionIdentity identity, LogConfig config, DelayedTasks later)
            throws IOException {
        return open(storage, directory, identity, config, later, LogHints.NONE);
    }

    /// Opens or creates a log, with hints for its recovery.
    public static PartitionLog open(
            Storage storage,
            Path directory,
            PartitionIdentity identity,
            LogConfig config,
            DelayedTasks later,
            LogHints hints)
            throws IOException {
        var context = new LogContext(storage, directory, identity, config, later, hints.room());
        context.useTrash(hints.trash());
        var recovery = new LogRecovery(context, hints);
        var isTaken = false;
        try {
            var recovered = recovery.recover();
            var log = new PartitionLog(context, recovered);
            log.footprint.storeForgotten();
            isTaken = true;
            if (recovered.logStartOffset().isPresent()) {
                log.startAt(new Offset(recovered.logStartOffset().getAsLong()));
            }
            return log;
        } catch (InternalError e) {
            throw new IOException("a mapped page of " + directory + " cannot be read or written", e);
        } finally {
            if (!isTaken) {
                recovery.abandon();
            }
        }
    }

    /// Completes an opening. Nobody closes a log whose opening has failed, so it is released here.
    private void startAt(Offset start) throws IOException {
        try {
            cuts.truncateFullyAndStartAt(start);
        } catch (IOException e) {
            var _ = state.poison(e); // The shutdown then writes nothing.
            close();
            throw e;
        }
    }

    public LogConfig config() {
        return context.config();
    }

    /// Applies a new configuration. Existing files, including the size of index files, do not change. Owner thread
    /// only.
    public void reconfigure(LogConfig config) {
        context.reconfigure(config);
    }

    /// Lets the log keep copies of its newest small writes, within a budget that all logs share. Owner thread only.
    public void keepFreshWrites(FreshMemory memory) {
        appender.keepFreshWrites(memory);
    }

    public Path directory() {
        return context.directory();
    }

    /// Returns the report of the recovery that ran when this log was opened.
    public RecoveryReport recovery() {
        return recovery;
    }

    // Owner thread only.

    /// Starts a leader epoch, which is durable before its first record (R4). Does nothing if the epoch is already the
    /// latest.
    ///
    /// An incomplete replica may become leader if no better one is left. It already lacks records whose tombstones
    /// or markers lay beyond its end and were compacted away, so the log first skips past those offsets. Then no
    /// follower can end at an offset where it is unknown whether it missed those deletes.
    public void beginEpoch(LeaderEpoch epoch) throws IOException {
        appender.beginEpoch(epoch);
        compaction.deletes().forgetIfEmpty();
        appender.skipTo(compaction.deletes().end(), epoch);
    }

    /// Appends a leader's batches in order, usually in one write. Stamps the offsets, the epoch and, if the topic uses
    /// it, the log append time. The buffers are not changed and may be read-only.
    ///
    /// @param batches each exactly one valid batch ([BatchValidator]); [#admission] must have accepted those with a
    ///     producer id
    /// @param epoch the one that [#beginEpoch] was last called with
    public void append(List<ByteBuffer> batches, LeaderEpoch epoch, long nowMillis) throws IOException {
        appender.append(batches, epoch, nowMillis);
    }

    /// Returns the producer checks for the batches and markers of the next append. The caller must pass exactly the
    /// accepted ones to [#append], in the same order and before anything else changes the log.
    public ProducerAdmission admission() {
        return producers.admission(state.view().logEndOffset());
    }

    /// Makes a cache of the producers that are too idle to retry, and forgets those that have appended nothing for
    /// `producer.id.expiration.ms`. Producers with an open transaction stay. To be called every few minutes.
    public void forgetIdleProducers(long nowMillis) throws IOException {
        var areTimesDue = producers.forgetIdle(nowMillis);
        if (!isPoisoned()) {
            if (areTimesDue) {
                producers.storeIdleTimes();
            }
            footprint.storeForgotten();
        }
    }

    /// Returns each producer's last batches, epoch and open transaction, sorted by producer id.
    public List<ProducerTable.Entry> producers() {
        return producers.entries();
    }

    /// The producers as they were at a boundary between batches. It reads batch headers, unless that is the log's
    /// end or the base of a segment.
    public List<ProducerTable.Entry> producersAt(Offset offset) throws IOException {
        return context.damage()
                .reporting(() -> offset.equals(logEndOffset())
                        ? producers()
                        : producers.tableAt(state.view(), offset.value()).entries());
    }

    /// Durably installs the leader's producer state and open transactions at the end offset of this empty log.
    public void restoreProducers(List<ProducerTable.Entry> entries) throws IOException {
        truncator.restoreProducers(entries);
    }

    /// Appends batches that a leader has stamped, as they are. The log's epochs follow those of the batches.
    ///
    /// @param batches whole batches, which continue this log
    /// @param writtenMillis when the last of them was first written, from which retention counts
    /// @throws MalformedBatchException if a batch is malformed or does not continue the log; nothing was appended
    public void appendAsFollower(ByteBuffer batches, long writtenMillis) throws MalformedBatchException, IOException {
        appender.appendAsFollower(batches, writtenMillis);
    }

    /// Appends a leader's batches, and lets the file system date them.
    public void appendAsFollower(ByteBuffer batches) throws MalformedBatchException, IOException {
        appendAsFollower(batches, Segment.UNDATED);
    }

    /// Whether the marker of a clean shutdown is still there. The next write removes it, which takes a sync (L4).
    public boolean isMarkedClean() {
        return syncer.isMarkedClean();
    }

    /// Closes the active segment and starts the next, unless it is empty.
    public void roll() throws IOException {
        appender.roll();
    }

    /// Durably raises the log start offset, then deletes the segments that lie wholly before it (T1). Does nothing if
    /// the log already starts there or later.
    ///
    /// @param offset not after the high watermark, which the caller knows
    /// @throws IllegalArgumentException if it is after the log's end
    public void deleteRecordsBefore(Offset offset) throws IOException {
        int segments = state.view().segmentCount();
        retention.deleteRecordsBefore(offset);
        if (state.view().segmentCount() < segments) {
            footprint.measureFolder();
        }
    }

    /// Says that deleting the records before an offset is no mistake: they are finished jobs, or a copy's source has
    /// deleted them. Any thread may call it.
    public void markFinished(Offset end) {
        retention.markFinished(end);
    }

    /// Sets the offset at which retention by time and compaction stop, if the log
    /// [waits for queues][LogConfig#waitsForQueues]. It is 0 after an opening or a truncation. Thread-safe.
    public void holdFrom(Offset offset) {
        state.holdFrom(offset.value());
    }

    /// Notes that no promotion can abort a copied transaction before this offset. A start or a truncation forgets it.
    /// Any thread may call it.
    public void settleBefore(Offset offset) {
        producers.settleBefore(offset.value());
    }

    /// Returns the last stable offset, lowered to the first batch that a promotion may still abort (ADR 181).
    public Offset settledEnd(Offset highWatermark) {
        return new Offset(Math.min(lastStableOffset(highWatermark).value(), producers.settledEnd()));
    }

    /// Returns the offset at which retention by time stops under this config.
    public long holdOffset(LogConfig config) {
        return state.holdOffset(config);
    }

    /// Deletes the oldest segments as far as `retention.ms` and `retention.bytes` say, the active one only if
    /// everything in it is too old. Also closes an active segment that is overdue. To be called every few minutes.
    ///
    /// @param trustedMillis the time by which records expire; see [RetentionClock]
    /// @param highWatermark only segments wholly before it and before the first open transaction are deleted (T1)
    /// @throws LogPoisonedException if a write failed; after any other exception the log is as it was
    public RetentionResult applyRetention(long nowMillis, long trustedMillis, Offset highWatermark) throws IOException {
        renamer.renameIfDue();
        var result = retention.apply(nowMillis, Math.min(nowMillis, trustedMillis), highWatermark);
        footprint.measureFolder();
        return result;
    }

    /// Applies retention with `nowMillis` as the trusted time.
    public RetentionResult applyRetention(long nowMillis, Offset highWatermark) throws IOException {
        return applyRetention(nowMillis, nowMillis, highWatermark);
    }

    /// Returns the end of the segments that `retention.ms` and `retention.bytes` no longer keep, archived or not. The
    /// parameters are those of [#applyRetention]. It deletes nothing.
    public Optional<Offset> expiredEnd(long nowMillis, long trustedMillis, Offset highWatermark) throws IOException {
        return retention.expiredEnd(nowMillis, Math.min(nowMillis, trustedMillis), highWatermark);
    }

    /// Begins to download the archived segment before this log. Empty while that has to wait: for an upload, for the
    /// end of a transaction, or for a repair.
    public Optional<LogBackfill> backfill(Offset highWatermark, long nowMillis) throws IOException {
        return LogBackfill.begin(this, context, producers, highWatermark, nowMillis);
    }

    /// Copies every batch with a record at or after the offset into a new directory, whose files are durable on return.
    public void copyTail(Offset from, Path directory) throws IOException {
        state.checkOpen();
        LogTail.copy(context, state.view(), from.value(), directory);
    }

    /// The truncations of the log.
    public LogCuts cuts() {
        return cuts;
    }

    /// Returns the log end, or the target of a truncation that failed halfway. The batches after that target may have
    /// lost their epochs, so the next opening must cut them and not have them repaired.
    public Offset keptEndOffset() {
        return truncator.keptEnd();
    }

    /// Closes the log. Unless it is poisoned, everything is durable then and the next opening needs no scan.
    /// Slices that are still open stay readable.
    @Override
    public void close() throws IOException {
        var shutdown = shutdown();
        shutdown.begin();
        shutdown.finishAlone();
    }

    /// Returns the steps of [#close], for a log that shares its syncs with others.
    public LogShutdown shutdown() {
        return new LogShutdown(context, state, syncer, producers);
    }

    /// Closes the log and deletes its directory, renamed first so that a crash leaves nothing that looks like a
    /// log. Slices that are still open stay readable.
    public void delete() throws IOException {
        deleteUnless(_ -> false);
    }

    /// Works like [#delete], but first offers the closed log's directory to `keeper`, which returns whether it has
    /// moved it away.
    public void deleteUnless(LogShutdown.Keeper keeper) throws IOException {
        shutdown().delete(keeper);
    }

    /// Poisons the log (L6) because a mapped page could not be read or written. The log's methods handle this error
    /// themselves, but the JVM may raise it a few calls later, in the caller's code.
    public IOException failed(InternalError unreadable) {
        return state.poison(unreadable);
    }

    // Any thread may call the following methods.

    /// Whether a write or sync has failed, so that none is tried any more (L6).
    public boolean isPoisoned() {
        return state.isPoisoned();
    }

    /// Whether a log that refuses writes may be reopened to recover its contents. False after a failed sync, which
    /// leaves the state on disk unknown (L6), and while a sync is in progress.
    public boolean mayBeReopened() {
        // The order matters: a sync records its failure before it stops counting as in progress.
        return !syncer.isUnderWay() && !state.hasSyncFailed();
    }

    /// Whether a sync has failed, which leaves the log's state on disk unknown (L6).
    public boolean hasSyncFailed() {
        return state.hasSyncFailed();
    }

    /// Makes all earlier appends durable, and possibly later ones. Concurrent callers share one sync.
    ///
    /// @return everything before this offset is durable
    public Offset sync() throws IOException {
        return syncer.sync();
    }

    LogState state() {
        return state;
    }

    /// Gives shared syncs and the journal access to this log.
    LogSyncer syncer() {
        return syncer;
    }

    /// Returns the offset before which the log is known to be durable, from the last [#sync] or from recovery.
    public Offset syncedOffset() {
        return new Offset(syncer.syncedOffset());
    }

    /// The first offset that can be read from this log. The partition may [start][LogTier#start] in the archive.
    public Offset logStartOffset() {
        return new Offset(state.view().logStartOffset());
    }

    /// Returns the active segment's base offset. Earlier segments are closed, but compaction may rewrite them.
    public Offset activeSegmentStart() {
        return new Offset(state.view().active().baseOffset());
    }

    /// One past the last record.
    public Offset logEndOffset() {
        return new Offset(state.view().logEndOffset());
    }

    /// The bytes of all batches; indexes are not counted.
    public long sizeBytes() {
        return state.view().sizeBytes();
    }

    /// Estimates the bytes from an offset on, without reading: the records of a segment count as equally large.
    public long bytesFrom(Offset offset) {
        return state.view().bytesFrom(offset.value(), gaps());
    }

    /// Returns the offsets that failovers have skipped in this partition.
    public OffsetGaps gaps() {
        return config().gaps().of(context.identity().id().partition());
    }

    /// The heap and the file that the log can give back.
    public LogFootprint footprint() {
        return footprint;
    }

    /// The log's relation to its archive.
    public LogTier tier() {
        return tier;
    }

    /// Returns the log's compaction. Only one thread at a time may clean; any thread may query it.
    public LogCompaction compaction() {
        return compaction;
    }

    /// Begins to validate the segments that have offsets from `from` up to `to`.
    public LogScrub scrub(Offset from, Offset to) {
        return new LogScrub(context, state, from, to);
    }

    /// The verification and repair of the log's batches.
    public LogRepair repair() {
        return repair;
    }

    /// The removal of deleted records from the log's files. Callers of [#close] and [#delete] that may meet it must
    /// hold the log's monitor.
    public LogErasure erasure() {
        return erasure;
    }

    /// Reads whole batches, starting with the one that holds `from`: at most `maxBytes`, but at least one batch. A read
    /// stays within one segment, so more data may already be available at [LogSlice#nextOffset].
    ///
    /// @param upTo the exclusive end, a batch boundary such as the high watermark. The slice is empty if `from` is
    ///     at or beyond it
    /// @throws CorruptLogException if an expected batch is missing. The code that decodes the slice must check the
    ///     CRCs
    public ReadResult read(Offset from, int maxBytes, Offset upTo) throws IOException {
        return read(from, maxBytes, upTo, ReadSource.FILE);
    }

    /// Reads the same batches, but may take them from memory.
    public ReadResult read(Offset from, int maxBytes, Offset upTo, ReadSource source) throws IOException {
        state.checkOpen();
        return context.damage().reporting(() -> reader.read(from, maxBytes, upTo, source));
    }

    /// Whether the log has this batch at the offset. Compares only the size and the CRC, not the fields that a leader
    /// stamps outside the CRC.
    public boolean holds(ByteBuffer batch, Offset at) throws IOException {
        state.checkOpen();
        return context.damage().reporting(() -> reader.holds(batch, at));
    }

    /// Reads like [#read], but only up to the last stable offset, and also returns the aborted transactions (P3).
    ///
    /// @param highWatermark the high watermark that bounds this read
    public CommittedRead readCommitted(Offset from, int maxBytes, Offset highWatermark) throws IOException {
        return readCommitted(from, maxBytes, highWatermark, ReadSource.FILE);
    }

    /// Reads the same batches, but may take them from memory.
    public CommittedRead readCommitted(Offset from, int maxBytes, Offset highWatermark, ReadSource source)
            throws IOException {
        state.checkOpen();
        return context.damage().reporting(() -> reader.readCommitted(from, maxBytes, highWatermark, source));
    }

    /// The searches for records by their timestamps.
    public LogTimes times() {
        return new LogTimes(context, state);
    }

    /// Returns the last stable offset (P3): all earlier records are below the high watermark and in no open
    /// transaction. Call it once per read, with that read's high watermark.
    public Offset lastStableOffset(Offset highWatermark) {
        return new Offset(state.view().lastStableOffset(highWatermark.value()));
    }

    /// Returns the aborted transactions that overlap [`from`, `to`), in the order of their markers.
    ///
    /// @param to at most the result of [#lastStableOffset]
    List<AbortedTransaction> abortedTransactions(Offset from, Offset to) throws IOException {
        state.checkOpen();
        return reader.abortedTransactions(from.value(), to.value());
    }

    /// The epoch in which the record at an offset was written; empty if that is before the first known one.
    public Optional<LeaderEpoch> epochAt(Offset offset) {
        return state.view().epochs().epochAt(offset);
    }

    /// Returns this log's largest epoch that is at most `epoch`, with its end offset (KIP-101, KIP-279). If all epochs
    /// are larger, returns `epoch` with the start offset of the first one.
    public EpochEnd endOffsetForEpoch(LeaderEpoch epoch) {
        return state.view().endOfEpoch(epoch);
    }

    /// As [#endOffsetForEpoch], but also exact for an epoch whose records are deleted; empty if its end is forgotten.
    public Optional<Offset> exactEndOfEpoch(LeaderEpoch epoch) {
        var view = state.view();
        return view.epochs().earliest().filter(first -> !first.isAfter(epoch)).isPresent()
                ? Optional.of(view.endOfEpoch(epoch).endOffset())
                : state.deletedEpochs().endOf(epoch);
    }

    /// The epoch of the last [#beginEpoch], or of the last batch from a leader.
    public Optional<LeaderEpoch> latestEpoch() {
        return state.view().epochs().latest();
    }

    /// Returns the epoch of the first record, or for an empty log that of the next record.
    public Optional<LeaderEpoch> earliestEpoch() {
        return state.view().epochs().earliest();
    }
}
