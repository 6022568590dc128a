package io.weirlog.server.grpc.queue;

import io.weirlog.coordinator.queue.QueueLimits;
import io.weirlog.coordinator.queue.QueueReply;
import io.weirlog.coordinator.queue.Settlement;
import io.weirlog.coordinator.queue.Verdict;
import io.weirlog.server.queue.Queues;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.WorkResponse;
import io.weirlog.v1.WorkSettled;
import io.weirlog.v1.WorkUpdate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The settling and taking of an initialized Work stream. Runs on the stream's sequential executor.
///
/// At most one take and one set of settlements are in flight; later updates gather meanwhile. If no take is in flight,
/// the settlements travel with the next one. That take does not wait, because it would delay their confirmation.
final class WorkSession implements AutoCloseable {
    private static final long WAIT_MILLIS = 30_000;
    /// The stream stops reading updates once this many bytes are queued.
    private static final int GATHERED_BYTES_MAX = 256 << 10;
    private static final int UPDATE_BYTES = 64;

    private final WorkerCalls shared;
    private final WorkStream stream;
    private final String queue;
    private final int bytesMax;
    private final HeldJobs held;
    private final Deque<WorkUpdate> gathered = new ArrayDeque<>();
    private long gatheredBytes;
    private long credit;
    private boolean settling;
    private Queues.@Nullable Taking taking;
    /// Completes when the leases of the last abandoned take are given back.
    private CompletableFuture<Void> abandoned = CompletableFuture.completedFuture(null);

    /// Updates that are settled together.
    ///
    /// @param lastId the id of the last update
    private record Round(Receipts receipts, long lastId) {}

    WorkSession(WorkerCalls shared, WorkStream stream, String queue, int bytesMax, HeldJobs held) {
        this.shared = shared;
        this.stream = stream;
        this.queue = queue;
        this.bytesMax = bytesMax;
        this.held = held;
    }

    void update(WorkUpdate update) {
        if (update.getCredit() < 0) {
            throw ProblemException.invalid("`credit` must not be negative");
        }
        if (update.getCancelCredit()) {
            cancelCredit();
        }
        credit = Math.min(Integer.MAX_VALUE, credit + update.getCredit());
        if (update.getUpdateId() != 0 || receiptCount(update) > 0) {
            gathered.add(update);
            gatheredBytes += UPDATE_BYTES + update.getSerializedSize();
        }
    }

    private static int receiptCount(WorkUpdate update) {
        return update.getDoneCount() + update.getSettlementsCount();
    }

    void cancelCredit() {
        credit = 0;
        abandonTake();
    }

    private void abandonTake() {
        if (taking != null) {
            // No other call has the take's id, so its leases can be given back even at a new coordinator.
            taking.endWait();
            abandoned = taking.result().thenCompose(this::giveBack).handle((_, _) -> null);
            taking = null;
            stream.when(abandoned, _ -> {});
        }
    }

    private CompletableFuture<List<Settlement.Outcome>> giveBack(QueueReply.Taken taken) {
        return settle(taken.ranges().stream()
                .map(range -> range.settle(Verdict.GIVE_BACK))
                .toList());
    }

    private CompletableFuture<List<Settlement.Outcome>> settle(List<Settlement> settlements) {
        return settlements.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : shared.queues().settle(queue, settlements);
    }

    boolean hasRoom() {
        return gatheredBytes < GATHERED_BYTES_MAX;
    }

    boolean holdsJobs() {
        return !held.isEmpty();
    }

    /// Whether nothing is in flight.
    boolean isIdle() {
        return !settling && gathered.isEmpty() && taking == null && abandoned.isDone();
    }

    /// Starts the calls that are possible now.
    void advance() {
        var round = settling || gathered.isEmpty() ? Optional.<Round>empty() : Optional.of(nextRound());
        // Start no take during a settlement. It would keep all later settlements from sharing a call with a take.
        var takes = taking == null
                && abandoned.isDone()
                && !settling
                && credit > 0
                && held.room() > 0
                && stream.mayDeliver();
        settling |= round.isPresent();
        if (takes) {
            take(round);
        } else if (round.isPresent()) {
            var settlements = round.get().receipts().settlements();
            stream.when(settle(settlements), outcomes -> settled(round.get(), outcomes));
        }
    }

    private Round nextRound() {
        var receipts = new Receipts(queue);
        long lastId;
        int count = 0;
        do {
            var update = gathered.remove();
            gatheredBytes -= UPDATE_BYTES + update.getSerializedSize();
            count += receiptCount(update);
            receipts.add(update.getDoneList(), update.getSettlementsList());
            lastId = update.getUpdateId();
        } while (!gathered.isEmpty() && count + receiptCount(gathered.element()) <= QueueLimits.JOBS_MAX);
        shared.delivery().authorize(receipts, stream.rights());
        return new Round(receipts, lastId);
    }

    private void take(Optional<Round> round) {
        long bytes = Math.min(bytesMax, stream.bytesMax());
        var wish = JobDelivery.wish(
                (int) Math.min(credit, held.room()),
                bytes,
                round.isPresent() ? 0 : WAIT_MILLIS,
                OptionalLong.of(held.leaseMillis()));
        var settlements = round.map(one -> one.receipts().settlements()).orElse(List.of());
        var begun = shared.queues().take(queue, JobDelivery.newRequest(), stream.holder(), settlements, wish);
        taking = begun;
        stream.when(begun.result(), taken -> {
            round.ifPresent(one -> settled(one, taken.outcomes()));
            if (begun.equals(taking) && !stream.reserve(taken.ranges())) {
                abandonTake();
            } else if (begun.equals(taking)) {
                // A read may take seconds, and the stream must extend its leases meanwhile.
                stream.when(
                        CompletableFuture.supplyAsync(
                                () -> shared.delivery().deliver(queue, taken.ranges(), bytes, stream.rights()),
                                shared.executor()),
                        jobs -> deliver(begun, jobs));
            }
        });
    }

    private void deliver(Queues.Taking from, JobDelivery.Delivered delivered) {
        stream.releaseReserved();
        if (from.equals(taking)) {
            taking = null;
            credit -= delivered.jobs().size();
            held.delivered(delivered.jobs());
            stream.deliver(delivered);
        }
    }

    private void settled(Round round, List<Settlement.Outcome> outcomes) {
        settling = false;
        held.settled(round.receipts(), outcomes);
        stream.send(WorkResponse.newBuilder()
                .setSettled(WorkSettled.newBuilder()
                        .setUpdateId(round.lastId())
                        .addAllRefused(round.receipts().refused(outcomes))));
    }

    /// Settles what the worker has sent before it went. The leases of its other jobs run out: it may still be working.
    @Override
    public void close() {
        cancelCredit();
        held.close();
        try {
            while (!gathered.isEmpty()) {
                var _ = settle(nextRound().receipts().settlements());
            }
        } catch (ProblemException invalid) {
            gathered.clear();
        }
    }
}
