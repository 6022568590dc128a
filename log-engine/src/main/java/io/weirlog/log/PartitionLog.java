package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.storage.DeletedDirectory;
import io.weirlog.log.storage.SmallFiles;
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
/// What [#append] returns is in the operating system's hands; it is durable once [#sync] has returned an offset
/// beyond it. After a failed write or sync the log is poisoned (L6): every later one fails with
/// [LogPoisonedException], reads go on. Where the operating system gives no more open files, a call fails with
/// [io.weirlog.log.storage.SystemLimitException] and may be repeated: of an append everything before the log's new end
/// is in it, the rest is not.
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
    private final LogRepair repair;
    private final LogReader reader;
    private final RecoveryReport recovery;

    private PartitionLog(LogContext context, LogRecovery.Recovered recovered) throws IOException {
        this.context = context;
        this.recovery = recovered.report();
        this.state = new LogState(context.identity(), recovered.view());
        this.syncer = new LogSyncer(
                context,
                state,
                recovered.syncedOffset(),
                recovered.cleanMarkerPresent(),
                recovered.report().clean());
        this.producers = recovered.producers();
        this.reader = new LogReader(context, state);
        this.appender = new LogAppender(context, state, syncer, producers);
        this.tier = new LogTier(context, state);
        this.retention = new LogRetention(context, state, syncer, appender, producers, tier);
        this.truncator = new LogTruncator(context, state, syncer, producers);
        this.compaction = new LogCompaction(context, state, syncer, producers, reader);
        this.repair =
                new LogRepair(context, state, new OpenRepairTarget(state, syncer, appender, compaction, producers));
    }

    /// Opens the log in a directory, or makes an empty one. A torn end is cut; [#recovery] tells what was done.
    ///
    /// @param identity whose log this has to be: a directory of another topic id is refused (M4)
    /// @throws LogOpenException if the directory cannot serve as this log; no batch in it was touched
    public static PartitionLog open(Storage storage, Path directory, PartitionIdentity identity, LogConfig config)
            throws IOException {
        return open(storage, directory, identity, config, DelayedTasks.AT_ONCE);
    }

    /// As above.
    ///
    /// @param later deletes files that have left the log, `file.delete.delay.ms` after that
    public static PartitionLog open(
            Storage storage, Path directory, PartitionIdentity identity, LogConfig config, DelayedTasks later)
            throws IOException {
        return open(storage, directory, identity, config, later, LogHints.NONE);
    }

    /// As above.
    public static PartitionLog open(
            Storage storage,
            Path directory,
            PartitionIdentity identity,
            LogConfig config,
            DelayedTasks later,
            LogHints hints)
            throws IOException {
        var context = new LogContext(storage, directory, identity, config, later);
        var recovery = new LogRecovery(context, hints);
        var isTaken = false;
        try {
            var recovered = recovery.recover();
            var log = new PartitionLog(context, recovered);
            isTaken = true;
            if (recovered.logStartOffset().isPresent()) {
                log.truncateFullyAndStartAt(
                        new Offset(recovered.logStartOffset().getAsLong()));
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

    public LogConfig config() {
        return context.config();
    }

    /// Keeps the log in another way from now on: what is there already, the size of the index files among it, stays
    /// as it is. For the owner thread.
    public void reconfigure(LogConfig config) {
        context.reconfigure(config);
    }

    public Path directory() {
        return context.directory();
    }

    /// What opening this log found and did.
    public RecoveryReport recovery() {
        return recovery;
    }

    // By the owner only.

    /// Says that a leader of this epoch is about to append: durable before its first record (R4). Does nothing if
    /// the epoch is already the latest.
    ///
    /// A copy may lead before it is whole, where no better one is left. What was deleted beyond its end is missing
    /// all the same, so its own records begin after that: from then on no replica of it can end where it would be
    /// unknown whether it lacks these deletes.
    public void beginEpoch(LeaderEpoch epoch) throws IOException {
        appender.beginEpoch(epoch);
        compaction.deletes().forgetIfEmpty();
        appender.skipTo(compaction.deletes().end(), epoch);
    }

    /// Appends a leader's batches, one after the other, in one write as a rule. Offsets, epoch and, where the
    /// topic says so, the time of the append are stamped on the way; the buffers are not changed and may be
    /// read-only.
    ///
    /// @param batches each one valid batch ([BatchValidator]), with nothing behind it; those of producers as
    ///     [#admission] has accepted them
    /// @param epoch the one that [#beginEpoch] was last called with
    public void append(List<ByteBuffer> batches, LeaderEpoch epoch, long nowMillis) throws IOException {
        appender.append(batches, epoch, nowMillis);
    }

    /// Judges the batches of the next append, markers among them: those that it accepts, and no others, are to be given
    /// to [#append], in the same order and before anything else changes the log.
    public ProducerAdmission admission() {
        return producers.admission(state.view().logEndOffset());
    }

    /// Forgets producers that have appended nothing for `producer.id.expiration.ms` and have no transaction open. To
    /// be called every few minutes.
    public void forgetIdleProducers(long nowMillis) {
        producers.forgetIdle(nowMillis);
    }

    /// What the log knows of its producers, by producer id: the last batches of each, its epoch and open transaction.
    public List<ProducerTable.Entry> producers() {
        return producers.entries();
    }

    /// The producers as they were at a boundary between batches. It reads batch headers, unless that is the log's
    /// end or the base of a segment.
    public List<ProducerTable.Entry> producersAt(Offset offset) throws IOException {
        try {
            return offset.equals(logEndOffset())
                    ? producers()
                    : producers.tableAt(state.view(), offset.value()).entries();
        } catch (DamagedLogException e) {
            throw reported(e);
        }
    }

    /// Gives a log without batches the producers and open transactions that its leader had at its end. Durable on
    /// return.
    public void restoreProducers(List<ProducerTable.Entry> entries) throws IOException {
        truncator.restoreProducers(entries);
    }

    /// Appends batches that a leader has stamped, as they are. The log's epochs follow those of the batches.
    ///
    /// @param batches whole batches, which continue this log
    /// @throws MalformedBatchException if they are not, or do not; nothing was appended
    public void appendAsFollower(ByteBuffer batches) throws MalformedBatchException, IOException {
        appender.appendAsFollower(batches);
    }

    /// Whether the marker of a clean shutdown is still there. The next write removes it, which takes a sync (L4).
    public boolean isMarkedClean() {
        return syncer.isMarkedClean();
    }

    /// Closes the active segment and starts the next, unless it is empty.
    public void roll() throws IOException {
        appender.roll();
    }

    /// Makes `offset` the log's start, durably, before anything that is only before it is deleted (T1). Does
    /// nothing if the log begins there or later.
    ///
    /// @param offset not after the high watermark, which the caller knows
    /// @throws IllegalArgumentException if it is after the log's end
    public void deleteRecordsBefore(Offset offset) throws IOException {
        retention.deleteRecordsBefore(offset);
    }

    /// Deletes the oldest segments as far as `retention.ms` and `retention.bytes` say, the active one only if
    /// everything in it is too old. Also closes an active segment that is overdue. To be called every few minutes.
    ///
    /// @param trustedMillis the time by which records expire; see [RetentionClock]
    /// @param highWatermark what is not wholly before it, or not before the first open transaction, stays (T1)
    /// @throws LogPoisonedException if a write failed; after any other exception the log is as it was
    public RetentionResult applyRetention(long nowMillis, long trustedMillis, Offset highWatermark) throws IOException {
        return retention.apply(nowMillis, Math.min(nowMillis, trustedMillis), highWatermark);
    }

    /// The same with a clock that is trusted.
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

    /// Takes off every batch with a record at or after the offset, with the epochs that begin there, also those
    /// without a record (KAFKA-10706). On return that is durable: no crash brings any of it back (L5). Slices
    /// that are open stay as they are. From an offset at or before the log's start nothing remains, and the log
    /// begins there; one beyond its end changes nothing.
    ///
    /// Nothing remains either if the log would end before a tombstone or marker that compaction has dropped: what
    /// these had deleted is missing, and nothing would say any more that it was deleted.
    ///
    /// @return the log's new end, before the offset if a batch reached across it
    public Offset truncateTo(Offset offset) throws IOException {
        if ((offset.isBefore(compaction.deletes().end()) && offset.isBefore(logEndOffset()))
                || (tier.isEnabled() && offset.equals(logStartOffset()))) {
            truncateFullyAndStartAt(offset.isBefore(logStartOffset()) ? offset : logStartOffset());
            return logEndOffset();
        }
        compaction.beforeTruncation(offset);
        truncator.truncateTo(offset);
        state.marks().cutTo(logEndOffset());
        compaction.deletes().forgetIfEmpty();
        appender.activeReplaced();
        return logEndOffset();
    }

    /// Takes off everything, epochs too, and goes on at `start`, wherever that is: for a replica whose leader's
    /// log begins beyond its end. Durable on return; slices that are open stay as they are.
    ///
    /// A tiered log that reaches `start` keeps the producers that it had there. Its replica may be in sync, and
    /// have all its committed records in the archive.
    public void truncateFullyAndStartAt(Offset start) throws IOException {
        if (tier.isEnabled() && !start.isBefore(logStartOffset()) && !start.isAfter(logEndOffset())) {
            compaction.beforeTruncation(Offset.ZERO);
            truncator.cutExactlyAt(start);
            if (start.equals(logEndOffset())) {
                retention.deleteAll();
                truncator.forgetEpochs();
                emptied();
            } else {
                discardAndStartAt(start);
            }
        } else {
            startAnew(start);
        }
    }

    /// As [#truncateFullyAndStartAt], for a log of another history: no crash leaves its later records or its
    /// producers at `start`, where they would seem to continue the archive (A5).
    public void discardAndStartAt(Offset start) throws IOException {
        if (sizeBytes() > 0) {
            startAnew(logStartOffset());
        }
        startAnew(start);
    }

    private void startAnew(Offset start) throws IOException {
        compaction.beforeTruncation(Offset.ZERO);
        if (start.isBefore(logEndOffset())) {
            // Otherwise a crash could leave an empty log at the old start, before committed offsets (R2).
            retention.deleteRecordsBefore(start);
        }
        truncator.truncateFullyAndStartAt(start);
        emptied();
    }

    private void emptied() throws IOException {
        state.marks().cutTo(Offset.ZERO);
        compaction.deletes().forgetIfEmpty();
        appender.activeReplaced();
    }

    /// Closes the log. Unless it is poisoned, everything is durable then and the next opening needs no scan.
    /// Slices that are still open stay readable.
    @Override
    public void close() throws IOException {
        if (!state.close()) {
            return;
        }
        try {
            if (!state.isPoisoned() && !syncer.endsCleanly()) {
                var view = state.view();
                view.active().finishIndexes(view.activeBytes());
                producers.snapshot(view);
                producers.prune(view);
                view.active().trim(view.activeBytes());
                syncer.closeClean();
            }
        } catch (InternalError e) {
            throw new IOException("a mapped page of " + context.directory() + " cannot be read or written", e);
        } finally {
            release();
        }
    }

    /// Closes the log and deletes its directory, renamed first so that a crash leaves nothing that looks like a
    /// log. Slices that are still open stay readable.
    public void delete() throws IOException {
        state.close();
        var view = state.view();
        for (var i = 0; i < view.segmentCount(); i++) {
            view.segment(i).keepReaderOpen();
        }
        release();
        var storage = context.storage();
        var aside = DeletedDirectory.of(context.directory());
        storage.rename(context.directory(), aside);
        storage.syncDirectory(SmallFiles.directoryOf(aside));
        DeletedDirectory.delete(storage, aside);
    }

    private void release() throws IOException {
        syncer.release();
        var view = state.view();
        for (var i = 0; i < view.segmentCount(); i++) {
            view.segment(i).leave();
        }
    }

    /// Says that a mapped page of this log cannot be read or written. Its methods deal with that, but the JVM may
    /// report it some calls later, to whoever is at work by then. No write is tried any more (L6).
    public IOException failed(InternalError unreadable) {
        return state.poison(unreadable);
    }

    // By any thread.

    /// Whether a write or sync has failed, so that none is tried any more (L6).
    public boolean isPoisoned() {
        return state.isPoisoned();
    }

    /// Whether a log that takes no more writes may be opened anew, to find out what it holds: not after a failed sync,
    /// for then nobody knows what of it is on the disk (L6), and not before it is known how one under way ends.
    public boolean mayBeReopened() {
        // In this order: a sync that fails says so before it has ended.
        return !syncer.isUnderWay() && !state.hasSyncFailed();
    }

    /// Whether a sync has failed: nobody knows what of the log is on the disk (L6).
    public boolean hasSyncFailed() {
        return state.hasSyncFailed();
    }

    /// Makes durable what was appended before the call, and perhaps more. One sync serves all who wait for it.
    ///
    /// @return everything before this offset is durable
    public Offset sync() throws IOException {
        return syncer.sync();
    }

    LogState state() {
        return state;
    }

    /// What a sync together with other logs needs.
    LogSyncer syncer() {
        return syncer;
    }

    /// What the last [#sync] returned; after opening, what is known to have been durable before.
    public Offset syncedOffset() {
        return new Offset(syncer.syncedOffset());
    }

    /// The first offset that can be read from this log. The partition may [start][LogTier#start] in the archive.
    public Offset logStartOffset() {
        return new Offset(state.view().logStartOffset());
    }

    /// Where the active segment begins: what is before it does not change any more, but for compaction.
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
        return state.view().bytesFrom(offset.value());
    }

    /// The log's relation to its archive.
    public LogTier tier() {
        return tier;
    }

    /// The log's compaction by key: one thread at a time may clean, any may ask.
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

    /// Reads whole batches, starting with the one that holds `from`: at most `maxBytes`, but at least one batch;
    /// from one segment, so more may follow at once at [LogSlice#nextOffset].
    ///
    /// @param upTo nothing from here on is read; a boundary between batches, such as the high watermark. At or
    ///     beyond it the slice is empty
    /// @throws CorruptLogException if there is no batch where one must be. CRCs are left to whoever decodes the
    /// slice
    public ReadResult read(Offset from, int maxBytes, Offset upTo) throws IOException {
        state.checkOpen();
        try {
            return reader.read(from, maxBytes, upTo);
        } catch (DamagedLogException e) {
            throw reported(e);
        }
    }

    private DamagedLogException reported(DamagedLogException damage) {
        context.damage().report(damage);
        return damage;
    }

    /// Whether this very batch lies at an offset of the log. What a leader stamps on it is not compared, and of its
    /// records the checksum only.
    public boolean holds(ByteBuffer batch, Offset at) throws IOException {
        state.checkOpen();
        try {
            return reader.holds(batch, at);
        } catch (DamagedLogException e) {
            throw reported(e);
        }
    }

    /// As [#read], for readers of committed records: up to the last stable offset, and with what was aborted (P3).
    ///
    /// @param highWatermark the one that the read goes by
    public CommittedRead readCommitted(Offset from, int maxBytes, Offset highWatermark) throws IOException {
        state.checkOpen();
        try {
            return reader.readCommitted(from, maxBytes, highWatermark);
        } catch (DamagedLogException e) {
            throw reported(e);
        }
    }

    /// The first record before `upTo` that is not earlier than the time, with its own time; empty if there is
    /// none.
    public Optional<TimestampAndOffset> findByTimestamp(long timestampMillis, Offset upTo) throws IOException {
        state.checkOpen();
        try {
            return reader.findByTimestamp(timestampMillis, upTo);
        } catch (DamagedLogException e) {
            throw reported(e);
        }
    }

    /// The first of the records before `upTo` that have the latest time (KIP-734); empty if none has a time.
    public Optional<TimestampAndOffset> findLatest(Offset upTo) throws IOException {
        state.checkOpen();
        try {
            return reader.findLatest(upTo);
        } catch (DamagedLogException e) {
            throw reported(e);
        }
    }

    /// Before this offset everything is decided (P3): it is below the high watermark, and of no transaction that is
    /// open. To be asked once per read, with the watermark that the read goes by.
    public Offset lastStableOffset(Offset highWatermark) {
        return new Offset(state.view().lastStableOffset(highWatermark.value()));
    }

    /// The aborted transactions that have something in [`from`, `to`), by their markers.
    ///
    /// @param to not after what [#lastStableOffset] has said
    List<AbortedTransaction> abortedTransactions(Offset from, Offset to) throws IOException {
        state.checkOpen();
        return reader.abortedTransactions(from.value(), to.value());
    }

    /// The epoch in which the record at an offset was written; empty if that is before the first known one.
    public Optional<LeaderEpoch> epochAt(Offset offset) {
        return state.view().epochs().epochAt(offset);
    }

    /// The largest epoch of this log that is not after the asked one, and where its records end (KIP-101, KIP-279).
    /// If all are after it: the asked epoch, and where the first of them starts.
    public EpochEnd endOffsetForEpoch(LeaderEpoch epoch) {
        return state.view().endOfEpoch(epoch);
    }

    /// The epoch of the last [#beginEpoch], or of the last batch from a leader.
    public Optional<LeaderEpoch> latestEpoch() {
        return state.view().epochs().latest();
    }

    /// The epoch of the first record, or of the first that is to come.
    public Optional<LeaderEpoch> earliestEpoch() {
        return state.view().epochs().earliest();
    }
}
