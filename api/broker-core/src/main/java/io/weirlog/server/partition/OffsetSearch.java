package io.weirlog.server.partition;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.ReadResult;
import io.weirlog.log.TimestampAndOffset;
import io.weirlog.replication.partition.PartitionView;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/// Looks for offsets in this broker's replica of a partition.
final class OffsetSearch {
    private final PartitionView.Open view;
    private final TieredLog log;
    private final Offset end;

    OffsetSearch(PartitionView.Open view, TieredLog log, IsolationLevel isolation) {
        this.log = log;
        this.view = view;
        this.end = switch (isolation) {
            case READ_UNCOMMITTED -> view.highWatermark();
            case READ_COMMITTED -> view.log().lastStableOffset(view.highWatermark());
        };
    }

    ProvisionalResult<OffsetResult> find(OffsetQuery query) throws IOException {
        var epoch = view.epoch();
        return switch (query) {
            case OffsetQuery.Earliest() -> ProvisionalResult.surely(written(view.start()));
            case OffsetQuery.EarliestLocal() ->
                ProvisionalResult.surely(written(view.log().logStartOffset()));
            case OffsetQuery.LatestArchived() ->
                ProvisionalResult.surely(view.archive()
                        .filter(head -> head.start().isBefore(head.end()))
                        .map(head -> written(new Offset(head.end().value() - 1)))
                        .orElseGet(this::none));
            case OffsetQuery.EarliestPendingUpload() ->
                ProvisionalResult.surely(
                        view.log().tier().isEnabled()
                                ? written(view.archive().map(ArchiveHead::end).orElseGet(view::start))
                                : none());
            case OffsetQuery.At(var offset) -> given(offset);
            // These answers depend on the watermark, which may still be below the one that a former leader reported.
            case OffsetQuery.Latest _, OffsetQuery.AtTime _, OffsetQuery.LatestTime _
            when view instanceof PartitionView.Leading leader && !leader.knowsItsEnd() ->
                ProvisionalResult.surely(new OffsetResult.Refused(new ReadRefusal.Loading()));
            case OffsetQuery.Latest() -> ProvisionalResult.in(epoch, found(end));
            case OffsetQuery.AtTime(var millis) ->
                ProvisionalResult.in(epoch, record(log.findByTimestamp(millis, end)));
            case OffsetQuery.LatestTime() -> ProvisionalResult.in(epoch, record(log.findLatest(end)));
            case OffsetQuery.EndOfEpoch(var asked) -> {
                var known = log.endOffsetForEpoch(asked);
                yield ProvisionalResult.in(epoch, found(withGap(log, known.endOffset()), known.epoch()));
            }
        };
    }

    /// Extends the end of an epoch over any gap that compaction left after it. A replica that copied such a log counts
    /// the gap as part of the next epoch. Readers past the epoch's end have then lost nothing, because compaction
    /// keeps the first batch of each epoch.
    static Offset withGap(TieredLog log, Offset epochEnd) throws IOException {
        if (!log.local().config().wasCompacted()) {
            return epochEnd;
        }
        return switch (log.read(epochEnd, 1, log.local().logEndOffset(), IsolationLevel.READ_UNCOMMITTED)
                .result()) {
            case ReadResult.Slice(var slice) -> {
                var next = slice.isEmpty() ? epochEnd : slice.baseOffset();
                slice.closeUnread();
                yield next;
            }
            case ReadResult.OutOfRange _ -> epochEnd;
        };
    }

    private ProvisionalResult<OffsetResult> given(long offset) {
        var start = log.readableStart();
        var comingEnd = view instanceof PartitionView.Leading leader ? leader.comingEnd() : view.highWatermark();
        return offset < start.value() || offset > comingEnd.value()
                ? ProvisionalResult.in(
                        view.epoch(), new OffsetResult.Refused(new ReadRefusal.OutOfRange(start, comingEnd)))
                : ProvisionalResult.surely(found(new Offset(offset)));
    }

    private OffsetResult record(Optional<TimestampAndOffset> found) {
        return found.<OffsetResult>map(place -> new OffsetResult.Found(
                        place.offset(), OptionalLong.of(place.timestampMillis()), log.listedEpochAt(place.offset())))
                .orElseGet(this::none);
    }

    private OffsetResult none() {
        return new OffsetResult.TooLate(end, view.epoch());
    }

    private OffsetResult written(Offset offset) {
        return new OffsetResult.Found(offset, OptionalLong.empty(), log.listedEpochAt(offset));
    }

    private OffsetResult found(Offset offset) {
        return found(offset, view.epoch());
    }

    private static OffsetResult found(Offset offset, LeaderEpoch epoch) {
        return new OffsetResult.Found(offset, OptionalLong.empty(), epoch);
    }
}
