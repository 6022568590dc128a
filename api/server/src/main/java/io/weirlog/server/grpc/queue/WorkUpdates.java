package io.weirlog.server.grpc.queue;

import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.v1.WorkResponse;
import io.weirlog.v1.WorkSettled;
import io.weirlog.v1.WorkUpdate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// Gathers the updates of a Work stream into rounds of settlements, and confirms the rounds in their order. Runs on the
/// stream's sequential executor.
final class WorkUpdates {
    /// The stream stops reading updates once this many bytes are queued.
    private static final int GATHERED_BYTES_MAX = 256 << 10;
    private static final int UPDATE_BYTES = 64;
    /// A receipt in a range counts like a short single one, so that the limit also bounds the number of settlements.
    private static final int RECEIPT_BYTES = 50;

    private final WorkStream stream;
    private final String queue;
    private final HeldJobs held;
    private final Deque<WorkUpdate> gathered = new ArrayDeque<>();
    private final Deque<Round> inFlight = new ArrayDeque<>();
    private long gatheredBytes;

    /// Updates that are settled together.
    static final class Round {
        private final Receipts receipts;
        private long lastId;
        private boolean onlyDone = true;
        private Optional<List<Settlement.Outcome>> outcomes = Optional.empty();

        private Round(Receipts receipts) {
            this.receipts = receipts;
        }

        List<Settlement> settlements() {
            return receipts.settlements();
        }
    }

    WorkUpdates(WorkStream stream, String queue, HeldJobs held) {
        this.stream = stream;
        this.queue = queue;
        this.held = held;
    }

    /// @throws ProblemException if the update has an invalid number of receipts
    void add(WorkUpdate update) {
        if (Receipts.count(update) > 0 || update.getUpdateId() != 0) {
            gathered.add(update);
            gatheredBytes += bytes(update);
        }
    }

    private static long bytes(WorkUpdate update) {
        return UPDATE_BYTES + Math.max(update.getSerializedSize(), (long) RECEIPT_BYTES * Receipts.count(update));
    }

    boolean hasRoom() {
        return gatheredBytes < GATHERED_BYTES_MAX;
    }

    boolean isSettling() {
        return !inFlight.isEmpty();
    }

    boolean hasGathered() {
        return !gathered.isEmpty();
    }

    boolean isIdle() {
        return inFlight.isEmpty() && gathered.isEmpty();
    }

    /// Whether a second round may start. It can overtake the first, which is harmless if both only finish jobs.
    boolean mayOverlap() {
        return inFlight.size() == 1
                && inFlight.element().onlyDone
                && !gathered.isEmpty()
                && gathered.stream().allMatch(update -> update.getSettlementsCount() == 0);
    }

    /// @throws ProblemException if a settlement is invalid
    Optional<Round> startRound() {
        if (gathered.isEmpty()) {
            return Optional.empty();
        }
        var round = new Round(new Receipts(queue));
        int count = 0;
        do {
            var update = gathered.remove();
            gatheredBytes -= bytes(update);
            count += Receipts.count(update);
            round.receipts.add(update, held.takeoverHoldMillisMax());
            round.lastId = update.getUpdateId();
            round.onlyDone &= update.getSettlementsCount() == 0;
        } while (!gathered.isEmpty() && count + Receipts.count(gathered.element()) <= QueueLimits.JOBS_MAX);
        inFlight.add(round);
        return Optional.of(round);
    }

    void settled(Round round, List<Settlement.Outcome> outcomes) {
        round.outcomes = Optional.of(outcomes);
        held.settled(round.receipts, outcomes);
        while (!inFlight.isEmpty() && inFlight.element().outcomes.isPresent()) {
            var first = inFlight.remove();
            stream.send(WorkResponse.newBuilder()
                    .setSettled(WorkSettled.newBuilder()
                            .setUpdateId(first.lastId)
                            .addAllRefused(first.receipts.refused(first.outcomes.orElseThrow()))));
        }
    }
}
