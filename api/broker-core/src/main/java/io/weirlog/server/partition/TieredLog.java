package io.weirlog.server.partition;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.CommittedRead;
import io.weirlog.log.DamagedLogException;
import io.weirlog.log.EmptyBatch;
import io.weirlog.log.EpochEnd;
import io.weirlog.log.LogSlice;
import io.weirlog.log.LogTier;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ReadResult;
import io.weirlog.log.ReadSource;
import io.weirlog.log.TimestampAndOffset;
import io.weirlog.log.cache.ArchiveCache;
import io.weirlog.log.cache.ArchiveReadException;
import io.weirlog.log.cache.ArchivedLog;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Joins a replica's log and the archive before it, if there is one. Calls that need the archive fail as those of
/// [ArchivedLog] do.
///
/// Each call asks the log first, then reads the log's start, and then the head. In this order the head covers all
/// records that retention has taken from the log meanwhile (A2).
///
/// @param epoch the partition's current leader epoch
record TieredLog(TopicPartition id, LeaderEpoch epoch, PartitionLog local, Optional<ArchiveCache> cache) {
    /// Returns the first readable offset. The archive counts even if the local log has lost the records after it (A7).
    Offset readableStart() {
        var localStart = local.logStartOffset();
        var head = local.tier().head();
        if (local.tier().awaitsNewerHead()) {
            return head.map(ArchiveHead::start).orElse(Offset.ZERO);
        }
        return head.isPresent()
                        && (head.get().contents().isPresent()
                                || head.get().start().isAfter(localStart))
                ? head.get().start()
                : localStart;
    }

    CommittedRead read(Offset wanted, int maxBytes, Offset watermark, IsolationLevel isolation) throws IOException {
        var from = wanted;
        while (true) {
            CommittedRead found;
            Optional<ArchiveHead> head;
            try {
                found = readLocal(from, maxBytes, watermark, isolation);
                head = found.result() instanceof ReadResult.OutOfRange ? headAt(from) : Optional.empty();
            } catch (DamagedLogException damage) {
                // Read the archived copy, because the repair may be waiting for other offsets that the archive lacks.
                head = Optional.of(headWithCopy(from).orElseThrow(() -> damage));
                found = nothingAt(from, local.lastStableOffset(watermark));
            }
            if (head.isEmpty()) {
                if (found.result() instanceof ReadResult.OutOfRange) {
                    requireNewestHead();
                }
                return found;
            }
            var stable = found.lastStableOffset();
            var isCommitted = isolation == IsolationLevel.READ_COMMITTED;
            var upTo = isCommitted ? stable : watermark;
            if (!from.isBefore(upTo)) {
                return nothingAt(from, stable);
            }
            var read = archived(head.get()).read(from, maxBytes, upTo);
            if (!read.slice().isEmpty()) {
                return new CommittedRead(
                        new ReadResult.Slice(read.slice()), stable, isCommitted ? read.aborted() : List.of());
            }
            // Kafka's clients get past a gap only with the batch behind it (KAFKA-15388).
            from = read.slice().nextOffset();
            if (from.equals(upTo) && from.equals(head.get().end())) {
                return skipTo(from, head.get().lastEpoch().orElse(epoch), stable);
            }
            // A read starts over after a cache miss, so it could loop forever if the next object evicted this one.
            var lastEpoch = headAt(from).isPresent() ? epochAt(from.plus(-1)) : Optional.<LeaderEpoch>empty();
            if (lastEpoch.isPresent()) {
                return skipTo(from, lastEpoch.get(), stable);
            }
        }
    }

    private static CommittedRead nothingAt(Offset offset, Offset stable) {
        return new CommittedRead(new ReadResult.Slice(LogSlice.empty(offset.value())), stable, List.of());
    }

    /// Returns the head if the archive has the same records as the log at this offset.
    private Optional<ArchiveHead> headWithCopy(Offset offset) {
        return local.tier()
                .head()
                .filter(head -> cache.isPresent()
                        && local.tier().continuesArchive()
                        && !local.config().wasCompacted()
                        && !offset.isBefore(head.start())
                        && offset.isBefore(head.end()));
    }

    private CommittedRead readLocal(Offset from, int maxBytes, Offset watermark, IsolationLevel isolation)
            throws IOException {
        return switch (isolation) {
            case READ_UNCOMMITTED -> {
                var stable = local.lastStableOffset(watermark);
                yield new CommittedRead(
                        local.read(from, maxBytes, watermark, ReadSource.COPY_IF_AWAITED), stable, List.of());
            }
            case READ_COMMITTED -> local.readCommitted(from, maxBytes, watermark, ReadSource.COPY_IF_AWAITED);
        };
    }

    /// Returns an empty batch that takes readers to the end of a gap, if the read has no batch behind it.
    private static CommittedRead skipTo(Offset end, LeaderEpoch lastEpoch, Offset stable) {
        var last = end.plus(-1);
        var batch = EmptyBatch.of(last.value(), end.value(), lastEpoch);
        return new CommittedRead(new ReadResult.Slice(LogSlice.ofCopy(batch, last, end)), stable, List.of());
    }

    /// See [PartitionLog#endOffsetForEpoch]. The log forgets the epochs before its start.
    EpochEnd endOffsetForEpoch(LeaderEpoch asked) throws IOException {
        var known = local.endOffsetForEpoch(asked);
        if (!local.tier().isEnabled()
                || local.earliestEpoch().filter(first -> !first.isAfter(asked)).isPresent()) {
            return known;
        }
        var localStart = local.logStartOffset();
        var head = headBefore(localStart).filter(found -> !found.end().isBefore(localStart));
        if (head.isEmpty()) {
            return known;
        }
        // Prefer the head's epoch, so that a reader at the end of an idle partition does not depend on the store.
        var last = head.get().lastEpoch().filter(archived -> !archived.isAfter(asked));
        return last.isPresent()
                ? new EpochEnd(last.get(), localStart)
                : archived(head.get()).endOffsetForEpoch(asked, localStart);
    }

    /// Returns an offset's leader epoch, or empty if finding it would need a request to the store.
    Optional<LeaderEpoch> epochAt(Offset offset) {
        var known = local.epochAt(offset);
        if (known.isPresent()) {
            return known;
        }
        return headAt(offset)
                .flatMap(head -> offset.plus(1).equals(head.end())
                        ? head.lastEpoch()
                        : cache.flatMap(open -> open.of(id, epoch, head).cachedEpochAt(offset)));
    }

    /// Returns a record's leader epoch, or the current epoch at the log end. Returns empty if an archived epoch is not
    /// cached. A guess could be too high: tools commit it, and consumers compare it with later records' epochs.
    Optional<LeaderEpoch> listedEpochAt(Offset offset) {
        var known = epochAt(offset);
        return known.isPresent() || headAt(offset).isPresent() ? known : Optional.of(epoch);
    }

    /// See [ArchivedLog#timeNear]; empty for an offset that the log has.
    OptionalLong archivedTimeNear(Offset offset) {
        return headAt(offset)
                .flatMap(head -> cache.map(open -> open.of(id, epoch, head).timeNear(offset)))
                .orElseGet(OptionalLong::empty);
    }

    Optional<TimestampAndOffset> findByTimestamp(long millis, Offset upTo) throws IOException {
        var inLog = local.times().findByTimestamp(millis, upTo);
        var localStart = local.logStartOffset();
        var head = headBefore(localStart);
        if (head.isEmpty()) {
            return inLog;
        }
        return archived(head.get())
                .findByTimestamp(
                        millis,
                        searchEnd(head.get(), localStart),
                        local.footprint().unpacking())
                .filter(found -> found.offset().isBefore(upTo))
                .or(() -> inLog);
    }

    Optional<TimestampAndOffset> findLatest(Offset upTo) throws IOException {
        var inLog = local.times().findLatest(upTo);
        var localStart = local.logStartOffset();
        var head = headBefore(localStart);
        if (head.isEmpty()) {
            return inLog;
        }
        return archived(head.get())
                .findLatest(searchEnd(head.get(), localStart), local.footprint().unpacking())
                .filter(found -> found.offset().isBefore(upTo))
                .filter(found -> inLog.isEmpty()
                        || found.timestampMillis() >= inLog.get().timestampMillis())
                .or(() -> inLog);
    }

    private static Offset searchEnd(ArchiveHead head, Offset localStart) {
        return head.end().isBefore(localStart) ? head.end() : localStart;
    }

    /// Returns the head if only the archive has the offset.
    private Optional<ArchiveHead> headAt(Offset offset) {
        var localStart = local.logStartOffset();
        return local.tier()
                .head()
                .filter(head ->
                        offset.isBefore(localStart) && !offset.isBefore(head.start()) && offset.isBefore(head.end()));
    }

    /// Returns the head if the archive has records before the log, even if a gap follows them.
    private Optional<ArchiveHead> headBefore(Offset localStart) throws ArchiveReadException {
        requireNewestHead();
        return local.tier()
                .head()
                .filter(head ->
                        head.start().isBefore(localStart) && head.contents().isPresent());
    }

    /// Fails while a newer head is awaited, because "out of range" would make readers skip archived records (A7).
    private void requireNewestHead() throws ArchiveReadException {
        if (local.tier().awaitsNewerHead()) {
            throw new ArchiveReadException(
                    local.config().mayBeTiered() ? LogTier.CONFIG_AWAITED : LogTier.NEWER_HEAD_AWAITED, null);
        }
    }

    private ArchivedLog archived(ArchiveHead head) throws ArchiveReadException {
        return cache.orElseThrow(() -> new ArchiveReadException(
                        "the records are in the archive, but this broker has no archive.url", null))
                .of(id, epoch, head);
    }
}
