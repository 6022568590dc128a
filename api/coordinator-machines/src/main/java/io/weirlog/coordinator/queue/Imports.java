package io.weirlog.coordinator.queue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.coordinator.queue.message.Death;
import io.weirlog.coordinator.queue.message.Progress;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Start;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// Turns the [Progress] of an export into slots, pages and cursors (Q15).
///
/// A seek has just moved the queue to the oldest unfinished jobs. Slots and pages are void until a cursor has passed
/// them, and the cursors are written last. So an interrupted import leaves that seek, which skips no job.
final class Imports {
    /// The first jobs of a key precede its pages.
    private static final Comparator<Piece> BY_PLACE = Comparator.comparingLong(
                    (Piece piece) -> piece.place().orElse(Long.MIN_VALUE))
            .thenComparingLong(piece -> piece.offsets().first());

    private final WorkQueue queue;
    private final QueueRequest.Import request;
    private final Changes changes;

    /// Jobs of one state, which the partition's log has in one leader epoch.
    private record Piece(Source source, Slot like, OffsetSet offsets, Optional<Long> place) {
        /// A page cannot hold suspects, because each of them runs alone.
        boolean needsSlot() {
            return like.isSuspect() && offsets.count() == offsets.firstRunLength();
        }

        long heapBytes() {
            return needsSlot()
                    ? offsets.count() * QueueMemory.RECORD_BYTES
                    : QueueMemory.pageBytes(Page.of(0, like, 0, offsets));
        }
    }

    Imports(WorkQueue queue, QueueRequest.Import request, Changes changes) {
        this.queue = queue;
        this.request = request;
        this.changes = changes;
    }

    /// Returns the number of partitions that have got their progress. The others stay at the seek: those whose order by
    /// key has changed, and those for whose jobs the creator's share of the memory has no room.
    int run() {
        var accepted = new LinkedHashMap<Source, Progress>();
        var pieces = new ArrayList<Piece>();
        var growths = new TreeMap<TopicId, Integer>();
        long bytes = 0;
        for (var each : request.partitions().entrySet()) {
            var source = queue.source(each.getKey()).orElseThrow();
            var progress = each.getValue().progress();
            if (!source.ofDeadTopic()) {
                progress.growth().ifPresent(before -> growths.put(each.getKey().topicId(), before));
            }
            var more = pieces(source, each.getValue());
            long moreBytes = more.stream().mapToLong(Piece::heapBytes).sum();
            if (progress.ordered() == queue.settings().ordered()
                    && queue.memory().admits(bytes + moreBytes)) {
                bytes += moreBytes;
                pieces.addAll(more);
                accepted.put(source, progress);
            }
        }
        pieces.sort(BY_PLACE);
        pieces.forEach(this::open);
        accepted.forEach(this::pass);
        growths.forEach((topic, before) -> queue.growths().begin(topic, before, changes));
        if (pieces.stream().flatMap(piece -> piece.like().death().stream()).anyMatch(Imports::isRedrive)
                || accepted.values().stream().anyMatch(one -> one.kick().redrives())) {
            var letters = queue.meta().letterState();
            queue.store(queue.meta().with(letters.afterKick(letters.owed(), Optional.of(request.caller()))), changes);
        }
        return accepted.size();
    }

    private static boolean isRedrive(Death death) {
        return death.cause() == Death.Cause.REDRIVEN;
    }

    /// Returns the offset to which the seek has moved the queue.
    private static long start(Source source) {
        return ((Start.At) source.cursor().unresolved().orElseThrow()).offset().value();
    }

    private static List<Piece> pieces(Source source, QueueRequest.Import.Partition imported) {
        var pieces = new ArrayList<Piece>();
        for (var jobs : imported.progress().open()) {
            var all = OffsetSet.parse(jobs.offsets().toByteArray());
            long from = start(source);
            for (Map.Entry<Long, LeaderEpoch> epoch :
                    imported.epochsByEnd().tailMap(from, false).entrySet()) {
                var offsets = all.slice(
                        from, Math.min(epoch.getKey(), imported.progress().next()));
                if (offsets.count() > 0) {
                    pieces.add(new Piece(source, slot(source, jobs, epoch.getValue()), offsets, jobs.place()));
                }
                from = epoch.getKey();
            }
        }
        return pieces;
    }

    private static Slot slot(Source source, Progress.Jobs jobs, LeaderEpoch epoch) {
        var span = new Slot.Span(
                source.partition(),
                source.cursor().generation(),
                0,
                1,
                epoch,
                jobs.bytesEach(),
                jobs.timestampMillis(),
                jobs.keyHash());
        var state = jobs.retry()
                .<Slot.State>map(wait -> new Slot.Waiting(wait.dueWallMillis(), wait.millis()))
                .orElse(Slot.READY);
        return new Slot(0, span, state, jobs.attempts(), Optional.empty(), 0, jobs.death(), jobs.crashes());
    }

    private void open(Piece piece) {
        var source = piece.source();
        var offsets = piece.offsets();
        long dueMillis = changes.nowMillis() + queue.rules().millisAfterLoad(piece.like(), changes.wallMillis());
        if (piece.needsSlot() && source.slots(offsets.first(), offsets.end()).isEmpty()) {
            var span = piece.like().span().part(offsets.first(), offsets.end());
            var open = queue.slots().open(source, piece.like(), span, changes);
            queue.slots().replace(open, open.with(open.slot(), dueMillis), changes);
        } else {
            queue.pages().append(source, piece.like().withCrashes(0), offsets, dueMillis, changes);
        }
        changes.mayEndPart();
    }

    private void pass(Source source, Progress progress) {
        long start = start(source);
        long next = Math.max(start, progress.next());
        var cursor = source.cursor();
        // A dropped letter that no kick has counted becomes a finished single, or it would be shown as dead.
        long unkicked = source.ofDeadTopic() ? Math.max(next, progress.kick().end()) : Long.MAX_VALUE;
        var dropped = new TreeSet<>(progress.dropped()).tailSet(start, true);
        var marks = new Cursor.Marks(
                cursor.marks().repeatsBefore(),
                List.copyOf(dropped.headSet(unkicked)),
                cursor.marks().began(),
                List.copyOf(dropped.tailSet(unkicked)));
        var moved = cursor.at(Position.at(next)).with(cursor.totals(), marks);
        source.store(StartOffsets.at(moved, cursor.marks().began().orElse(start)), changes);
        source.jobCounts().imported(changes);
        queue.drops().watch(source);
        if (source.ofDeadTopic()) {
            queue.letters().imported(source, progress.kick(), changes);
        }
    }
}
