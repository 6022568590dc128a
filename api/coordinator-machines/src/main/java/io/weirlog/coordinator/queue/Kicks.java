package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.queue.message.Configurer;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.RequestChecks;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// Answers the kicks of one queue, and corrects its count of dead letters. It runs one [LetterScan] at a time.
///
/// A kick changes nothing until its scan is over. It then stores all of its ranges and its reply in one part (Q12).
/// If the scan takes too long, the reply relies on the stored number of letters. Those beyond the scan are
/// *owed* ([QueueMeta#kicks]), and later scans locate them.
final class Kicks {
    private static final int WAITING_MAX = 1000;
    private static final long REPLY_MILLIS = 5000;

    /// The pause after a recount, as a multiple of its duration. It bounds the load that recounts put on leaders.
    private static final int PAUSE_FACTOR = 4;

    private static final long PAUSE_MILLIS_MIN = 1000;

    private final WorkQueue queue;
    private final Deque<Waiter> waiting = new ArrayDeque<>(0);

    /// The running scan. It serves the first waiting kick, or else locates the owed letters, or else recounts.
    private Optional<LetterScan> scan = Optional.empty();

    private long beganMillis;
    private long lettersBefore;
    private boolean isDisturbed;
    /// The latest complete count. The next one resumes it, so that a growing dead topic is read only once.
    private Optional<LetterScan> lastCount = Optional.empty();
    /// Whether the dead topic or the stored number differs from the latest count. Clients can write letters too.
    private boolean isOutdated;
    private long recountMillis = Long.MIN_VALUE;
    private long tickets;

    private record Waiter(RequestNumber number, QueueRequest.Kick kick, long replyMillis) {}

    Kicks(WorkQueue queue) {
        this.queue = queue;
    }

    /// Enqueues a kick. The caller must call [#advance] in the same step.
    void kick(RequestNumber number, QueueRequest.Kick kick, Changes changes) {
        if (waiting.size() >= WAITING_MAX) {
            changes.reply(number, busy("%d other kicks are waiting".formatted(waiting.size())));
        } else {
            scan = scan.filter(_ -> !waiting.isEmpty());
            waiting.addLast(new Waiter(number, kick, changes.nowMillis() + REPLY_MILLIS));
        }
    }

    private Optional<QueueReply> replyWithoutScan(QueueRequest.Kick kick) {
        return queue.meta()
                .applied(kick.request())
                .<QueueReply>map(applied -> new QueueReply.Kicked(applied.kicked()))
                .or(() -> refusal(kick));
    }

    private Optional<QueueReply> refusal(QueueRequest.Kick kick) {
        if (queue.settings().deadTopic().isEmpty()) {
            return Optional.of(RequestChecks.invalid("queue '%s' has no dead topic".formatted(queue.name())));
        }
        if (kick.redrives()) {
            return Optional.empty();
        }
        long left = kicked(true) + owed(true);
        if (left == 0 && kick.single().isPresent() && owed(false) > 0) {
            return Optional.of(busy("an earlier kick is still looking for its letters"));
        }
        return left > 0 ? Optional.of(busy("a redrive has %d letters left".formatted(left))) : Optional.empty();
    }

    private long owed(boolean redrives) {
        return queue.meta().letterState().owed().redrives() == redrives
                ? queue.meta().kicks()
                : 0;
    }

    private long kicked(boolean redrives) {
        return queue.deadSources()
                .map(source -> source.cursor().kick())
                .filter(range -> range.redrives() == redrives)
                .mapToLong(KickRange::letters)
                .sum();
    }

    QueueReply busy(String why) {
        return new QueueReply.Refused(
                QueueError.BUSY, "queue '%s' cannot kick now: %s; try again later".formatted(queue.name(), why));
    }

    /// Requests a recount, because the number of dead letters may have changed other than by a death or a kick.
    void recount(Changes changes) {
        var meta = queue.meta();
        isDisturbed = true;
        lastCount = Optional.empty();
        if (meta.letterState().counted()) {
            queue.store(meta.with(meta.letterState().withCounted(false)), changes);
        }
    }

    /// Notes the end of a partition of the dead topic.
    void follow(Source source, long end) {
        long counted = lastCount.flatMap(count -> count.reached(source)).orElse(0L);
        isOutdated |= end > Math.max(counted, LetterScan.firstUnkicked(source));
    }

    /// Notes a new letter, which the latest count may have seen already.
    void died() {
        isOutdated = true;
    }

    /// Stores whether the letters that the next complete scan misses were deleted.
    void markTrimmed(boolean trimmed, Changes changes) {
        var state = queue.meta().letterState();
        if (state.trimmed() != trimmed) {
            queue.store(queue.meta().with(state.withDeleted(state.deleted(), trimmed)), changes);
        }
    }

    private void countDeleted(LetterScan over, Changes changes) {
        var meta = queue.meta();
        var state = meta.letterState();
        if (state.trimmed() && over.isComplete()) {
            long missing = Math.max(0, lettersBefore + meta.kicks() - over.found());
            // A deletion during the scan may have removed letters that it had counted, so the next scan counts too.
            queue.store(meta.with(state.withDeleted(state.deleted() + missing, isDisturbed)), changes);
        }
    }

    private boolean wantsRecount() {
        return queue.settings().deadTopic().isPresent()
                && (isOutdated || !queue.meta().letterState().counted());
    }

    long nextMillis(long nowMillis) {
        return scan.map(running -> Math.min(running.nextMillis(), replyMillis(running)))
                .orElse(wantsRecount() ? Math.max(nowMillis, recountMillis) : Long.MAX_VALUE);
    }

    /// A kick waits for its scan if the stored number of letters cannot be trusted, as after a restore.
    private long replyMillis(LetterScan running) {
        var meta = queue.meta();
        return !waiting.isEmpty() && (meta.letterState().counted() || lettersBefore + meta.kicks() > running.found())
                ? waiting.getFirst().replyMillis()
                : Long.MAX_VALUE;
    }

    void offered(Demand demand, Offer offer, Changes changes) {
        scan.ifPresent(running -> running.offered(demand, offer, changes));
    }

    void advance(Changes changes) {
        scan = scan.filter(LetterScan::isCurrent).or(() -> begin(changes));
        while (scan.isPresent()
                && (scan.get().isOver(changes.nowMillis()) || replyMillis(scan.get()) <= changes.nowMillis())) {
            finish(scan.get(), changes);
            scan = begin(changes);
        }
        scan.ifPresent(running -> running.demand(changes));
    }

    private Optional<LetterScan> begin(Changes changes) {
        waiting.removeIf(waiter -> {
            var reply = replyWithoutScan(waiter.kick());
            reply.ifPresent(known -> changes.reply(waiter.number(), known));
            return reply.isPresent();
        });
        if (waiting.isEmpty()
                && queue.meta().kicks() == 0
                && !(wantsRecount() && recountMillis <= changes.nowMillis())) {
            return Optional.empty();
        }
        var meta = queue.meta();
        long goal = meta.kicks() > 0 ? meta.kicks() : Long.MAX_VALUE;
        if (!waiting.isEmpty()) {
            var kick = waiting.getFirst().kick();
            goal = meta.kicks() + Math.clamp(kick.count() - takenOver(kick), 0, Long.MAX_VALUE - meta.kicks());
        }
        beganMillis = changes.nowMillis();
        lettersBefore = meta.letters();
        isDisturbed = false;
        if (waiting.isEmpty() && meta.kicks() == 0) {
            var resumed = lastCount.filter(count -> count.resume(beganMillis));
            lastCount = Optional.empty();
            if (resumed.isPresent()) {
                return resumed;
            }
        }
        // The bitwise complement keeps these tickets apart from those of the feed.
        var begun = new LetterScan(queue, goal, () -> ~(meta.incarnation() + tickets++), beganMillis);
        if (waiting.isEmpty() && meta.kicks() > 0) {
            begun.restrictTo(meta.letterState().owed().ends());
        }
        single().ifPresent(last -> begun.restrictTo(List.of(new LetterState.Place(last.partition(), last.end()))));
        return Optional.of(begun);
    }

    private Optional<QueueRequest.Single> single() {
        return Optional.ofNullable(waiting.peekFirst())
                .flatMap(first -> first.kick().single());
    }

    /// Returns how many already kicked letters a redrive takes over: those that have reached no worker.
    private long takenOver(QueueRequest.Kick kick) {
        return kick.redrives() ? kicked(false) + owed(false) : 0;
    }

    private void finish(LetterScan over, Changes changes) {
        if (single().isPresent()) {
            var waiter = waiting.removeFirst();
            changes.reply(waiter.number(), SingleKicks.kick(queue, waiter.kick(), over, changes));
            return;
        }
        if (!waiting.isEmpty() || queue.meta().kicks() == 0) {
            countDeleted(over, changes);
        }
        var meta = queue.meta();
        if (!waiting.isEmpty()) {
            answer(waiting.removeFirst(), over, changes);
        } else if (meta.kicks() > 0) {
            storeRanges(over, meta.letterState().owed().redrives(), Optional.empty(), changes);
            queue.letters().store(meta.letters(), unlocated(over, meta.kicks()), changes);
            recount(changes);
        } else {
            recountMillis = changes.nowMillis()
                    + Math.max(PAUSE_MILLIS_MIN, PAUSE_FACTOR * (changes.nowMillis() - beganMillis));
            if (over.isComplete()) {
                lastCount = Optional.of(over).filter(_ -> !isDisturbed);
                // Deaths keep a trusted number right, so only an exact count replaces it.
                isOutdated = !isExact();
                if (isExact() || !meta.letterState().counted()) {
                    storeCount(over.found(), changes);
                }
            }
        }
    }

    private static long unlocated(LetterScan over, long expected) {
        return over.isComplete() ? 0 : Math.max(0, Math.min(over.goal(), expected) - over.found());
    }

    private void answer(Waiter waiter, LetterScan over, Changes changes) {
        var meta = queue.meta();
        var kick = waiter.kick();
        long rest = unlocated(over, lettersBefore + meta.kicks());
        long added = over.found() + rest - meta.kicks();
        long count = Math.max(0, takenOver(kick) + added);
        if (count == 0
                && rest == 0
                && !meta.letterState().counted()
                && over.trouble().isPresent()) {
            changes.reply(waiter.number(), busy(over.trouble().get()));
            return;
        }
        queue.store(meta.remembering(kick.request(), count), changes);
        changes.reply(waiter.number(), new QueueReply.Kicked(count));
        storeRanges(over, kick.redrives(), kick.redriver(), changes);
        if (over.isComplete()) {
            storeCount(0, changes);
        } else {
            queue.letters().store(Math.max(0, meta.letters() - added), rest, changes);
            if (added > meta.letters()) {
                recount(changes);
            }
        }
    }

    private void storeRanges(LetterScan over, boolean redrives, Optional<Configurer> redriver, Changes changes) {
        over.counted().forEach(each -> queue.letters().kick(each, redrives, changes));
        var owed = over.trouble().isPresent()
                ? new LetterState.Owed(redrives, over.unfinished())
                : LetterState.Owed.ANYWHERE;
        queue.store(queue.meta().with(queue.meta().letterState().afterKick(owed, redriver)), changes);
    }

    /// Stores the scan's count. A dead letter written during the scan may count twice, so another scan follows then.
    private void storeCount(long unkicked, Changes changes) {
        var meta = queue.meta();
        long deaths = Math.max(0, meta.letters() - lettersBefore);
        var counted = meta.with(meta.letterState().withCounted(isExact())).withLetters(unkicked + deaths, 0);
        if (!counted.equals(meta)) {
            queue.store(counted, changes);
        }
    }

    private boolean isExact() {
        return queue.meta().letters() <= lettersBefore && !isDisturbed && !isCopying();
    }

    private boolean isCopying() {
        return queue.slots().hasPending()
                && queue.sources().stream()
                        .flatMap(source -> source.slots().stream())
                        .anyMatch(open -> open.slot().state() instanceof Slot.Pending
                                && open.lease().ofMover());
    }

    /// Answers the waiting kicks of a queue that is deleted.
    void refuseAll(QueueReply.Refused refusal, Changes changes) {
        waiting.forEach(waiter -> changes.reply(waiter.number(), refusal));
        waiting.clear();
    }
}
