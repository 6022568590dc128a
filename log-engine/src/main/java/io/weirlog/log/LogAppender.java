package io.weirlog.log;

import io.weirlog.common.Durability;
import io.weirlog.common.Invariant;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.LogRoom.Use;
import io.weirlog.log.storage.NoRoomException;
import io.weirlog.record.CopiedMarker;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.TimestampType;
import io.weirlog.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Appends batches, starts epochs and rolls segments. Owner thread only.
///
/// An append usually takes one write per segment that it touches; see [WriteGroup].
final class LogAppender {
    /// 2^64 divided by the golden ratio: products with it differ in their high bits.
    private static final long SPREAD = 0x9E37_79B9_7F4A_7C15L;

    private final LogContext context;
    private final LogState state;
    private final LogSyncer syncer;
    private final LogProducers producers;
    private final RecoveryPointWriter points;
    private final OptionalRolls optionalRolls;
    /// Whether the active segment has taken a batch for which the config wanted a new one.
    private boolean isRollPostponed;
    /// Loaded on first use, so that an idle log is never read.
    private @Nullable OptionalLong activeFirstTimestampMillis;

    private final WriteGroup pending = new WriteGroup();
    private long pendingEndOffset;
    private long pendingWrittenMillis;
    private @Nullable FreshMemory freshMemory;

    LogAppender(LogContext context, LogState state, LogSyncer syncer, LogProducers producers) throws IOException {
        this.context = context;
        this.state = state;
        this.syncer = syncer;
        this.producers = producers;
        this.points = new RecoveryPointWriter(context, producers);
        this.optionalRolls = new OptionalRolls(context, producers);
    }

    RecoveryPointWriter points() {
        return points;
    }

    void keepFreshWrites(FreshMemory memory) {
        freshMemory = memory;
    }

    private OptionalLong firstTimestamp(LogView view) throws IOException {
        var known = activeFirstTimestampMillis;
        if (known == null) {
            var active = view.active();
            try (var headers = new HeaderCursor(active, view.activeBytes())) {
                var timestamp = headers.next() ? headers.header().maxTimestamp() : -1;
                known = timestamp < 0 ? OptionalLong.empty() : OptionalLong.of(timestamp);
            } catch (DamagedLogException e) {
                // The segment's age then counts from the next batch. Readers report the damage.
                known = OptionalLong.empty();
            }
            activeFirstTimestampMillis = known;
        }
        return known;
    }

    /// Must be called when the active segment was replaced outside an append, such as by truncation.
    void activeReplaced() {
        activeFirstTimestampMillis = null;
    }

    void beginEpoch(LeaderEpoch epoch) throws IOException {
        state.checkWritable();
        var view = state.view();
        var epochs = view.epochs().begin(epoch, new Offset(view.logEndOffset()));
        if (epochs.equals(view.epochs())) {
            return;
        }
        try {
            syncer.beforeWrite();
            EpochFile.write(context.storage(), context.directory(), epochs);
        } catch (IOException e) {
            throw state.failed(e);
        }
        state.publish(view.withEpochs(epochs));
    }

    /// Fills the offsets up to `end` with empty batches. Does nothing if the log ends there or later.
    void skipTo(Offset end, LeaderEpoch epoch) throws IOException {
        while (state.view().logEndOffset() < end.value()) {
            var base = state.view().logEndOffset();
            var batch = EmptyBatch.of(base, Math.min(end.value(), base + EmptyBatch.OFFSETS_MAX), epoch);
            try {
                appendAsFollower(batch, Segment.UNDATED);
            } catch (MalformedBatchException e) {
                throw new IllegalStateException("it continues this log", e);
            }
        }
    }

    void append(List<ByteBuffer> batches, LeaderEpoch epoch, long nowMillis) throws IOException {
        state.checkWritable();
        var latest = state.view().epochs().latest();
        Invariant.check(
                latest.isPresent() && latest.get().equals(epoch), "R4: append in epoch %s, begun is %s", epoch, latest);
        var logAppendTime = context.config().stampsAppendTime();
        pendingWrittenMillis = Segment.UNDATED;
        try {
            requireFile();
            syncer.beforeWrite();
            startGroup();
            for (var batch : batches) {
                var header = RecordBatch.of(batch);
                if (header.hasProducer() && !header.isControl() && !CopiedMarker.isCopied(header)) {
                    producers.requireAccepted(header);
                }
                var maxTimestamp = logAppendTime ? nowMillis : header.maxTimestamp();
                rollIfNeeded(header, pendingEndOffset, maxTimestamp);
                openForMarker(header);
                var baseOffset = pendingEndOffset;
                var at = addPending(batch, baseOffset + header.lastOffsetDelta() + 1);
                pendingWrittenMillis = Math.max(pendingWrittenMillis, writtenMillis(header, nowMillis));
                RecordBatch.stampBaseOffset(pending.staging(), at, baseOffset);
                RecordBatch.stampLeaderEpoch(pending.staging(), at, epoch.value());
                if (logAppendTime) {
                    HeaderStamp.logAppendTime(pending.staging(), at, batch, nowMillis);
                }
                takeProducer(at);
            }
            endAppend();
        } catch (IOException e) {
            throw failedAppend(e);
        } catch (InternalError e) {
            // The JVM throws this error if a mapped index page cannot be read or written.
            throw state.poison(e);
        } catch (RuntimeException e) {
            state.poison(e);
            throw e;
        } finally {
            pending.clear();
            producers.appended(false);
        }
    }

    /// Returns when a leader's batch was first written. An imported one keeps the time by which its source has counted:
    /// a broker's append time, or any timestamp in Kafka. A time that the source has not obeyed counts as unknown.
    private long writtenMillis(RecordBatch header, long nowMillis) {
        var config = context.config();
        if (!config.importing()) {
            return nowMillis;
        }
        if (header.recordCount() == 0) {
            return Segment.UNDATED;
        }
        var millis = header.maxTimestamp();
        var isSources = config.migrated() || header.timestampType() == TimestampType.LOG_APPEND_TIME;
        var isKept =
                millis >= 0 && nowMillis - millis <= config.retentionMillis().orElse(Long.MAX_VALUE);
        return isSources && isKept ? Math.min(millis, nowMillis) : nowMillis;
    }

    /// Appends batches as a leader has stamped them; its epochs become this log's before their first record is
    /// written.
    void appendAsFollower(ByteBuffer batches, long writtenMillis) throws MalformedBatchException, IOException {
        state.checkWritable();
        pendingWrittenMillis = writtenMillis;
        var bytes = batches.duplicate();
        checkFromLeader(bytes.duplicate());
        try {
            requireFile();
            syncer.beforeWrite();
            startGroup();
            while (bytes.hasRemaining()) {
                var header = RecordBatch.of(bytes);
                var sizeBytes = header.sizeBytes();
                adoptEpoch(header);
                rollIfNeeded(header, header.baseOffset(), header.maxTimestamp());
                var batch = bytes.slice(bytes.position(), sizeBytes);
                openForMarker(RecordBatch.of(batch));
                takeProducer(addPending(batch, header.nextOffset()));
                bytes.position(bytes.position() + sizeBytes);
            }
            endAppend();
        } catch (IOException e) {
            throw failedAppend(e);
        } catch (InternalError e) {
            // The JVM throws this error if a mapped index page cannot be read or written.
            throw state.poison(e);
        } catch (RuntimeException e) {
            state.poison(e);
            throw e;
        } finally {
            pending.clear();
            producers.appended(true);
        }
    }

    private void requireFile() throws NoRoomException {
        if (!state.view().active().hasWriter()) {
            context.room().requireFile(Use.LOG.in(context.identity().topic()));
        }
    }

    /// Validates a leader's batches. The CRC omits offset, epoch and length, so these must continue the previous batch.
    private void checkFromLeader(ByteBuffer bytes) throws MalformedBatchException {
        var view = state.view();
        var expected = view.logEndOffset();
        var epoch = view.epochs().latest().map(LeaderEpoch::value).orElse(0);
        while (bytes.hasRemaining()) {
            var batch = RecordBatch.parse(bytes);
            if (!batch.crcIsValid()) {
                throw new MalformedBatchException("the CRC of the batch at offset " + batch.baseOffset() + " is wrong");
            }
            var base = batch.baseOffset();
            var continues = context.config().wasCompacted() ? base >= expected : base == expected;
            if (!continues || batch.lastOffsetDelta() < 0 || base > Long.MAX_VALUE - Integer.MAX_VALUE - 1L) {
                throw new MalformedBatchException("a batch with offsets " + base + " to " + batch.lastOffset()
                        + " came where the log ends at " + expected);
            }
            if (batch.isControl()) {
                TransactionMarker.decode(batch);
            }
            if (batch.leaderEpoch() < epoch) {
                throw new MalformedBatchException("the batch at offset " + base + " is of epoch " + batch.leaderEpoch()
                        + ", but the log is already in epoch " + epoch);
            }
            expected = batch.nextOffset();
            epoch = batch.leaderEpoch();
            bytes.position(bytes.position() + batch.sizeBytes());
        }
    }

    private void adoptEpoch(RecordBatch batch) throws IOException {
        var epoch = new LeaderEpoch(batch.leaderEpoch());
        var view = state.view();
        if (view.epochs().latest().equals(Optional.of(epoch))) {
            return;
        }
        writeGroup();
        var epochs = view.epochs().begin(epoch, startOfEpoch(batch, state.view().logEndOffset()));
        EpochFile.write(context.storage(), context.directory(), epochs);
        state.publish(state.view().withEpochs(epochs));
    }

    /// If compaction has left a gap, the epoch may have started anywhere in it, so this picks the earliest offset. A
    /// start that is too early only makes a returning replica fetch some committed records again. One that is too
    /// late would let it keep uncommitted records.
    private static Offset startOfEpoch(RecordBatch first, long endBefore) {
        return new Offset(Math.min(first.baseOffset(), endBefore));
    }

    void roll() throws IOException {
        state.checkWritable();
        if (state.view().activeBytes() == 0) {
            return;
        }
        try {
            syncer.beforeWrite();
            startGroup();
            rollNow();
        } catch (IOException e) {
            throw state.failed(e);
        } catch (InternalError e) {
            throw state.poison(e);
        }
    }

    /// Always poisons the log if batches are pending, because the producer table already includes them. Otherwise the
    /// written batches stay, and a retry of the rest may be possible.
    private IOException failedAppend(IOException failure) {
        return pending.isEmpty() ? state.failed(failure) : state.poison(failure);
    }

    /// Opens the transaction index for an abort marker, before the marker changes any state.
    private void openForMarker(RecordBatch batch) throws IOException {
        if (producers.aborts(batch)) {
            writeGroup();
            state.view().active().transactions().openForAppend();
        }
    }

    /// Applies the last added batch to the producer table. The table is thus ahead of the log until the group is
    /// written. If that write fails, the log is poisoned and the table is invalid.
    ///
    /// @param at the position of the batch's header in the staging buffer
    private void takeProducer(int at) throws IOException {
        var header = RecordBatch.at(pending.staging(), at);
        if (!header.hasProducer()) {
            return;
        }
        var aborted = producers.take(header.isControl() ? RecordBatch.of(pending.last()) : header);
        if (aborted.isEmpty()) {
            return;
        }
        syncer.aborted(header.nextOffset());
        var active = state.view().active();
        producers.checksums().add(active.baseOffset(), List.of(aborted.get()));
        if (active.transactions().append(aborted.get())) {
            // Must precede publishing the marker: a sync that covers it must also sync the new file's name.
            syncer.directoryChanged();
        }
    }

    private void startGroup() throws IOException {
        var view = state.view();
        pendingEndOffset = view.logEndOffset();
        view.active().openForAppends(view.activeBytes());
    }

    /// Adds a batch to the pending write, and returns the position of its header in the staging buffer.
    private int addPending(ByteBuffer batch, long endOffset) throws IOException {
        if (!pending.hasRoomFor(batch)) {
            writeGroup();
        }
        pendingEndOffset = endOffset;
        return pending.add(batch);
    }

    private void endAppend() throws IOException {
        var lastBytes =
                pending.isEmpty() ? 0 : pending.header(pending.count() - 1).sizeBytes();
        writeGroup();
        if (lastBytes > 0) {
            points.appended(state.view(), state.view().activeBytes() - lastBytes);
        }
    }

    /// Writes the pending batches, indexes them and publishes them to readers, in this order.
    private void writeGroup() throws IOException {
        if (pending.isEmpty()) {
            return;
        }
        var view = state.view();
        var active = view.active();
        pending.writeTo(active.writer(), view.activeBytes());
        active.noteWrite(view.activeBytes(), pendingWrittenMillis);
        for (var i = 0; i < pending.count(); i++) {
            active.noteBatch(pending.header(i));
        }
        index(active, view.activeBytes());
        var activeBytes = view.activeBytes() + (int) pending.bytes();
        keepCopy(view, activeBytes);
        state.publish(view.appended(
                pending.header(0).baseOffset(), pendingEndOffset, activeBytes, producers.firstOpenTransaction()));
        pending.clear();
    }

    /// Copies a small write if the journal or a reader is likely to need it.
    private void keepCopy(LogView before, int endPosition) {
        var memory = freshMemory;
        var fresh = before.active().fresh();
        if (memory == null
                || pending.bytes() > FreshWrites.WRITE_BYTES_MAX
                || (context.config().durability() != Durability.FSYNC && !fresh.hasReaders())) {
            fresh.dropAll();
            return;
        }
        fresh.add(before.activeBytes(), before.logEndOffset(), pending.copy());
        memory.charge(fresh, endPosition, (int) pending.bytes());
    }

    /// Indexes the written batches. They are already in the log, so an unwritable index page does not fail the append;
    /// the next append rebuilds the indexes.
    private void index(Segment active, int firstPosition) throws IOException {
        var indexes = active.indexes().get();
        var position = firstPosition;
        try {
            for (var i = 0; i < pending.count(); i++) {
                var header = pending.header(i);
                indexes.add(header, position);
                position += header.sizeBytes();
            }
        } catch (InternalError e) {
            active.indexes().rejectUnreadable(indexes, e);
        }
    }

    private void rollIfNeeded(RecordBatch header, long baseOffset, long maxTimestampMillis) throws IOException {
        var view = state.view();
        var filledBytes = view.activeBytes() + pending.bytes();
        if (filledBytes > 0) {
            var endBytes = filledBytes + header.sizeBytes();
            var isFull = isFull(view.active(), endBytes, baseOffset + header.lastOffsetDelta());
            isRollPostponed = isFull || isDue(view, endBytes, maxTimestampMillis);
            if (isFull || (isRollPostponed && optionalRolls.allows(view, filledBytes))) {
                writeGroup();
                if (isFull) {
                    requireSegment(header);
                }
                rollNow();
                filledBytes = 0;
            }
        }
        var first = activeFirstTimestampMillis;
        if (filledBytes == 0 || (first != null && first.isEmpty())) {
            activeFirstTimestampMillis =
                    maxTimestampMillis < 0 ? OptionalLong.empty() : OptionalLong.of(maxTimestampMillis);
        }
    }

    private static boolean isFull(Segment active, long endBytes, long lastOffset) {
        return active.isCompleted() // An earlier roll failed to open the next segment's files.
                || endBytes > Integer.MAX_VALUE
                || lastOffset - active.baseOffset() > Integer.MAX_VALUE;
    }

    /// Whether the config wants a new segment. Full indexes only leave out the later batches.
    private boolean isDue(LogView view, long endBytes, long maxTimestampMillis) throws IOException {
        return view.active().indexes().get().areFull()
                || endBytes > context.config().rollBytes(view.sizeBytes())
                || spansTooLong(view.active(), maxTimestampMillis);
    }

    /// A full node refuses no batch of a coordinator, because deleting a group or ending a transaction makes room.
    private void requireSegment(RecordBatch header) throws NoRoomException {
        if (!header.isControl()
                && !LogRoom.isInternal(context.identity().topic())
                && !context.room().fits(Use.LOG, LogRoom.WRITTEN_SEGMENT_BYTES)) {
            throw context.room().lackOfSegments();
        }
    }

    private boolean spansTooLong(Segment active, long maxTimestampMillis) throws IOException {
        var first = firstTimestamp(state.view());
        return first.isPresent() && maxTimestampMillis - first.getAsLong() > segmentMillis(active.baseOffset());
    }

    /// Rolls the active segment by wall-clock time in the cases that appends miss.
    void rollIfOverdue(long nowMillis) throws IOException {
        var view = state.view();
        if (view.activeBytes() > 0
                && (isLateForCompaction(view, nowMillis)
                        || ((isRollPostponed || hasLaggingTimestamps(view.active(), nowMillis))
                                && optionalRolls.allowsOverdue(view, nowMillis)))) {
            roll();
        }
    }

    /// Missing or lagging timestamps may never span `segment.ms`, and each further write would keep all earlier
    /// records.
    private boolean hasLaggingTimestamps(Segment active, long nowMillis) throws IOException {
        var latest = active.indexes().get().largestTimestampMillis();
        var begun = active.begunMillis().orElse(nowMillis);
        var segmentMillis = segmentMillis(active.baseOffset());
        return nowMillis - begun > segmentMillis
                && (latest < 0 || active.writtenMillis().orElse(begun) - latest > segmentMillis);
    }

    /// Whether records have waited for compaction longer than `max.compaction.lag.ms`. That roll is never postponed,
    /// because erasures rely on it. The cleaning that follows merges segments if there are too many.
    private boolean isLateForCompaction(LogView view, long nowMillis) throws IOException {
        var config = context.config();
        var latest = view.active().indexes().get().largestTimestampMillis();
        var lagMillisMax = config.compaction().lagMillisMax();
        return config.compacted()
                && latest >= 0
                && (!config.importing() || config.isCopy())
                && lagMillisMax < Long.MAX_VALUE
                && nowMillis - firstTimestamp(view).orElse(latest) > lagMillisMax;
    }

    /// `segment.ms` less a part of `segment.jitter.ms` that differs from segment to segment and from partition to
    /// partition, but not from one start to the next.
    private long segmentMillis(long baseOffset) {
        var config = context.config();
        var jitterMillisMax = Math.min(config.segmentJitterMillis(), config.rollMillis());
        if (jitterMillisMax == 0) {
            return config.rollMillis();
        }
        var mixed = (31L * context.identity().hashCode() + baseOffset) * SPREAD;
        return config.rollMillis() - (mixed >>> 1) % jitterMillisMax;
    }

    /// May be retried if a file could not be opened. Nothing is appended until the next segment exists.
    private void rollNow() throws IOException {
        var view = state.view();
        view.active().complete(view.activeBytes(), view.logEndOffset());
        producers.snapshot(view);
        if (view.logStartOffset() == view.logEndOffset() && !producers.entries().isEmpty()) {
            producers.syncSnapshots(); // A start deletes the closed segment as soon as the next one exists.
        }
        var rolled = view.rolled(Segment.create(context, view.logEndOffset()));
        isRollPostponed = false;
        try {
            producers.prune(rolled);
        } finally {
            // Must precede publishing the segment: a sync that sees it must also sync its name.
            syncer.directoryChanged();
            state.publish(rolled);
        }
    }
}
