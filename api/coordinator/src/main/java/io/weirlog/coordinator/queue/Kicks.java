package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.RequestNumber;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// Answers the kicks of one queue, and corrects its number of letters. It runs one [LetterScan] at a time.
///
/// A kick changes nothing until its scan is over. It then stores all of its ranges and its reply in one part (Q12).
final class Kicks {
    private static final int WAITING_MAX = 16;

    /// Recounts pause this many times as long as they take, which bounds their share of the leaders' time.
    private static final int PAUSE_FACTOR = 4;

    private static final long PAUSE_MILLIS_MIN = 1000;

    private final WorkQueue queue;
    private final Deque<Waiter> waiting = new ArrayDeque<>(0);

    /// The scan serves the first waiting kick, or else the rest of a kick from feature level 3, or else a recount.
    private Optional<LetterScan> scan = Optional.empty();

    private long beganMillis;
    private long lettersBefore;
    private boolean isDisturbed;
    private long recountMillis = Long.MIN_VALUE;
    private long tickets;

    private record Waiter(RequestNumber number, QueueRequest.Kick kick) {}

    Kicks(WorkQueue queue) {
        this.queue = queue;
    }

    /// Puts a kick in line; [#advance] follows in the same step.
    void kick(RequestNumber number, QueueRequest.Kick kick, Changes changes) {
        if (!queue.hasControls()) {
            changes.reply(number, replyWithoutScan(kick).orElseGet(() -> kickByCount(kick, changes)));
        } else if (waiting.size() >= WAITING_MAX) {
            changes.reply(number, busy("%d other kicks are waiting".formatted(waiting.size())));
        } else {
            scan = scan.filter(_ -> !waiting.isEmpty());
            waiting.addLast(new Waiter(number, kick));
        }
    }

    /// Version 0.3.0 may load this state, and knows only a count.
    private QueueReply kickByCount(QueueRequest.Kick kick, Changes changes) {
        var meta = queue.meta();
        long count = Math.min(kick.count(), meta.letters());
        queue.store(
                meta.withLetters(meta.letters() - count, meta.kicks() + count).remembering(kick.request(), count),
                changes);
        queue.deadSources().forEach(source -> queue.feed().restart(source, changes));
        return new QueueReply.Kicked(count);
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
            return queue.hasControls()
                    ? Optional.empty()
                    : Optional.of(busy("its coordinator has not reached feature level 4"));
        }
        if (kicked(true) > 0) {
            return Optional.of(busy("a redrive has %d letters left".formatted(kicked(true))));
        }
        return queue.hasControls()
                        && queue.meta().letters() > 0
                        && queue.obstacles().lacksReceiver()
                ? Optional.of(RequestChecks.invalid(Obstacles.NO_RECEIVER
                        + ": redrive them to their original topics (weirlog queue kick --redrive),"
                        + " or let the workers read the dead topic"))
                : Optional.empty();
    }

    private long kicked(boolean redrives) {
        return queue.deadSources()
                .map(source -> source.cursor().kick())
                .filter(range -> range.redrives() == redrives)
                .mapToLong(KickRange::letters)
                .sum();
    }

    private QueueReply busy(String why) {
        return new QueueReply.Refused(
                QueueError.BUSY, "queue '%s' cannot kick now: %s; try again later".formatted(queue.name(), why));
    }

    /// Notes that letters may have come or gone without a death or a kick.
    void recount(Changes changes) {
        var meta = queue.meta();
        isDisturbed = true;
        if (meta.letterState().counted()) {
            queue.store(meta.with(meta.letterState().withCounted(false)), changes);
        }
    }

    private boolean wantsScan() {
        return queue.hasControls()
                && queue.settings().deadTopic().isPresent()
                && !queue.meta().letterState().counted();
    }

    long nextMillis(long nowMillis) {
        return scan.map(LetterScan::nextMillis)
                .orElse(wantsScan() ? Math.max(nowMillis, recountMillis) : Long.MAX_VALUE);
    }

    void offered(Demand demand, Offer offer, Changes changes) {
        scan.ifPresent(running -> running.offered(demand, offer, changes));
    }

    void advance(Changes changes) {
        scan = scan.filter(LetterScan::isCurrent).or(() -> begin(changes));
        while (scan.isPresent() && scan.get().isOver(changes.nowMillis())) {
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
        if (waiting.isEmpty() && !(wantsScan() && recountMillis <= changes.nowMillis())) {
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
        // The complement keeps these tickets apart from those of the feed.
        return Optional.of(new LetterScan(queue, goal, () -> ~(meta.incarnation() + tickets++), beganMillis));
    }

    /// A redrive includes the letters that were kicked and have reached no worker.
    private long takenOver(QueueRequest.Kick kick) {
        return kick.redrives() ? kicked(false) + queue.meta().kicks() : 0;
    }

    private void finish(LetterScan over, Changes changes) {
        var waiter = waiting.pollFirst();
        long owed = queue.meta().kicks();
        long kicked = waiter != null || owed > 0 ? over.found() : 0;
        if (waiter == null) {
            recountMillis = changes.nowMillis()
                    + Math.max(PAUSE_MILLIS_MIN, PAUSE_FACTOR * (changes.nowMillis() - beganMillis));
        } else {
            long count = waiter.kick().redrives() ? kicked(false) + kicked : Math.max(0, kicked - owed);
            if (count == 0 && over.trouble().isPresent()) {
                changes.reply(waiter.number(), busy(over.trouble().get()));
                return;
            }
            queue.store(queue.meta().remembering(waiter.kick().request(), count), changes);
            changes.reply(waiter.number(), new QueueReply.Kicked(count));
        }
        if (waiter != null || owed > 0) {
            over.counted()
                    .forEach(each -> queue.letters()
                            .kick(each, waiter != null && waiter.kick().redrives(), changes));
        }
        storeCount(over, kicked, changes);
    }

    /// A letter that was written during the scan may count twice, so another scan follows then.
    private void storeCount(LetterScan over, long kicked, Changes changes) {
        var meta = queue.meta();
        if (over.isComplete()) {
            long deaths = Math.max(0, meta.letters() - lettersBefore);
            boolean isExact = deaths == 0 && !isDisturbed && !isCopying();
            queue.store(meta.with(meta.letterState().withCounted(isExact)), changes);
            queue.letters().store(over.found() - kicked + deaths, 0, changes);
        } else if (kicked > 0) {
            long owed = Math.min(kicked, meta.kicks());
            queue.letters().store(Math.max(0, meta.letters() - (kicked - owed)), meta.kicks() - owed, changes);
            if (kicked - owed > meta.letters()) {
                recount(changes);
            }
        }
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
