package io.weirlog.coordinator.queue;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.Timetable;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueDescription;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.coordinator.queue.message.TopicRights;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/// The waiting takes of one queue, served in the order of arrival.
final class Takes {
    /// Other queues and machines free memory without an event for this queue, so a queue without memory checks again.
    static final long MEMORY_CHECK_MILLIS = 250;
    /// A partition that could not be read is left out for this time.
    static final long PAUSE_MILLIS = 500;

    private final WorkQueue queue;
    private final Map<UUID, Waiter> waiting = new LinkedHashMap<>();
    private final Timetable<UUID> deadlines = new Timetable<>();
    private final Timetable<TopicPartition> pauses = new Timetable<>();
    private final Admission admission = new Admission();

    private record Waiter(RequestNumber number, QueueRequest.Take take, List<Settlement.Outcome> outcomes) {}

    Takes(WorkQueue queue) {
        this.queue = queue;
    }

    Admission admission() {
        return admission;
    }

    int waiting() {
        return waiting.size();
    }

    boolean anyWaits(Predicate<QueueRequest.Take> which) {
        return waiting.values().stream().map(Waiter::take).anyMatch(which);
    }

    void pause(Source source, Changes changes) {
        pauses.set(source.partition(), changes.nowMillis() + PAUSE_MILLIS);
    }

    boolean isPaused(Source source) {
        return pauses.atMillis(source.partition()).isPresent();
    }

    long nextMillis(long nowMillis) {
        long next = Math.min(
                deadlines.nextMillis().orElse(Long.MAX_VALUE),
                pauses.nextMillis().orElse(Long.MAX_VALUE));
        boolean lacksMemory = !waiting.isEmpty()
                && !queue.candidates().isEmpty()
                && queue.fairness().limit().equals(Optional.of(QueueDescription.Limit.MEMORY));
        return lacksMemory ? Math.min(next, nowMillis + MEMORY_CHECK_MILLIS) : next;
    }

    /// Enqueues a take. The caller must call [#serve] in the same step.
    void take(RequestNumber number, QueueRequest.Take take, Changes changes) {
        var earlier = waiting.get(take.request());
        if (earlier == null && take.wish().waitMillis() > 0 && waiting.size() >= QueueLimits.WAITING_TAKES_MAX) {
            changes.reply(
                    number,
                    new QueueReply.Refused(
                            QueueError.BUSY,
                            "queue '%s' has %d waiting takes: try again later"
                                    .formatted(queue.name(), waiting.size())));
            return;
        }
        boolean repeated =
                earlier != null || !queue.slots().leasedBy(take.request()).isEmpty();
        var waiter = new Waiter(number, take, queue.settling().settle(take.settlements(), repeated, changes));
        endWait(take.request(), changes);
        var leased = repeated ? queue.slots().leasedBy(take.request()) : List.<OpenSlot>of();
        if (leased.isEmpty() && admission.correction(take.wish()).isPresent()) {
            answer(waiter, List.of(), changes);
        } else if (leased.isEmpty()) {
            admission.arrived(take.wish(), changes.nowMillis());
            waiting.put(take.request(), waiter);
            deadlines.set(
                    take.request(),
                    changes.nowMillis() + Math.min(take.wish().waitMillis(), QueueLimits.WAIT_MILLIS_MAX));
        } else {
            repeat(waiter, leased, changes);
        }
    }

    /// Answers a retried take with its earlier leases. They are restarted, because the worker may get them only now.
    private void repeat(Waiter waiter, List<OpenSlot> leased, Changes changes) {
        leased.sort(Comparator.comparing((OpenSlot open) -> open.lease().ahead())
                .thenComparing(OpenSlot::source, Source.SERVING_ORDER)
                .thenComparingLong(OpenSlot::start));
        var ranges = new ArrayList<LeasedRange>();
        long leaseMillis = Long.MAX_VALUE;
        for (var open : leased) {
            var restarted =
                    open.with(open.slot(), changes.nowMillis() + open.lease().millis());
            var recipients = open.recipients().with(waiter.take().call());
            queue.slots().replace(open, restarted.with(recipients), changes);
            ranges.add(queue.range(open.slot()));
            leaseMillis = Math.min(leaseMillis, open.lease().millis());
        }
        changes.reply(
                waiter.number(),
                new QueueReply.Taken(
                        waiter.outcomes(), ranges, leaseMillis, queue.feed().expectsOffers()));
    }

    /// Leases records to the takes that can get some, and ends the waits whose time is over.
    void serve(Changes changes) {
        pauses.due(changes.nowMillis()).forEach(pauses::remove);
        if (admission.follow(queue.settings())) {
            List.copyOf(waiting.values()).stream()
                    .map(Waiter::take)
                    .filter(take -> admission.correction(take.wish()).isPresent())
                    .forEach(take -> endWait(take.request(), changes));
        }
        // If one take got no jobs, other takes with the same rights get none either.
        var unserved = new HashSet<TopicRights>();
        for (var line = waiting.values().iterator();
                line.hasNext()
                        && !queue.settings().paused()
                        && !queue.candidates().isEmpty(); ) {
            var waiter = line.next();
            var limited = waiter.take()
                    .wish()
                    .rights()
                    .filter(rights -> !rights.refused().isEmpty());
            if (limited.filter(unserved::contains).isPresent()) {
                continue;
            }
            var ranges = queue.drops()
                    .withoutDropped(() -> Selection.lease(queue, waiter.take(), leaseMillis(waiter), changes), changes);
            if (!ranges.isEmpty()) {
                line.remove();
                answer(waiter, ranges, changes);
            } else if (waiter.take().wish().partitions().isEmpty()
                    && !waiter.take().wish().withoutSuspects()) {
                if (limited.isEmpty()) {
                    break; // No partition has a record for the later takes either.
                }
                unserved.add(limited.get());
            }
        }
        deadlines.due(changes.nowMillis()).forEach(request -> endWait(request, changes));
    }

    void endWait(UUID request, Changes changes) {
        var waiter = waiting.remove(request);
        if (waiter != null) {
            answer(waiter, List.of(), changes);
        }
    }

    void withdraw(UUID request, long call, Changes changes) {
        var waiter = waiting.get(request);
        if (waiter != null && waiter.take().call() == call) {
            endWait(request, changes);
        }
        var giveBack = new LeaseVerdict.GiveBack(Optional.of(new LeaseVerdict.Call(call, false)));
        for (var open : queue.slots().leasedBy(request)) {
            queue.settling().apply(open, giveBack, changes);
        }
    }

    void giveBackAfter(UUID received, Changes changes) {
        var last = new UUID(received.getMostSignificantBits(), Long.MAX_VALUE);
        waiting.keySet().stream()
                .filter(request -> request.compareTo(received) > 0 && request.compareTo(last) <= 0)
                .toList()
                .forEach(request -> endWait(request, changes));
        for (var open : queue.slots().leasedBetween(received, last)) {
            queue.settling().apply(open, LeaseVerdict.GIVE_BACK, changes);
        }
    }

    void settleHeld(QueueRequest.SettleHeld held, Changes changes) {
        var only = held.partitions();
        for (var open : queue.slots().leasedTo(held.holder())) {
            if (only.isEmpty() || only.get().contains(open.source().partition())) {
                queue.settling().apply(open, held.verdict(), changes);
            }
        }
        if (held.verdict() instanceof LeaseVerdict.Extend) {
            return;
        }
        for (var waiter : List.copyOf(waiting.values())) {
            var wished = waiter.take().wish().partitions();
            if (waiter.take().holder().equals(held.holder())
                    && (only.isEmpty() || wished.isEmpty() || !Collections.disjoint(only.get(), wished.get()))) {
                endWait(waiter.take().request(), changes);
            }
        }
    }

    /// Answers the waiting takes of a queue that is deleted.
    void refuseAll(QueueReply.Refused refusal, Changes changes) {
        waiting.values().forEach(waiter -> changes.reply(waiter.number(), refusal));
        waiting.clear();
    }

    private void answer(Waiter waiter, List<LeasedRange> ranges, Changes changes) {
        deadlines.remove(waiter.take().request());
        changes.reply(
                waiter.number(),
                new QueueReply.Taken(
                        waiter.outcomes(),
                        ranges,
                        leaseMillis(waiter),
                        queue.feed().expectsOffers(),
                        admission.correction(waiter.take().wish())));
    }

    private long leaseMillis(Waiter waiter) {
        return waiter.take().wish().leaseMillis().orElse(queue.settings().leaseMillis());
    }
}
