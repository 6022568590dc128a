package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.Death;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.RequestChecks;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.coordinator.queue.message.Settlement.Outcome;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Ends the leases of one queue, by a verdict or by expiry. [Slot] has the table of transitions.
final class Settling {
    private static final Death EXHAUSTED = new Death(Death.Cause.ATTEMPTS_EXHAUSTED, "");
    private static final Death EXPIRED = new Death(Death.Cause.LEASE_EXPIRED, "");
    private static final LeaseVerdict AFTER_PAUSE = new LeaseVerdict.Retry(OptionalLong.of(Takes.PAUSE_MILLIS), "");

    private final WorkQueue queue;

    Settling(WorkQueue queue) {
        this.queue = queue;
    }

    /// Returns one outcome for each settlement.
    ///
    /// @param repeated whether these settlements were applied before. Those with a [Claim.Holder] are then skipped,
    ///     because they could affect the holder's next lease of the same records.
    List<Outcome> settle(List<Settlement> settlements, boolean repeated, Changes changes) {
        var outcomes = new ArrayList<Outcome>(settlements.size());
        for (var adjacent : groupAdjacent(settlements)) {
            var joined = join(adjacent);
            if (repeated && joined.claim() instanceof Claim.Holder) {
                adjacent.forEach(each -> outcomes.add(outcomeWithoutSlot(each)));
            } else if (adjacent.size() > 1 && outcome(joined, slotsOf(joined), changes) == Outcome.SETTLED) {
                outcomes.addAll(Collections.nCopies(adjacent.size(), settle(joined, changes)));
            } else {
                adjacent.forEach(each -> outcomes.add(settle(each, changes)));
            }
        }
        return outcomes;
    }

    private Outcome settle(Settlement settlement, Changes changes) {
        var slots = slotsOf(settlement);
        var outcome = outcome(settlement, slots, changes);
        if (outcome == Outcome.SETTLED || settlement.claim() instanceof Claim.Lease) {
            for (var open : slots) {
                if (outcome(settlement, open.slot(), changes) == Outcome.SETTLED) {
                    apply(
                            queue.slots().carve(open, settlement.start().value(), settlement.end(), changes),
                            settlement.verdict(),
                            changes);
                }
            }
        }
        return outcome;
    }

    /// Splits the list into runs of adjacent settlements.
    static List<List<Settlement>> groupAdjacent(List<Settlement> settlements) {
        var groups = new ArrayList<List<Settlement>>();
        int from = 0;
        for (int to = 1; to <= settlements.size(); to++) {
            if (to == settlements.size()
                    || !continues(settlements.get(to - 1), settlements.get(to))
                    || settlements.get(to).end() - settlements.get(from).start().value() > Integer.MAX_VALUE) {
                groups.add(settlements.subList(from, to));
                from = to;
            }
        }
        return groups;
    }

    private static boolean continues(Settlement one, Settlement next) {
        return one.end() == next.start().value()
                && one.claim().equals(next.claim())
                && one.partition().equals(next.partition())
                && one.verdict().equals(next.verdict());
    }

    static Settlement join(List<Settlement> adjacent) {
        var first = adjacent.getFirst();
        int count = (int) (adjacent.getLast().end() - first.start().value());
        return new Settlement(first.claim(), first.partition(), first.start(), count, first.verdict());
    }

    List<OpenSlot> slotsOf(Settlement settlement) {
        return queue.source(settlement.partition())
                .map(source -> source.slots(settlement.start().value(), settlement.end()))
                .orElse(List.of());
    }

    /// Whether each record of the settlement is in one of the slots.
    static boolean covers(List<OpenSlot> slots, Settlement settlement) {
        long covered = 0;
        for (var open : slots) {
            covered += Math.min(open.end(), settlement.end())
                    - Math.max(open.start(), settlement.start().value());
        }
        return covered == settlement.count();
    }

    private Outcome outcome(Settlement settlement, List<OpenSlot> slots, Changes changes) {
        var worst = covers(slots, settlement) ? Outcome.SETTLED : outcomeWithoutSlot(settlement);
        for (var open : slots) {
            var each = outcome(settlement, open.slot(), changes);
            worst = each.compareTo(worst) > 0 ? each : worst;
        }
        return worst;
    }

    private Outcome outcome(Settlement settlement, Slot slot, Changes changes) {
        var outcome = outcome(settlement.claim(), slot);
        boolean isTooLate = Attempts.isHeldTooLong(slot, settlement.verdict(), changes)
                || (isHandedOver(changes) && finishes(settlement.verdict()));
        return outcome == Outcome.SETTLED && isTooLate ? Outcome.STALE : outcome;
    }

    /// The outcome that a settlement of this slot would have.
    Outcome outcome(Claim claim, Slot slot) {
        boolean matches = switch (claim) {
            case Claim.Lease(var incarnation, var number) ->
                incarnation == queue.meta().incarnation() && queue.rules().isLatest(number, slot);
            case Claim.Holder(var name) ->
                slot.isHeld()
                        && slot.lease()
                                .filter(lease ->
                                        !lease.ofMover() && lease.holder().equals(name))
                                .isPresent();
        };
        if (!matches) {
            return Outcome.STALE;
        }
        if (slot.state() instanceof Slot.Pending) {
            return Outcome.PENDING;
        }
        return slot.lease().isPresent() ? Outcome.SETTLED : Outcome.ALREADY_SETTLED;
    }

    private Outcome outcomeWithoutSlot(Settlement settlement) {
        if (settlement.claim() instanceof Claim.Holder) {
            // A holder names no lease. As in Kafka, only the records before the first unfinished one count as settled.
            long start = queue.source(settlement.partition()).map(Source::start).orElse(0L);
            return settlement.end() <= start ? Outcome.ALREADY_SETTLED : Outcome.STALE;
        }
        var cursor = queue.source(settlement.partition()).map(Source::cursor);
        boolean finished = cursor.isPresent()
                && settlement.claim() instanceof Claim.Lease(var incarnation, var number)
                && incarnation == queue.meta().incarnation()
                && number > cursor.get().generation()
                && number <= cursor.get().serial()
                && settlement.end()
                        <= queue.source(settlement.partition()).orElseThrow().reach();
        return finished && !endsParkedJob(settlement) ? Outcome.ALREADY_SETTLED : Outcome.STALE;
    }

    /// Whether the settlement would finish a parked job. It is stale then, because the job will run again (Q2). A
    /// `Retry` counts as already settled instead, because a page keeps no lease numbers to check it against.
    private boolean endsParkedJob(Settlement settlement) {
        var pages = queue.source(settlement.partition()).orElseThrow().pages();
        return finishes(settlement.verdict())
                && pages.jobsBetween(settlement.start().value(), settlement.end()) > 0;
    }

    /// Whether the other site may already count the open jobs as unfinished. None of them may end here then (Y10). A
    /// queue that runs is none that the demotion has paused.
    boolean isHandedOver(Changes changes) {
        return changes.site().hasHandedOver() && queue.settings().paused();
    }

    private static boolean finishes(LeaseVerdict verdict) {
        return verdict instanceof LeaseVerdict.Done || verdict instanceof LeaseVerdict.Bury;
    }

    /// Applies a verdict to a whole slot whose lease is valid.
    void apply(OpenSlot open, LeaseVerdict verdict, Changes changes) {
        var lease = open.lease();
        var slot = open.resumed();
        if (verdict instanceof LeaseVerdict.Unreadable) {
            open.source().failedReads().failed(open, changes);
        } else if (!lease.ofMover() && !(verdict instanceof LeaseVerdict.GiveBack)) {
            open.source().failedReads().delivered(open);
        }
        switch (verdict) {
            case LeaseVerdict.Done _ -> complete(open, changes);
            case LeaseVerdict.Gone _ -> open.source().jobCounts().missing(open, changes);
            case LeaseVerdict.Retry retry -> retry(open, slot.withCrashes(0), retry, changes);
            case LeaseVerdict.Lost(var retry) -> retry(open, Attempts.crashed(slot, queue), retry, changes);
            case LeaseVerdict.Bury(var reason) ->
                die(open, slot.settled(Slot.READY, slot.attempts()), new Death(Death.Cause.BURIED, reason), changes);
            case LeaseVerdict.GiveBack(var call) -> giveBack(open, slot, call, changes);
            case LeaseVerdict.Unreadable _ when lease.ofMover() -> apply(open, AFTER_PAUSE, changes);
            case LeaseVerdict.Unreadable(var call) -> {
                queue.takes().pause(open.source(), changes);
                giveBack(open, slot, call, changes);
            }
            case LeaseVerdict.Extend(var wished, var _) -> {
                long millis = wished.orElse(lease.millis());
                // Store the duration only if it has grown. A new coordinator restarts the lease with it.
                var longest = lease.lastingAtLeast(millis);
                var extended = open.with(slot.resumed(longest), changes.nowMillis() + millis);
                queue.slots().replace(open, extended.with(open.recipients().delivered()), changes);
            }
        }
        changes.mayEndPart();
    }

    private void giveBack(OpenSlot open, Slot slot, Optional<LeaseVerdict.Call> call, Changes changes) {
        if (call.isEmpty()
                || open.lease().ofMover()
                || open.recipients().isOnly(call.get().number())) {
            int attempts = slot.attempts() - (open.lease().ofMover() ? 0 : 1);
            release(open, slot.settled(Slot.READY, attempts), EXHAUSTED, changes);
            return;
        }
        var kept = open.with(open.recipients().without(call.get()));
        queue.slots().replace(open, kept, changes);
        if (kept.recipients().seemsUndelivered() && !open.slot().isHeld()) {
            release(kept, slot.expired(), EXPIRED, changes);
        }
    }

    private void complete(OpenSlot open, Changes changes) {
        if (open.lease().ofMover()) {
            queue.letters().moved(open, changes);
        } else {
            finish(open, Totals.Kind.DONE, changes);
        }
    }

    void finish(OpenSlot open, Totals.Kind kind, Changes changes) {
        queue.slots().free(open, changes);
        open.source().count(kind, open.count(), changes);
    }

    private void retry(OpenSlot open, Slot slot, LeaseVerdict.Retry retry, Changes changes) {
        if (!open.lease().ofMover()) {
            open.source().count(Totals.Kind.RETRIED, open.count(), changes);
        }
        long millis = retry.afterMillis()
                .orElse(Attempts.backoffMillis(
                        queue.settings(), slot.attempts(), Attempts.jitterGroup(open), changes.wallMillis()));
        var state = millis == 0 ? Slot.READY : new Slot.Waiting(changes.wallMillis() + millis, millis);
        // Drop the key, so that a dead letter that cannot be written does not block later jobs with that key.
        var span = open.lease().ofMover() ? slot.span().keyed(Offer.Run.NO_KEY) : slot.span();
        release(
                open,
                slot.with(slot.number(), span).settled(state, slot.attempts()),
                new Death(Death.Cause.ATTEMPTS_EXHAUSTED, retry.reason()),
                changes);
    }

    /// Puts a slot into a state in which nobody holds it, unless its records must die.
    private void release(OpenSlot open, Slot released, Death ifExhausted, Changes changes) {
        if (mustDie(released)) {
            die(open, released, ifExhausted, changes);
        } else {
            long millis = released.state() instanceof Slot.Waiting wait ? wait.millis() : 0;
            queue.slots().replace(open, open.with(released, changes.nowMillis() + millis), changes);
        }
    }

    boolean mustDie(Slot slot) {
        return slot.death().isPresent()
                ? queue.settings().deadTopic().isEmpty()
                : queue.rules().isExhausted(slot, queue.settings());
    }

    private void die(OpenSlot open, Slot slot, Death death, Changes changes) {
        if (queue.settings().deadTopic().isEmpty()) {
            finish(open, Totals.Kind.DEAD, changes);
            return;
        }
        var reason = RequestChecks.cut(death.reason());
        boolean fits = queue.memory().admits(open.count() * QueueMemory.reasonBytes(reason));
        var kept = slot.death().orElse(new Death(death.cause(), fits ? reason : ""));
        queue.slots().replace(open, open.with(slot.dying(kept), changes.nowMillis()), changes);
    }

    /// Ends the leases and waits whose time is over.
    void expire(Changes changes) {
        while (!changes.isLarge()) {
            var due = queue.slots().nextDue();
            if (due.isEmpty() || due.get().dueMillis() > changes.nowMillis()) {
                return;
            }
            var open = due.get();
            var slot = open.slot();
            if (open.slot().isHeld() && !open.lease().ofMover()) {
                open.source().count(Totals.Kind.EXPIRED, open.count(), changes);
                slot = open.recipients().seemsUndelivered() || slot.isAhead() ? slot : Attempts.crashed(slot, queue);
            }
            release(open, slot.expired(), EXPIRED, changes);
            changes.mayEndPart();
        }
    }

    /// Applies a lowered limit of attempts, or the removal of the dead topic, to the records that nobody holds.
    void review(Changes changes) {
        for (var source : queue.sources()) {
            source.slots().forEach(open -> review(open, changes));
            queue.pages().review(source);
        }
    }

    void review(OpenSlot open, Changes changes) {
        if (!open.slot().isHeld() && mustDie(open.slot())) {
            die(open, open.slot(), EXHAUSTED, changes);
            changes.mayEndPart();
        }
    }
}
