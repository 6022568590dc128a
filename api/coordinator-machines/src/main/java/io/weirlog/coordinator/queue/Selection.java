package io.weirlog.coordinator.queue;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.QueueRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Chooses and leases the records of one take.
///
/// It visits the sources by priority. In each it takes retries first, and then new jobs. The prompt jobs come first in
/// its answer, and the rest is leased ahead.
final class Selection {
    /// When retries have filled this many takes in a row, each [Supply] in turn goes first. Jobs that keep failing
    /// would otherwise starve all later ones.
    private static final int CROWDED_TAKES_MAX = 16;

    private static final List<Supply> SUPPLIES = List.of(Supply.values());

    private enum Supply {
        READY_SLOTS,
        PARKED_RETRIES,
        NEW_JOBS
    }

    private final WorkQueue queue;
    private final QueueRequest.Take take;
    private final Slot.Lease lease;
    private final Changes changes;
    private final List<LeasedRange> ranges = new ArrayList<>();
    /// The read order of each topic's partitions; empty for a topic that has not gained partitions.
    private final Map<TopicId, Optional<Growths.Merge>> merges = new HashMap<>();

    private long jobsLeft;
    private long promptLeft;
    /// The index of the first range that is leased ahead, or else the number of ranges.
    private int firstAhead;

    private long bytesLeft;
    private long room;
    private boolean isEmpty = true;

    private Selection(WorkQueue queue, QueueRequest.Take take, long leaseMillis, Changes changes) {
        this.queue = queue;
        this.take = take;
        this.changes = changes;
        this.lease = new Slot.Lease(
                take.request(), take.holder(), leaseMillis, false, OptionalLong.of(changes.wallMillis()), false);
        this.jobsLeft = Math.min(take.wish().jobsMax(), QueueLimits.JOBS_MAX);
        this.bytesLeft = take.wish().bytesMax();
        this.room = queue.room();
        this.promptLeft = take.wish().promptJobs();
        limitAhead(Attempts.survivesCrash(0, queue.settings()));
    }

    static List<LeasedRange> lease(WorkQueue queue, QueueRequest.Take take, long leaseMillis, Changes changes) {
        return new Selection(queue, take, leaseMillis, changes).select();
    }

    private List<LeasedRange> select() {
        var candidates = queue.candidates();

        var served = new LinkedHashMap<Source, Long>();
        int priorityMin = Integer.MIN_VALUE;
        var source = candidates.isEmpty() ? null : candidates.first();
        for (; source != null && jobsLeft > 0 && source.priority() >= priorityMin; source = candidates.higher(source)) {
            var ahead = source.lookahead();
            if (mayServe(source)) {
                int before = ranges.size();
                serve(source);
                if (ranges.size() > before) {
                    served.put(source, queue.serial());
                }
                if (ahead.isExpected() && ahead.isEmpty() && roomIn(source) > 0) {
                    priorityMin = source.priority();
                }
            }
            boolean mayOpen = (ahead.isExpected() || !ahead.isEmpty())
                    && (!source.ofDeadTopic() || queue.letters().room(source) > 0);
            if (!mayOpen && source.firstReady().isEmpty() && !source.pages().hasReady()) {
                candidates.remove(source);
            }
        }
        served.forEach(Source::served);
        if (ranges.size() > 1) {
            // Readers expect the ranges of a partition together and ascending.
            var places = new HashMap<TopicPartition, Integer>();
            ranges.forEach(range -> places.putIfAbsent(range.partition(), places.size()));
            var order = Comparator.comparing((LeasedRange range) -> places.getOrDefault(range.partition(), 0))
                    .thenComparing(LeasedRange::start);
            ranges.subList(0, firstAhead).sort(order);
            ranges.subList(firstAhead, ranges.size()).sort(order);
        }
        return ranges;
    }

    /// The take ends at a job that it cannot lease ahead. Passing that job would let later ones overtake it.
    private void limitAhead(boolean isAllowed) {
        jobsLeft = isAllowed ? jobsLeft : Math.min(jobsLeft, promptLeft);
    }

    private void serve(Source source) {
        int first =
                source.crowdedTakes() < CROWDED_TAKES_MAX ? 0 : Math.floorMod(source.crowdedTakes(), SUPPLIES.size());
        for (int i = 0; i < SUPPLIES.size(); i++) {
            switch (SUPPLIES.get((first + i) % SUPPLIES.size())) {
                case READY_SLOTS -> leaseReady(source);
                case PARKED_RETRIES -> leaseParked(source, true);
                case NEW_JOBS -> {
                    source.setCrowded(first > 0 || jobsLeft == 0);
                    leaseParked(source, false);
                    openOffered(source);
                }
            }
        }
    }

    private boolean mayServe(Source source) {
        var partitions = take.wish().partitions();
        return (partitions.isEmpty() || partitions.get().contains(source.partition()))
                && Admission.admits(take.wish(), source)
                && !queue.takes().isPaused(source)
                && !source.awaitsRestore();
    }

    private void leaseReady(Source source) {
        boolean passes = take.wish().withoutSuspects();
        for (var next = source.firstReady(passes); next.isPresent() && jobsLeft > 0; next = source.firstReady(passes)) {
            var open = next.get();
            if (open.slot().isSuspect()) {
                jobsLeft = isEmpty ? 1 : 0;
            }
            limitAhead(Attempts.allowsAhead(open.slot(), queue.settings()));
            long count = reserve(open.span(), open.count(), false);
            if (count > 0) {
                grant(queue.slots().carve(open, open.start(), open.start() + count, changes));
            }
        }
    }

    private void leaseParked(Source source, boolean retries) {
        var pages = source.pages();
        while (jobsLeft > 0 && pages.firstReady(retries).isPresent() && parkedRoomIn(source, retries) > 0) {
            var parked = pages.firstReady(retries).orElseThrow();
            limitAhead(Attempts.allowsAhead(parked.first(), queue.settings()));
            long count =
                    reserve(parked.first().span(), Math.min(parked.available(), parkedRoomIn(source, retries)), false);
            if (count > 0) {
                room -= count;
                grant(queue.parking().reopen(parked, count, changes));
            }
        }
    }

    private void openOffered(Source source) {
        while (jobsLeft > 0 && !source.lookahead().isEmpty() && roomIn(source) > 0) {
            var merge = merges.computeIfAbsent(
                    source.partition().topicId(), _ -> queue.growths().merge(source));
            var next = merge.isPresent() ? merge.get().next(source) : Optional.of(source);
            if (next.isEmpty() || !openFirst(next.get())) {
                return;
            }
            queue.feed().consumed(next.get(), changes);
            merge.ifPresent(order -> order.update(next.get()));
        }
    }

    /// Leases or parks the source's first offered records. Returns false if there is no memory for that.
    private boolean openFirst(Source source) {
        var first = source.lookahead().first(source);
        // After a topic has gained partitions, the cursor may have to pass jobs that this take cannot get, to reach
        // later ones.
        boolean serves = mayServe(source) && roomIn(source) > 0;
        if (!serves
                || queue.rules().mustWait(first.keyHash(), source, queue.pages().keys())) {
            // Stop after the first run: a kick's end and the order of a grown topic are known only that far.
            long jobsMax = source.ofDeadTopic() || queue.growths().concerns(source)
                    ? Math.min(source.lookahead().firstRun().end().value() - first.start(), passable(source))
                    : Long.MAX_VALUE;
            boolean passed = new Deferral(queue, source, serves).run(jobsMax, changes);
            room = queue.room();
            return passed;
        }
        if (source.hasKeyBefore(first)) {
            open(source, first);
            changes.mayEndPart();
        } else {
            gather(source, first).ifPresent(span -> grant(open(source, span)));
        }
        return true;
    }

    /// Joins adjacent runs of one epoch, so that a take of many small batches needs one slot.
    private Optional<Slot.Span> gather(Source source, Slot.Span first) {
        var ahead = source.lookahead();
        long countMax = roomIn(source);
        long count = 0;
        long bytes = 0;
        for (var run = first; ; run = ahead.first(source)) {
            boolean joins = count == 0
                    || (run.start() == first.start() + count
                            && run.epoch().equals(first.epoch())
                            && first.keyHash() == Offer.Run.NO_KEY
                            && run.keyHash() == Offer.Run.NO_KEY);
            long more = joins
                    ? reserve(
                            run,
                            Math.min(run.count(), countMax - count),
                            take.wish().wholeBatches())
                    : 0;
            count += more;
            bytes += more * run.bytesEach();
            ahead.dropBefore(first.start() + count);
            if (more < run.count() || ahead.isEmpty()) {
                break;
            }
        }
        return count == 0
                ? Optional.empty()
                : Optional.of(new Slot.Span(
                        first.partition(),
                        first.generation(),
                        first.start(),
                        (int) count,
                        first.epoch(),
                        (int) Math.ceilDiv(bytes, count),
                        first.timestampMillis(),
                        first.keyHash()));
    }

    /// Returns how many of `available` records the take gets, and deducts them. The take is complete if some are left.
    private long reserve(Slot.Span span, long available, boolean whole) {
        long fitting = Math.min(jobsLeft, Math.max(isEmpty ? 1 : 0, bytesLeft / span.bytesEach()));
        long count = whole && fitting > 0 ? available : Math.min(available, fitting);
        jobsLeft = count < available ? 0 : Math.max(0, jobsLeft - count);
        bytesLeft -= count * span.bytesEach();
        isEmpty = isEmpty && count == 0;
        return count;
    }

    private long roomIn(Source source) {
        return Math.min(queue.fairness().unreadRoomIn(source, room), passable(source));
    }

    private long parkedRoomIn(Source source, boolean retries) {
        return retries
                ? queue.fairness().retryRoomIn(source, room)
                : queue.fairness().firstAttemptRoomIn(source, room);
    }

    /// The number of consecutive jobs that the source's cursor may pass.
    private long passable(Source source) {
        return source.ofDeadTopic() ? queue.letters().room(source) : Long.MAX_VALUE;
    }

    private OpenSlot open(Source source, Slot.Span span) {
        queue.feed().pass(source, span, changes);
        room -= span.count();
        return queue.slots().open(source, span, changes);
    }

    private void grant(OpenSlot open) {
        if (promptLeft > 0 && open.count() > promptLeft) {
            long from = open.start() + promptLeft;
            grant(queue.slots().carve(open, open.start(), from, changes));
            grant(open.source().slots(from, open.end()).getFirst());
            return;
        }
        boolean ahead = promptLeft == 0;
        var joined = ranges.size() == (ahead ? firstAhead : 0)
                ? Optional.<LeasedRange>empty()
                : Attempts.join(queue, ranges.getLast(), open, changes);
        if (joined.isPresent()) {
            ranges.set(ranges.size() - 1, joined.get());
        } else {
            ranges.add(queue.lease(open, ahead ? lease.asAhead() : lease, Recipients.of(take.call()), changes));
        }
        if (!ahead) {
            promptLeft -= open.count();
            firstAhead = ranges.size();
        }
    }
}
