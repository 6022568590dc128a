package io.weirlog.server.grpc.queue;

import io.grpc.Context;
import io.grpc.Status;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.grpc.OpenStreams;
import io.weirlog.server.grpc.QuotaWait;
import io.weirlog.server.grpc.consume.UnreadAnswers;
import io.weirlog.server.queue.LeaseMessages;
import io.weirlog.server.queue.Queues;
import io.weirlog.server.queue.QueuesTopic;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.request.Throttle;
import io.weirlog.server.request.Turn;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.Job;
import io.weirlog.v1.Problem;
import io.weirlog.v1.TakeRequest;
import io.weirlog.v1.TakeResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// One unary Take. It leases and reads until it has a job or its wait is over, on a thread that may block.
final class TakeCall implements OpenStreams.OpenStream {
    private static final long WAIT_MILLIS_DEFAULT = 20_000;
    private static final long WAIT_MILLIS_MAX = 60_000;
    /// The part of a client's deadline that is left for the response.
    private static final long RESPONSE_MILLIS = 500;
    /// An empty response should mean an empty queue, so a take whose wait is over tries again while jobs are likely.
    private static final int EXTRA_ROUNDS_MAX = 40;

    private static final long EXTRA_WAIT_MILLIS = 25;
    /// Bounds the receipts and refusals that a waiting take keeps here and at the coordinator.
    private static final int KEPT_BYTES_MAX = 2 << 10;

    private static final int KEPT_RECEIPTS_MAX = 32;

    private final WorkerCalls shared;
    private final Context context = Context.current();
    private final RequestOrigin origin = RequestOrigin.current();
    private final CallRights rights = CallRights.current();
    private final UnreadAnswers unread;
    private final String queue;
    private final boolean isLarge;
    private final boolean skipsSuspects;
    private final UUID id;
    private final int jobsMax;
    private final long bytesMax;
    private final OptionalLong leaseMillis;
    private final long waitEndNanos;
    private final long patienceEndNanos;
    /// Completes when the client has gone or the node stops.
    private final CompletableFuture<Void> hurry = new CompletableFuture<>();
    private final CompletableFuture<TakeResponse> interrupted = new CompletableFuture<>();
    private final long begunNanos = System.nanoTime();
    /// The receipts that came with the request; empty once they are settled.
    private Receipts receipts;

    private List<LeasedRange> lastRanges = List.of();

    /// @throws ProblemException if the request is invalid or not allowed
    TakeCall(WorkerCalls shared, TakeRequest request) {
        if (request.getMaxJobs() < 0 || request.getMaxJobs() > QueueLimits.JOBS_MAX) {
            throw ProblemException.invalid(
                    "`max_jobs` must be between 0 and " + QueueLimits.JOBS_MAX + ", not " + request.getMaxJobs());
        }
        this.shared = shared;
        this.unread = shared.newUnread();
        this.queue = request.getQueue();
        this.id = request.hasRequestId() ? LeaseMessages.requestId(request.getRequestId()) : JobDelivery.newRequest();
        this.skipsSuspects = request.getSkipSuspects();
        this.jobsMax = Math.max(1, request.getMaxJobs());
        this.bytesMax = Math.min(
                shared.delivery().bytesMax(request.getMaxBytes()), origin.atOnce(QuotaKey.BYTES_READ_PER_SECOND));
        this.leaseMillis = Receipts.leaseMillis("lease", request.hasLease(), request.getLease());
        long wanted = Receipts.millis("max_wait", request.hasMaxWait(), request.getMaxWait(), 0, WAIT_MILLIS_MAX)
                .orElse(WAIT_MILLIS_DEFAULT);
        long patience = ServiceBuilder.waitMillis(Long.MAX_VALUE);
        long usable = Math.min(WAIT_MILLIS_MAX, patience - Math.min(RESPONSE_MILLIS, patience / 2));
        this.waitEndNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(wanted, usable));
        this.patienceEndNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(usable);
        this.isLarge = request.getSerializedSize() > KEPT_BYTES_MAX
                || request.getDoneCount() + request.getSettlementsCount() > KEPT_RECEIPTS_MAX;
        this.receipts = new Receipts(queue);
        receipts.add(request.getDoneList(), request.getSettlementsList());
        shared.delivery().authorize(receipts, rights);
    }

    CompletableFuture<TakeResponse> start() {
        shared.streams().opened(this);
        context.addListener(_ -> hurry.complete(null), Runnable::run);
        var running = CompletableFuture.supplyAsync(this::run, shared.executor());
        // A cancelled call goes on until it has given back its jobs.
        shared.streams().delayStop(running);
        return running.applyToEither(interrupted, response -> response)
                .whenComplete((_, _) -> shared.streams().closed(this));
    }

    private TakeResponse run() {
        var response = TakeResponse.newBuilder();
        // Jobs are charged to the quota after delivery, so that throttling uses up no lease of a new or finished job.
        var turn = origin.isLimited(QuotaKey.BYTES_READ_PER_SECOND)
                ? origin.take(List.of(new Throttle.Use(QuotaKey.BYTES_READ_PER_SECOND, 1)))
                : Turn.NOW;
        if (!turn.isGranted()) {
            var granted = QuotaWait.await(turn, 0, context, shared.streams());
            settled(shared.queues().settle(queue, receipts.settlements()).join(), response);
            granted.exceptionally(failure -> {
                        throw failure instanceof ProblemException refused
                                ? refused
                                : Status.CANCELLED.asRuntimeException();
                    })
                    .join();
        }
        var again =
                take(isLarge ? 0 : millisUntil(waitEndNanos), response) || (isLarge && millisUntil(waitEndNanos) > 0);
        for (int extraRounds = 0; again && extraRounds < EXTRA_ROUNDS_MAX && mayWait(response); ) {
            long left = millisUntil(waitEndNanos);
            extraRounds += left == 0 ? 1 : 0;
            again = take(Math.max(left, EXTRA_WAIT_MILLIS), response);
        }
        return response.setCoordinator(QueuesTopic.coordinator(queue, shared.topics()))
                .build();
    }

    /// Returns whether another take is likely to find jobs.
    private boolean take(long waitMillis, TakeResponse.Builder response) {
        var wish = JobDelivery.wish(jobsMax, bytesMax, waitMillis, leaseMillis).passingSuspects(skipsSuspects);
        var taking = shared.takes().take(queue, id, JobDelivery.holder(origin), receipts.settlements(), wish, rights);
        var taken = await(taking);
        settled(taken.outcomes(), response);
        response.addAllJobs(jobs(taking, taken)).setLease(ProtoTimes.duration(taken.leaseMillis()));
        // Leases that could not be given back come again in each round, and keep other jobs from this take.
        boolean isLikely = taken.ranges().isEmpty()
                ? taken.expectsOffers()
                : !taken.ranges().equals(lastRanges);
        lastRanges = taken.ranges();
        return isLikely;
    }

    private void settled(List<Settlement.Outcome> outcomes, TakeResponse.Builder response) {
        response.addAllRefused(receipts.refused(outcomes));
        receipts = new Receipts(queue);
    }

    private boolean mayWait(TakeResponse.Builder response) {
        return response.getJobsCount() == 0
                && millisUntil(patienceEndNanos) >= EXTRA_WAIT_MILLIS
                && response.build().getSerializedSize() <= KEPT_BYTES_MAX;
    }

    private long millisUntil(long endNanos) {
        return hurry.isDone() ? 0 : Math.max(0, TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime()));
    }

    private QueueReply.Taken await(Queues.Taking taking) {
        CompletableFuture.anyOf(taking.result(), hurry).join();
        abandonIfCancelled(taking);
        taking.endWait();
        return taking.result().join();
    }

    private List<Job> jobs(Queues.Taking taking, QueueReply.Taken taken) {
        if (taken.ranges().isEmpty()) {
            return List.of();
        }
        if (!unread.haveRoom()) {
            taking.abandon().join();
            throw new ProblemException(WorkerCalls.tooMuchUnread());
        }
        JobDelivery.Delivered delivered;
        unread.add(taken.ranges().stream().mapToLong(LeasedRange::bytes).sum());
        try {
            delivered = shared.delivery()
                    .deliver(
                            queue,
                            taken.ranges(),
                            () -> Optional.of(new LeaseVerdict.Call(taking.call(), !context.isCancelled())),
                            bytesMax,
                            rights);
        } finally {
            unread.clear();
        }
        abandonIfCancelled(taking);
        if (!delivered.jobs().isEmpty()) {
            origin.adjust(QuotaKey.BYTES_READ_PER_SECOND, delivered.bytes());
            unread.add(delivered.bytes());
            context.addListener(_ -> unread.clear(), Runnable::run);
        }
        return delivered.jobs();
    }

    private void abandonIfCancelled(Queues.Taking taking) {
        if (context.isCancelled()) {
            taking.abandon().join();
            throw Status.CANCELLED.asRuntimeException();
        }
    }

    @Override
    public void heartbeat() {}

    @Override
    public void drain(Duration grace) {
        hurry.complete(null);
    }

    @Override
    public void dismiss(Problem problem) {
        interrupted.completeExceptionally(new ProblemException(problem));
    }

    /// The end of the call cancels its context, so jobs that arrive later are given back.
    @Override
    public void interrupt(OpenStreams.Interruption interruption) {
        if (interruption.ends(begunNanos)) {
            interrupted.completeExceptionally(new ProblemException(interruption.problem()));
        }
    }
}
