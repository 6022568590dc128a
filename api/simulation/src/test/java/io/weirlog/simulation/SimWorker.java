package io.weirlog.simulation;

import com.google.protobuf.util.Durations;
import io.grpc.stub.StreamObserver;
import io.weirlog.simulation.QueueOracle.Delivery;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.SettleRequest;
import io.weirlog.v1.Settlement;
import io.weirlog.v1.TakeRequest;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WorkInitial;
import io.weirlog.v1.WorkRequest;
import io.weirlog.v1.WorkResponse;
import io.weirlog.v1.WorkSettled;
import io.weirlog.v1.WorkUpdate;
import io.weirlog.v1.WriteRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// A worker of [SimQueues]. It finishes, fails, releases or abandons its jobs, some of them after their lease has
/// ended.
///
/// @param hurries whether it spares the run all waits
record SimWorker(ClusterSim cluster, SimQueueCalls calls, QueueOracle oracle, BooleanSupplier hurries) {
    private static final int TRIES_MAX = 3;
    private static final long HOUR_MILLIS = 3_600_000;

    /// Takes a few jobs and handles them.
    void work() {
        if (calls.random().nextInt(4) == 0) {
            new Session().work();
            return;
        }
        var sinceMillis = cluster.world.nowMillis();
        var request = TakeRequest.newBuilder()
                .setQueue(SimQueues.NAME)
                .setMaxJobs(1 + calls.random().nextInt(3))
                .setMaxWait(Durations.fromSeconds(1))
                .setRequestId(calls.newRequestId())
                .build();
        calls.attempt(TRIES_MAX, () -> calls.queues().take(request))
                .ifPresent(taken -> oracle.delivered(taken.getJobsList(), sinceMillis)
                        .forEach(delivery -> handle(delivery, 20, this::settle)));
    }

    /// @param settle returns whether the settlement was confirmed
    private void handle(Delivery delivery, int millis, Predicate<Settlement> settle) {
        calls.pause(!cluster.isCalm() && calls.random().nextInt(12) == 0 ? 2 * SimQueues.LEASE_MILLIS : millis);
        switch (calls.random().nextInt(hurries.getAsBoolean() ? 1 : 0, 12)) {
            case 0 -> cluster.world.count("queue: job abandoned");
            case 1 -> report(delivery, JobOutcome.JOB_OUTCOME_BURY, settle);
            case 2 -> report(delivery, JobOutcome.JOB_OUTCOME_RELEASE, settle);
            case 3, 4, 5 -> report(delivery, JobOutcome.JOB_OUTCOME_RETRY, settle);
            case 6, 7, 8 -> report(delivery, JobOutcome.JOB_OUTCOME_DONE, settle);
            default -> writeResult(delivery);
        }
    }

    private void report(Delivery delivery, JobOutcome outcome, Predicate<Settlement> settle) {
        var settlement =
                Settlement.newBuilder().setReceipt(delivery.job().getReceipt()).setOutcome(outcome);
        if (outcome == JobOutcome.JOB_OUTCOME_RETRY
                && !hurries.getAsBoolean()
                && calls.random().nextInt(3) == 0) {
            settlement.setDuration(Durations.fromMillis(
                    oracle.plan.waitsLong() ? HOUR_MILLIS : calls.random().nextInt(1_500)));
        }
        oracle.settling(delivery, outcome);
        if (settle.test(settlement.build())) {
            oracle.settled(delivery, settlement.build());
        }
    }

    private boolean settle(Settlement settlement) {
        var request = SettleRequest.newBuilder()
                .setQueue(SimQueues.NAME)
                .addSettlements(settlement)
                .build();
        return calls.attempt(TRIES_MAX, () -> calls.queues().settle(request).getRefusedCount() == 0)
                .orElse(false);
    }

    private void writeResult(Delivery delivery) {
        var job = delivery.job();
        var request =
                WriteRequest.newBuilder().setRequestId(calls.newRequestId()).setTimeout(Durations.fromSeconds(1));
        request.addRecordsBuilder()
                .setTopic(SimQueues.OUTCOMES)
                .addRecordsBuilder()
                .setValue(job.getRecord().getValue());
        request.getReceiptsBuilder().setQueue(SimQueues.NAME).addDone(job.getReceipt());
        oracle.writing(delivery);
        calls.attempt(
                        TRIES_MAX,
                        () -> calls.stub(TransactionServiceGrpc::newBlockingStub)
                                .write(request.build()))
                .ifPresent(_ -> oracle.written(delivery));
    }

    /// A Work stream, which ends when it has no job left or at its deadline. A fast one lets the broker lease ahead.
    private final class Session implements StreamObserver<WorkResponse> {
        private static final int CREDIT = 2;

        private final boolean isFast = calls.random().nextBoolean();
        private final int prefetch = isFast ? calls.random().nextInt(CREDIT) : 0;
        private int received;
        private final int refills = isFast ? 6 : 0;
        /// The next take knows at least the credit that was confirmed before the last jobs arrived.
        private int promptJobs = CREDIT - prefetch;

        private final long sinceMillis = cluster.world.nowMillis();
        private final Deque<Delivery> deliveries = new ArrayDeque<>();
        private WorkSettled settled = WorkSettled.getDefaultInstance();
        private boolean ended;

        void work() {
            var requests = calls.stub(QueueServiceGrpc::newStub).work(this);
            requests.onNext(WorkRequest.newBuilder()
                    .setInitial(WorkInitial.newBuilder()
                            .setQueue(SimQueues.NAME)
                            .setCredit(CREDIT)
                            .setLeaseAhead(isFast)
                            .setPrefetch(prefetch))
                    .build());
            cluster.clients.awaitNanos(() -> ended || !deliveries.isEmpty(), Long.MAX_VALUE);
            while (!deliveries.isEmpty()) {
                handle(
                        deliveries.remove(),
                        isFast ? 2 : 20,
                        settlement -> ended ? settle(settlement) : update(requests, settlement));
            }
            requests.onCompleted();
            calls.pause(100);
        }

        private boolean update(StreamObserver<WorkRequest> requests, Settlement settlement) {
            var id = settled.getUpdateId() + 1;
            requests.onNext(WorkRequest.newBuilder()
                    .setUpdate(WorkUpdate.newBuilder()
                            .setUpdateId(id)
                            .addSettlements(settlement)
                            .setCredit(id <= refills ? 1 : 0))
                    .build());
            cluster.clients.awaitNanos(() -> ended || settled.getUpdateId() == id, Long.MAX_VALUE);
            return settled.getUpdateId() == id ? settled.getRefusedCount() == 0 : settle(settlement);
        }

        @Override
        public void onNext(WorkResponse response) {
            var leasesAhead = isFast && (prefetch > 0 || received > 0);
            for (var delivery : oracle.delivered(response.getJobs().getJobsList(), sinceMillis)) {
                deliveries.add(delivery);
                received++;
                if (leasesAhead && (received > promptJobs || oracle.maySkipJobs())) {
                    oracle.mayBeAhead(delivery);
                }
            }
            if (response.getJobs().getJobsCount() > 0) {
                promptJobs = CREDIT - prefetch + (int) Math.min(refills, settled.getUpdateId());
            }
            if (response.hasSettled()) {
                cluster.world.count("queue: settled in a stream");
                settled = response.getSettled();
            }
        }

        @Override
        public void onError(Throwable failure) {
            ended = true;
        }

        @Override
        public void onCompleted() {
            ended = true;
        }
    }
}
