package io.weirlog.server.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.EpochEnd;
import io.weirlog.log.LogSlice;
import io.weirlog.log.ReadResult;
import io.weirlog.log.cache.NotCachedException;
import io.weirlog.replication.partition.PartitionView;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// One read of an open replica: validates the reader's position and epoch, and finds its batches.
record ReplicaRead(TieredLog log, PartitionRead read) {
    ProvisionalResult<PartitionReadResult> readLeader(PartitionView.Leading view) throws IOException {
        var end = view.comingEnd();
        var start = log.readableStart();
        try {
            var refusal = read.lastEpoch().isPresent()
                    ? divergence(view, read.lastEpoch().get())
                    : Optional.<ReadRefusal>empty();
            if (refusal.isEmpty() && (read.from() < start.value() || read.from() > end.value())) {
                refusal = Optional.of(new ReadRefusal.OutOfRange(start, end));
            }
            if (refusal.isPresent()) {
                return ProvisionalResult.in(view.epoch(), new PartitionReadResult.Refused(refusal.get()));
            }
            return switch (batches(start, view.highWatermark(), end)) {
                case PartitionReadResult.Data data -> ProvisionalResult.surely(data);
                case PartitionReadResult.Refused outside -> ProvisionalResult.in(view.epoch(), outside);
            };
        } catch (NotCachedException miss) {
            return ProvisionalResult.surely(pending(miss, start, view.highWatermark(), end));
        }
    }

    /// Returns the refusal for a reader whose last epoch is lost, or ended before the offset that it wants to read.
    private Optional<ReadRefusal> divergence(PartitionView.Leading view, LeaderEpoch lastEpoch) throws IOException {
        if (lastEpoch.isAfter(view.epoch())) {
            return Optional.of(new ReadRefusal.UnknownEpoch(view.epoch()));
        }
        var known = log.endOffsetForEpoch(lastEpoch);
        if (lacksReadEpoch(lastEpoch, known)) {
            long shared =
                    Math.min(known.endOffset().value(), read.epochReadFrom().orElseThrow());
            // At a deleted offset a group would start anew, perhaps at the end, and skip records that still exist.
            long resumed = Math.max(shared, log.readableStart().value());
            if (resumed < read.from()) {
                return Optional.of(new ReadRefusal.Truncated(known.epoch(), new Offset(resumed)));
            }
        }
        boolean diverged = known.endOffset().value() < read.from()
                ? OffsetSearch.withGap(log, known.endOffset()).value() < read.from()
                : read.exactEpoch() && lastEpoch.isAfter(known.epoch());
        return diverged ? Optional.of(new ReadRefusal.Truncated(known.epoch(), known.endOffset())) : Optional.empty();
    }

    /// A copy of a compacted log may lack an epoch only because compaction has removed all its records.
    private boolean lacksReadEpoch(LeaderEpoch lastEpoch, EpochEnd known) {
        return read.epochReadFrom().isPresent()
                && lastEpoch.isAfter(known.epoch())
                && !log.local().config().wasCompacted();
    }

    /// Returns empty for the cases that only the leader can decide.
    Optional<PartitionReadResult.Data> readFollower(PartitionView.Following view) throws IOException {
        var watermark = view.highWatermark();
        try {
            return covers(view, read.from())
                            && sharesPast()
                            && batches(view.start(), watermark, watermark) instanceof PartitionReadResult.Data data
                    ? Optional.of(data)
                    : Optional.empty();
        } catch (NotCachedException miss) {
            return Optional.of(pending(miss, view.start(), watermark, watermark));
        }
    }

    /// Returns whether the follower can serve this offset. Being in sync is not enough: an uncleanly elected replica
    /// counts as in sync before it has discarded a log that contradicts the archive (A6).
    static boolean covers(PartitionView.Following view, long from) {
        return from >= view.log().tier().start().value()
                && from <= view.highWatermark().value()
                && view.log().tier().continuesArchive();
    }

    /// A follower may lack the end of an epoch, so it cannot tell a truncation from its own lag.
    private boolean sharesPast() throws IOException {
        var lastEpoch = read.lastEpoch();
        if (lastEpoch.isEmpty() || lastEpoch.get().isAfter(log.epoch())) {
            return lastEpoch.isEmpty();
        }
        var known = log.endOffsetForEpoch(lastEpoch.get());
        return known.endOffset().value() >= read.from() && !lacksReadEpoch(lastEpoch.get(), known);
    }

    private PartitionReadResult batches(Offset start, Offset watermark, Offset toldWatermark) throws IOException {
        var found = log.read(new Offset(read.from()), read.maxBytes(), watermark, read.isolation());
        return switch (found.result()) {
            case ReadResult.OutOfRange _ ->
                new PartitionReadResult.Refused(
                        new ReadRefusal.OutOfRange(log.local().tier().start(), toldWatermark));
            case ReadResult.Slice(var slice) ->
                new PartitionReadResult.Data(
                        loaded(slice),
                        start,
                        watermark,
                        toldWatermark,
                        found.lastStableOffset(),
                        log.epoch(),
                        found.aborted(),
                        Optional.empty());
        };
    }

    private LogSlice loaded(LogSlice slice) throws IOException {
        try {
            if (slice.length() <= read.loadedBytesMax() && !slice.isCached()) {
                slice.load();
            }
            return slice;
        } catch (IOException | RuntimeException | Error e) {
            slice.closeUnread();
            throw e;
        }
    }

    /// See [PartitionReads#prefetch].
    void prefetch(Offset watermark) throws IOException {
        if (read.from() >= 0
                && batches(log.readableStart(), watermark, watermark) instanceof PartitionReadResult.Data data) {
            data.slice().closeUnread();
        }
    }

    private PartitionReadResult.Data pending(
            NotCachedException miss, Offset start, Offset watermark, Offset toldWatermark) {
        return new PartitionReadResult.Data(
                LogSlice.empty(Math.max(0, read.from())),
                start,
                watermark,
                toldWatermark,
                log.local().lastStableOffset(watermark),
                log.epoch(),
                List.of(),
                Optional.of(miss.download()));
    }
}
