package io.weirlog.kafka.share;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.kafka.api.JoinedRecords;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.SliceRecords;
import io.weirlog.log.LogSlice;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.storage.CachedReads;
import io.weirlog.record.BatchRewriter;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.Compression;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import io.weirlog.server.partition.ArchiveWait;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.PartitionRead;
import io.weirlog.server.partition.PartitionReadResult;
import io.weirlog.server.partition.PartitionReads;
import io.weirlog.server.partition.ReadRefusal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Reads the batches that hold the leased records of one partition, from this broker's replica.
///
/// A client acknowledges an acquired offset that the answer lacks as a gap, and rejects a damaged batch. Both would
/// lose records. So an offset is reported as acquired only after its batch was read and validated.
final class LeasedBatches implements AutoCloseable {
    /// Larger reads are sent from the file instead of being copied, unless most of their bytes are not leased.
    private static final int COPIED_BYTES_MAX = 16 * 1024;

    private static final int READ_BYTES_MAX = 1 << 20;

    private final PartitionReads reads;
    private final TopicPartition partition;
    private final Deque<LeasedRange> unread;
    private final List<BaseRecords> parts = new ArrayList<>();
    private final List<LogSlice> slices = new ArrayList<>();
    private final List<AcquiredRecords> acquired = new ArrayList<>();
    private final List<Settlement> undelivered = new ArrayList<>();
    private Errors error = Errors.NONE;
    private Optional<LeaderEpoch> confirmedEpoch = Optional.empty();
    private long sizeBytes;
    private long copiedBytes;

    /// The leased offsets before this one are acquired or undelivered.
    private long position;

    /// The leased offsets of a batch lie within `from` and `to`.
    private record Wanted(RecordBatch batch, long from, long to) {
        boolean isCut() {
            return to - from <= batch.lastOffsetDelta() && batch.compression().equals(Optional.of(Compression.NONE));
        }

        long estimatedBytes() {
            return isCut() ? batch.sizeBytes() * (to - from) / (batch.lastOffsetDelta() + 1L) : batch.sizeBytes();
        }
    }

    /// @param ranges ascending
    LeasedBatches(PartitionReads reads, TopicPartition partition, List<LeasedRange> ranges) {
        this.reads = reads;
        this.partition = partition;
        this.unread = new ArrayDeque<>(ranges);
    }

    /// May wait for the disk, the archive and a proof of leadership.
    ///
    /// @param bytesMax no further read begins once the batches have this size
    /// @param copyBytesMax batches beyond this size are sent whole from their file
    void read(long bytesMax, long copyBytesMax, ArchiveWait wait) {
        while (!unread.isEmpty() && error == Errors.NONE && sizeBytes < bytesMax) {
            position = Math.max(position, unread.getFirst().start().value());
            // The queue has left out the records that its isolation level hides.
            var read = new PartitionRead(
                    partition, position, Optional.empty(), adjacentBytes(), IsolationLevel.READ_UNCOMMITTED, false);
            switch (reads.readNow(read).outcome()) {
                case PartitionReadResult.Data data -> {
                    if (!wait.awaited(data.download())) {
                        take(data.slice(), data.leaderEpoch(), copyBytesMax - copiedBytes);
                    }
                }
                case PartitionReadResult.Refused(ReadRefusal.OutOfRange(var start, var _))
                when start.value() > position -> skipTo(start.value(), LeaseVerdict.GONE);
                // The queue learns of a truncation by itself.
                case PartitionReadResult.Refused(ReadRefusal.OutOfRange _) -> error = Errors.OFFSET_NOT_AVAILABLE;
                case PartitionReadResult.Refused(var refusal) -> error = KafkaErrors.of(refusal);
            }
        }
        var isUnreadable = error != Errors.NONE && error != Errors.NOT_LEADER_OR_FOLLOWER;
        skipTo(Long.MAX_VALUE, isUnreadable ? LeaseVerdict.UNREADABLE : LeaseVerdict.GIVE_BACK);
    }

    /// Estimates the size of the leased records that follow the position without a gap.
    private int adjacentBytes() {
        long bytes = 0;
        long end = position;
        for (var range : unread) {
            if (range.start().value() > end) {
                break;
            }
            bytes += (range.bytes() / range.count() + 1) * (range.end().value() - end);
            end = range.end().value();
        }
        return Math.clamp(bytes, 1, READ_BYTES_MAX);
    }

    private void take(LogSlice slice, LeaderEpoch current, long copyBytesMax) {
        ByteBuf copy = Unpooled.EMPTY_BUFFER;
        try {
            if (slice.nextOffset().value() <= position) {
                // The high watermark of a new leader lags, or a download from the archive is slow.
                error = Errors.OFFSET_NOT_AVAILABLE;
                return;
            }
            copy = PooledByteBufAllocator.DEFAULT.directBuffer(slice.length());
            var bytes = copy.nioBuffer(0, slice.length());
            slice.copyTo(bytes);
            add(slice, acquire(slice, bytes.flip(), current), copyBytesMax);
        } catch (IOException e) {
            reads.logFailure(partition, e);
            error = Errors.KAFKA_STORAGE_ERROR;
        } finally {
            copy.release();
            if (!slices.contains(slice)) {
                slice.close();
            }
        }
    }

    private List<Wanted> acquire(LogSlice slice, ByteBuffer bytes, LeaderEpoch current) {
        var wanted = new ArrayList<Wanted>();
        long end = slice.nextOffset().value();
        var batches = new CheckedBatches(bytes, position, end);
        try {
            while (batches.hasNext()) {
                var batch = batches.next();
                if (contradictsLease(batch) && !stillLeads(current)) {
                    error = Errors.NOT_LEADER_OR_FOLLOWER;
                    return wanted;
                }
                acquire(batch).ifPresent(wanted::add);
            }
            skipTo(end, LeaseVerdict.GONE);
        } catch (MalformedBatchException e) {
            reads.report(partition, new OffsetRange(slice.baseOffset(), slice.nextOffset()), Optional.empty());
            error = Errors.KAFKA_STORAGE_ERROR;
        }
        return wanted;
    }

    private boolean contradictsLease(RecordBatch batch) {
        for (var range : unread) {
            if (range.start().value() >= batch.nextOffset()) {
                break;
            }
            if (range.epoch().value() != batch.leaderEpoch()) {
                return true;
            }
        }
        return false;
    }

    /// A replaced leader must not report leased records as gone, because its successor may have offered them.
    private boolean stillLeads(LeaderEpoch current) {
        if (!confirmedEpoch.equals(Optional.of(current))) {
            CachedReads.beforeWait();
            confirmedEpoch = Optional.of(current)
                    .filter(_ -> reads.confirmLeader(partition, current).join());
        }
        return confirmedEpoch.isPresent();
    }

    private Optional<Wanted> acquire(RecordBatch batch) {
        skipTo(batch.baseOffset(), LeaseVerdict.GONE);
        var pieces = new ArrayList<AcquiredRecords>();
        advanceTo(batch.nextOffset(), (range, from, to) -> {
            if (batch.isControl() || batch.recordCount() == 0 || isReplaced(range, batch, from)) {
                leaveOut(range, from, to, LeaseVerdict.GONE);
            } else {
                pieces.add(new AcquiredRecords()
                        .setFirstOffset(from)
                        .setLastOffset(to - 1)
                        .setDeliveryCount((short) range.attempt()));
            }
        });
        pieces.forEach(this::append);
        return pieces.isEmpty()
                ? Optional.empty()
                : Optional.of(new Wanted(
                        batch, pieces.getFirst().firstOffset(), pieces.getLast().lastOffset() + 1));
    }

    /// Another epoch shows that the log was truncated and written again. The log must confirm it, because no checksum
    /// covers the epoch in a batch's header.
    private boolean isReplaced(LeasedRange range, RecordBatch batch, long offset) {
        return batch.leaderEpoch() != range.epoch().value()
                && reads.epochBefore(partition, offset + 1)
                        .filter(epoch -> !epoch.equals(range.epoch()))
                        .isPresent();
    }

    private void append(AcquiredRecords piece) {
        if (!acquired.isEmpty()
                && acquired.getLast().lastOffset() + 1 == piece.firstOffset()
                && acquired.getLast().deliveryCount() == piece.deliveryCount()) {
            acquired.getLast().setLastOffset(piece.lastOffset());
        } else {
            acquired.add(piece);
        }
    }

    private void add(LogSlice slice, List<Wanted> wanted, long copyBytesMax) {
        var isDamaged = error != Errors.NONE;
        long bytesMax = Math.min(Math.max(0, copyBytesMax), Math.max(COPIED_BYTES_MAX, slice.length() / 2));
        if (isDamaged || wanted.stream().mapToLong(Wanted::estimatedBytes).sum() <= bytesMax) {
            var copies = wanted.stream()
                    .map(one -> MemoryRecords.readableRecords(one.isCut() ? cut(one) : copy(one.batch())))
                    .toList();
            long bytes = copies.stream().mapToLong(MemoryRecords::sizeInBytes).sum();
            // Check the actual size too, because the estimate assumes records of equal size.
            if (isDamaged || bytes <= bytesMax) {
                parts.addAll(copies);
                sizeBytes += bytes;
                copiedBytes += bytes;
                return;
            }
        }
        slices.add(slice);
        parts.add(new SliceRecords(slice));
        sizeBytes += slice.length();
    }

    /// Drops the records of other workers from an uncompressed batch, as compaction would.
    private static ByteBuffer cut(Wanted wanted) {
        var rewriter = new BatchRewriter();
        rewriter.start(wanted.batch(), OptionalLong.empty());
        try {
            var records = RecordReader.open(wanted.batch(), Integer.MAX_VALUE);
            while (records.next() && records.offset() < wanted.to()) {
                if (records.offset() >= wanted.from()) {
                    rewriter.keep(records);
                }
            }
            return rewriter.finish(wanted.batch());
        } catch (MalformedBatchException e) {
            return copy(wanted.batch()); // Its checksum is valid, so no replica has a better copy.
        }
    }

    private static ByteBuffer copy(RecordBatch batch) {
        return ByteBuffer.allocate(batch.sizeBytes()).put(batch.slice()).flip();
    }

    private interface PieceVisitor {
        void visit(LeasedRange range, long from, long to);
    }

    /// Visits the leased offsets from the position up to `end`.
    private void advanceTo(long end, PieceVisitor visitor) {
        while (!unread.isEmpty() && Math.max(position, unread.getFirst().start().value()) < end) {
            var range = unread.getFirst();
            long from = Math.max(position, range.start().value());
            position = Math.min(end, range.end().value());
            visitor.visit(range, from, position);
            if (position == range.end().value()) {
                unread.removeFirst();
            }
        }
    }

    private void skipTo(long end, LeaseVerdict verdict) {
        advanceTo(end, (range, from, to) -> leaveOut(range, from, to, verdict));
    }

    private void leaveOut(LeasedRange range, long from, long to, LeaseVerdict verdict) {
        undelivered.add(new Settlement(range.lease(), partition, new Offset(from), (int) (to - from), verdict));
    }

    /// Clients drop the records of a partition that has an error, so an error after the first record is not reported.
    Errors error() {
        return acquired.isEmpty() ? error : Errors.NONE;
    }

    long copiedBytes() {
        return copiedBytes;
    }

    BaseRecords records() {
        return new JoinedRecords(parts);
    }

    List<AcquiredRecords> acquired() {
        return acquired;
    }

    /// The slices in [#records]. A reply takes them over; without one, [#close] releases them.
    List<LogSlice> slices() {
        return slices;
    }

    /// The settlements for the leased records that are not acquired.
    List<Settlement> undelivered() {
        return undelivered;
    }

    @Override
    public void close() {
        slices.forEach(LogSlice::close);
    }
}
