package io.weirlog.client;

import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.WorkInitial;
import io.weirlog.v1.WorkInitialized;
import io.weirlog.v1.WorkRequest;
import io.weirlog.v1.WorkResponse;
import io.weirlog.v1.WorkSettled;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Problems;
import io.weirlog.wire.ReceiveBuffers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Connects a [WorkLedger] to the cluster, with one `Work` stream after another.
///
/// One lock guards all state: handlers, the network thread and the thread in [#run] share the ledger. A handler sends
/// its result itself when that is due, which saves a thread hop for each job.
final class WorkSession {
    private static final DeferredLog LOG = new DeferredLog(WorkSession.class);

    private static final MethodDescriptor<WorkRequest, Framed<WorkResponse>> WORK =
            DataPlane.work(new ReceiveBuffers());
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long SILENCE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
    private static final int SILENT_HEARTBEATS_MAX = 3;
    private static final int LOSSES_PER_WARNING = 10;
    private static final long PREFETCHED_BYTES_MAX = 32 << 20;
    /// A job's hold counts from its delivery, so waiting for a handler may use up only this part of it.
    private static final int HOLD_PER_WAIT = 10;
    /// The longest wait of a job that the broker has leased ahead because the handlers were fast.
    private static final long AHEAD_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Connections connections;
    private final WorkerOptions options;
    private final WorkLedger ledger;
    private final long waitNanosMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition jobArrived = lock.newCondition();
    private final Condition changed = lock.newCondition();

    /// The stream that takes updates.
    private @Nullable Call active;

    /// An error in receiving jobs, such as a full heap. Another stream would only use up the attempts of those jobs.
    private @Nullable Error fatal;

    private int losses;
    private boolean abandoned;

    WorkSession(Connections connections, WorkerOptions options) {
        this.connections = connections;
        this.options = options;
        this.ledger = new WorkLedger(options.concurrency() + options.prefetch(), PREFETCHED_BYTES_MAX);
        this.waitNanosMax = options.hasPrefetch()
                ? TimeUnit.NANOSECONDS.convert(options.maxHold()) / HOLD_PER_WAIT
                : AHEAD_WAIT_NANOS;
    }

    /// Waits for a job. Returns empty once the worker stops.
    Optional<Job> next() {
        lock.lock();
        try {
            var job = ledger.begin();
            while (job.isEmpty() && !ledger.isStopping()) {
                jobArrived.awaitUninterruptibly();
                job = ledger.begin();
            }
            return job;
        } finally {
            lock.unlock();
        }
    }

    void finished(JobReceipt receipt, JobResult result) {
        locked(() -> {
            var hasReleased = ledger.releaseWaiting(options.concurrency(), System.nanoTime() - waitNanosMax);
            ledger.finished(receipt, result);
            if (hasReleased || ledger.isUpdateDue()) {
                flush();
            } else if (ledger.unsent() == 1) {
                changed.signal();
            }
        });
    }

    /// Takes no more jobs. [#run] returns when the running ones are settled.
    void stop() {
        locked(() -> {
            ledger.stop();
            flush();
            jobArrived.signalAll();
            changed.signal();
        });
    }

    /// Ends [#run] without waiting for settlements.
    void abandon() {
        locked(() -> {
            abandoned = true;
            stop();
        });
    }

    long settled() {
        lock.lock();
        try {
            return ledger.settled();
        } finally {
            lock.unlock();
        }
    }

    private void locked(Runnable task) {
        lock.lock();
        try {
            task.run();
        } finally {
            lock.unlock();
        }
    }

    private void flush() {
        var call = active;
        if (call != null && !call.over) {
            for (var update = ledger.nextUpdate(); update.isPresent(); update = ledger.nextUpdate()) {
                call.requests()
                        .onNext(WorkRequest.newBuilder().setUpdate(update.get()).build());
            }
        }
    }

    /// Keeps a stream open until the worker has stopped.
    ///
    /// @throws WeirlogException on a non-retriable error, or if jobs were abandoned
    /// @throws Error one that occurred in receiving jobs, after the running jobs are settled
    void run() throws InterruptedException {
        lock.lock();
        try {
            var coordinator = Optional.<Address>empty();
            while (!isOver()) {
                var call = new Call(coordinator.orElseGet(connections::any), coordinator.isEmpty());
                serve(call);
                coordinator = call.redirect;
                if (coordinator.isEmpty() && !isOver()) {
                    backOff(call);
                }
            }
            if (fatal != null) {
                throw fatal;
            }
            if (!ledger.isDrained()) {
                throw WeirlogException.local(
                        Status.Code.DEADLINE_EXCEEDED,
                        ErrorReason.ERROR_REASON_TIMED_OUT,
                        "the worker was closed with unsettled jobs: they are delivered again when their leases end");
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean isOver() {
        return abandoned || ledger.isDrained();
    }

    private void serve(Call call) throws InterruptedException {
        call.open();
        try {
            while (!call.over && !isOver()) {
                var lingers = active != null && ledger.unsent() > 0;
                if (changed.awaitNanos(lingers ? ledger.lingerNanos() : CHECK_NANOS) <= 0) {
                    flush();
                }
                watchHolds();
                if (System.nanoTime() - call.heardNanos > call.silenceNanosMax) {
                    call.lose("is silent");
                }
            }
        } finally {
            call.over = true;
            active = null;
            ledger.streamEnded();
            call.requests().cancel("the worker leaves", null);
        }
    }

    private void watchHolds() {
        var nowNanos = System.nanoTime();
        var holdNanos = TimeUnit.NANOSECONDS.convert(options.maxHold());
        if (ledger.releaseWaiting(options.concurrency(), nowNanos - waitNanosMax)) {
            flush();
        }
        for (var job : ledger.newlyOverdue(nowNanos - holdNanos)) {
            LOG.warn(
                    "job {}@{} has exceeded maxHold and may run again: its handler still occupies a thread of the"
                            + " worker of queue {}",
                    job.record().partitionRef(),
                    job.record().offset(),
                    options.queue());
        }
    }

    private void backOff(Call call) throws InterruptedException {
        var problem = connections.sites().advised(call.problem);
        connections.failed(call.address, call.channel, problem);
        connections.lookElsewhere(call.address);
        var decision = RetryPolicy.DEFAULT.repeatable(
                problem, ++losses, Long.MAX_VALUE, ThreadLocalRandom.current().nextDouble());
        if (!(decision instanceof RetryPolicy.Retry retry)) {
            throw WeirlogException.of(problem);
        }
        connections.counters().retries.increment();
        if (losses % LOSSES_PER_WARNING == 0) {
            LOG.warn("cannot take jobs of queue {}, trying again: {}", options.queue(), problem.getMessage());
        }
        var nanos = TimeUnit.MILLISECONDS.toNanos(retry.delayMillis());
        while (nanos > 0 && !isOver()) {
            nanos = changed.awaitNanos(nanos);
        }
    }

    /// One `Work` stream. It opens without credit, so that a redirect to the coordinator strands no leased job.
    private final class Call extends CallObserver<WorkRequest, Framed<WorkResponse>> {
        private final Address address;
        private final ManagedChannel channel;
        private final boolean mayRedirect;
        private Optional<Address> redirect = Optional.empty();
        private Problem problem = Problem.getDefaultInstance();
        private long heardNanos = System.nanoTime();
        private long silenceNanosMax = SILENCE_NANOS_MIN;
        private boolean over;

        Call(Address address, boolean mayRedirect) {
            this.address = address;
            this.channel = connections.channel(address);
            this.mayRedirect = mayRedirect;
        }

        void open() {
            var initial = WorkInitial.newBuilder()
                    .setQueue(options.queue())
                    .setClientId(connections.config().clientId())
                    .setMaxRangeBytes(connections.config().maxMessageBytes())
                    .setLeaseAhead(!options.hasPrefetch())
                    .setPrefetch(options.prefetch())
                    .setResumeToken(ledger.resumeToken())
                    .setMaxHold(ToProto.duration(options.maxHold()));
            ClientCalls.asyncBidiStreamingCall(channel.newCall(WORK, Connection.AT_ANY_BROKER), this)
                    .onNext(WorkRequest.newBuilder().setInitial(initial).build());
        }

        @Override
        public void onNext(Framed<WorkResponse> response) {
            try (response) {
                var jobs = JobMessages.jobs(options.queue(), response);
                locked(() -> {
                    if (!over) {
                        heardNanos = System.nanoTime();
                        receive(response.message(), jobs);
                    }
                });
            } catch (MalformedBatchException e) {
                lose("sent damaged jobs: " + e.getMessage());
            }
        }

        private void receive(WorkResponse response, List<Job> jobs) {
            ledger.received(response);
            if (response.getRangesCount() > 0) {
                ledger.rangesArrived();
                arrived(jobs);
            }
            switch (response.getResponseCase()) {
                case INITIAL -> initialized(response.getInitial());
                case JOBS -> arrived(jobs);
                case SETTLED -> confirmed(response.getSettled());
                case DRAINING -> lose("is shutting down");
                case HEARTBEAT -> connections.reached(address);
                case THROTTLED, RESPONSE_NOT_SET -> {}
            }
        }

        private void initialized(WorkInitialized initial) {
            connections.reached(address);
            var heartbeatNanos =
                    FromProto.duration(initial.getHeartbeatInterval()).toNanos();
            silenceNanosMax = Math.max(SILENCE_NANOS_MIN, SILENT_HEARTBEATS_MAX * heartbeatNanos);
            if (mayRedirect && initial.getCoordinator().getBrokerId() != initial.getBrokerId()) {
                redirect =
                        Address.tryParse(initial.getCoordinator().getAddress()).filter(connections::mayRelay);
            }
            if (redirect.isPresent()) {
                lose("is not the coordinator");
            } else {
                active = this;
                flush();
            }
        }

        private void arrived(List<Job> jobs) {
            ledger.arrived(jobs, System.nanoTime());
            for (var i = Math.min(jobs.size(), options.concurrency()); i > 0; i--) {
                jobArrived.signal();
            }
            if (!ledger.wantsJobs()) {
                flush();
            }
        }

        private void confirmed(WorkSettled settled) {
            losses = 0;
            connections.reached(address);
            var wasCancelling = ledger.isCancelling();
            var late = ledger.confirmed(settled);
            if (wasCancelling && !ledger.isCancelling()) {
                flush();
            }
            if (late > 0) {
                LOG.warn(
                        "{} results for queue {} were refused, and their jobs may run again: {}",
                        late,
                        options.queue(),
                        settled.getRefused(0).getProblem().getMessage());
            }
            if (ledger.isDrained()) {
                changed.signal();
            }
        }

        @Override
        public void onError(Throwable failure) {
            // gRPC reports whatever decoding throws as the cause of a cancellation.
            for (var cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof Error error) {
                    locked(() -> {
                        fatal = error;
                        lose("sent jobs that could not be received: " + error);
                        stop();
                    });
                    return;
                }
            }
            var why = WeirlogException.explain("the stream to " + address + " ended", failure);
            if (why.getReason() == ErrorReason.ERROR_REASON_UNSPECIFIED
                    && why.getCode() == Status.Code.CANCELLED.value()) {
                // A broker that stops cancels its remaining streams.
                lose("cancelled the stream");
            } else {
                end(why);
            }
        }

        @Override
        public void onCompleted() {
            lose("ended the stream");
        }

        void lose(String why) {
            end(Problems.problem(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_UNSPECIFIED, address + " " + why));
        }

        private void end(Problem why) {
            locked(() -> {
                if (!over) {
                    over = true;
                    problem = why;
                    changed.signal();
                }
            });
        }
    }
}
