package io.weirlog.server.grpc.queue;

import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.metadata.core.Feature;
import io.weirlog.server.queue.Queues;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.WorkUpdate;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The settling and taking of an initialized Work stream. Runs on the stream's sequential executor.
///
/// At most one take, one read and one separate round of settlements are in flight; later updates gather meanwhile. If
/// no take is in flight, the settlements travel with the next one. That take does not wait, because it would delay
/// their confirmation. [SuspectTurns] describes how a suspect gets the worker to itself.
///
/// Takes are numbered, and their jobs are sent in that order. So the id of the last take that a worker has received
/// identifies all leases that it has missed, and serves as its resume token.
final class WorkSession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WorkSession.class);
    private static final long WAIT_MILLIS = 30_000;
    /// A take that skips suspect jobs waits only this long, because the worker may become idle and able to run one.
    private static final long OTHERS_WAIT_MILLIS = 250;

    private final WorkerCalls shared;
    private final WorkStream stream;
    private final String queue;
    private final WorkReads reads;
    private final HeldJobs held;
    private final WorkCredit credit;
    private final WorkUpdates updates;
    private final SuspectTurns turns = new SuspectTurns();
    /// Its first half names the stream, and its second half counts the takes.
    private UUID lastTake = new UUID(UUID.randomUUID().getLeastSignificantBits(), 0);

    private boolean lastTakeHadJobs;
    private Queues.@Nullable Taking taking;
    /// The result of the last take, until its read begins.
    private List<LeasedRange> leased = List.of();

    private @Nullable Reading reading;
    /// Completes when all abandoned leases are given back.
    private CompletableFuture<Void> abandoned = CompletableFuture.completedFuture(null);

    private record Reading(List<LeasedRange> ranges, CompletableFuture<WorkReads.Read> result) {}

    WorkSession(
            WorkerCalls shared, WorkStream stream, String queue, WorkReads reads, HeldJobs held, WorkCredit credit) {
        this.shared = shared;
        this.stream = stream;
        this.queue = queue;
        this.reads = reads;
        this.held = held;
        this.credit = credit;
        this.updates = new WorkUpdates(stream, queue, held);
    }

    /// Whether the id has the form of a stream's takes. Other tokens could reach the leases of clients that choose
    /// their own request ids, such as counters or UUIDs that begin with the time.
    static boolean isTake(UUID id) {
        // The first half comes from the second half of a random UUID, which begins with the bits 10.
        return id.getMostSignificantBits() >>> 62 == 0b10 && id.getLeastSignificantBits() >= 0;
    }

    UUID lastTake() {
        return lastTake;
    }

    void update(WorkUpdate update) {
        if (update.getCancelCredit()) {
            cancelCredit();
        }
        credit.grant(update.getCredit(), System.nanoTime());
        updates.add(update);
    }

    void cancelCredit() {
        credit.cancel();
        abandonAll();
    }

    private void abandonAll() {
        if (taking != null) {
            // No other call has the take's id, so its leases can be given back even at a new coordinator.
            taking.endWait();
            abandon(taking.result().thenApply(QueueReply.Taken::ranges));
            taking = null;
        }
        if (!leased.isEmpty()) {
            abandon(CompletableFuture.completedFuture(removeLeased()));
        }
        if (reading != null) {
            var _ = reading.result().thenAccept(read -> read.response().close());
            abandon(CompletableFuture.completedFuture(reading.ranges()));
            reading = null;
        }
    }

    private List<LeasedRange> removeLeased() {
        var ranges = leased;
        leased = List.of();
        held.endReservation();
        return ranges;
    }

    private void abandon(CompletableFuture<List<LeasedRange>> leases) {
        var givenBack = leases.thenCompose(ranges -> settle(ranges.stream()
                .map(range -> range.settle(LeaseVerdict.GIVE_BACK))
                .toList()));
        abandoned = CompletableFuture.allOf(abandoned, givenBack).handle((_, _) -> null);
        stream.when(abandoned, _ -> {});
    }

    private CompletableFuture<List<Settlement.Outcome>> settle(List<Settlement> settlements) {
        return settlements.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : shared.queues().settle(queue, settlements);
    }

    private CompletableFuture<List<Settlement.Outcome>> settle(WorkUpdates.Round round) {
        return shared.takes().settle(queue, round.settlements(), stream.rights());
    }

    /// Completes when the leases that were abandoned so far are given back, or that has failed. It never fails.
    CompletableFuture<Void> givenBack() {
        return abandoned;
    }

    boolean hasRoom() {
        return updates.hasRoom();
    }

    boolean holdsJobs() {
        return !held.isEmpty();
    }

    /// Whether nothing is in flight.
    boolean isIdle() {
        return updates.isIdle() && !isTaking() && reading == null;
    }

    private boolean workerIsIdle() {
        return held.isEmpty() && reading == null;
    }

    private boolean isTaking() {
        return taking != null || !leased.isEmpty() || !abandoned.isDone();
    }

    /// Starts the calls that are possible now.
    void advance() {
        if (held.hasSuspect()) {
            // A suspect job runs alone. The worker may have brought one from an earlier stream after a take began.
            abandonAll();
        } else if (!leased.isEmpty() && reading == null) {
            if (leased.getFirst().suspect()) {
                advanceSuspect();
            } else {
                read();
            }
        }
        boolean leasesAhead = Feature.LEASES_AHEAD.isIn(shared.topics().image().featureLevel());
        long ahead = leasesAhead ? credit.ahead(System.nanoTime()) : 0;
        int coming = reading == null ? 0 : WorkReads.jobs(reading.ranges());
        long jobsMax = Math.min(credit.jobs() + ahead, held.room()) - coming;
        long prompt = Math.max(0, (leasesAhead ? credit.promptJobs() : credit.jobs()) - coming);
        // A take for a busy worker does not wait, so it needs a reason. Each update brings at most one such take beyond
        // the credit, which bounds the bytes that pile up behind a handler that hangs.
        boolean isWanted = prompt > 0 || updates.hasGathered() || (lastTakeHadJobs && credit.jobs() > coming);
        if (jobsMax > 0 && isWanted && mayTake()) {
            take(
                    (int) jobsMax,
                    prompt < jobsMax ? (int) prompt : QueueRequest.Wish.ALL_PROMPT,
                    ahead > 0 ? WorkCredit.RECENT_MILLIS : WAIT_MILLIS);
        } else if (!updates.isSettling()) {
            updates.startRound()
                    .ifPresent(round -> stream.when(settle(round), outcomes -> updates.settled(round, outcomes)));
        }
    }

    /// While a settlement is in flight, a take starts only if it carries settlements itself. A long-polling take would
    /// keep all later settlements from sharing a call with a take.
    private boolean mayTake() {
        return !isTaking()
                && (!updates.isSettling() || updates.mayOverlap())
                && (reading == null || reads.expectsWhole(reading.ranges()))
                && stream.mayDeliver();
    }

    /// The extensions of [HeldJobs] wake the stream while the suspect waits.
    private void advanceSuspect() {
        var suspect = new SuspectTurns.Suspect(
                leased.getFirst().partition(), leased.getFirst().start());
        if (held.hasReserved() && held.isEmpty() && updates.isIdle()) {
            turns.drained(System.nanoTime(), credit.jobs() > 1);
            read();
        } else if (turns.givesUp(suspect, System.nanoTime(), held.lastHeldNanos()) || !held.hasReserved()) {
            abandonAll();
        }
    }

    private void take(int jobsMax, int promptJobs, long waitMillisMax) {
        var round = updates.startRound();
        var othersFirst = turns.beginTake(System.nanoTime(), workerIsIdle());
        long othersWaitMillis = workerIsIdle() ? 0 : OTHERS_WAIT_MILLIS;
        long waitMillis = othersFirst ? othersWaitMillis : waitMillisMax;
        var wish = JobDelivery.wish(
                jobsMax, reads.bytesMax(), round.isPresent() ? 0 : waitMillis, OptionalLong.of(held.leaseMillis()));
        var settlements = round.map(WorkUpdates.Round::settlements).orElse(List.of());
        lastTake = new UUID(lastTake.getMostSignificantBits(), lastTake.getLeastSignificantBits() + 1);
        var begun = shared.takes()
                .take(
                        queue,
                        lastTake,
                        stream.holder(),
                        settlements,
                        wish.passingSuspects(othersFirst).aheadAfter(promptJobs),
                        stream.rights());
        taking = begun;
        stream.when(begun.result(), taken -> {
            round.ifPresent(one -> updates.settled(one, taken.outcomes()));
            if (begun.equals(taking)) {
                taken(taken.ranges());
            }
        });
    }

    private void taken(List<LeasedRange> ranges) {
        taking = null;
        leased = ranges;
        lastTakeHadJobs = !ranges.isEmpty();
        if (ranges.isEmpty()) {
            stream.endTurn();
            if (workerIsIdle()) {
                turns.idle();
            }
        } else if (ranges.getFirst().suspect()) {
            turns.leased(System.nanoTime(), workerIsIdle());
            held.reserve(ranges.getFirst());
        }
    }

    private void read() {
        if (!stream.reserve(leased)) {
            abandonAll();
            return;
        }
        // No take begins while `leased` has ranges, but one may begin during their read.
        var take = lastTake;
        var ranges = removeLeased();
        var begun = new Reading(ranges, reads.start(ranges));
        reading = begun;
        stream.when(begun.result(), read -> {
            stream.releaseReserved();
            if (begun.equals(reading)) {
                reading = null;
                credit.delivered(read.jobs().size(), System.nanoTime());
                held.delivered(read.jobs());
                stream.deliver(read, take);
            }
        });
    }

    /// Sends the worker's last settlements. The leases of its other jobs are left to expire: it may still be working.
    @Override
    public void close() {
        cancelCredit();
        held.close();
        try {
            for (var round = updates.startRound(); round.isPresent(); round = updates.startRound()) {
                var _ = settle(round.get());
            }
        } catch (ProblemException refused) {
            LOG.debug("the last updates of a worker of queue {} were refused", queue, refused);
        }
    }
}
