package io.weirlog.simulation;

import com.google.protobuf.util.Durations;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.SeekQueueRequest;
import io.weirlog.v1.TakeRequest;
import java.util.BitSet;
import java.util.Map;

/// A queue under two histories. In half of the runs `retention.queue` deletes its finished jobs.
///
/// A queue finds a fork by the leader epochs that it has read. A seek forgets these, so before a staged rollback the
/// queue is moved to its first unfinished job. Only the recovery's fork can then take it back.
final class SimForkedQueue extends SimForkedTopic {
    private final TakeRequest.Builder take;
    private final BitSet taken = new BitSet();
    private boolean exists;

    SimForkedQueue(ClusterSim cluster) {
        super(cluster, Workload.QUEUES, "queued");
        take = TakeRequest.newBuilder().setQueue(topic.name()).setMaxJobs(100).setMaxWait(Durations.fromMillis(200));
    }

    @Override
    public void setUp() {
        topics.addAll(SimQueues.createInternalTopics(cluster, 3, cluster.plan.inSyncMin()));
        create(caller.random().nextBoolean() ? Map.of(TopicConfigs.RETENTION_QUEUE, topic.name()) : Map.of());
    }

    /// The history that the queue's coordinator continues may be one in which it was never created.
    @Override
    void read() {
        caller.pause(200_000);
        if (!exists) {
            var create = CreateQueueRequest.newBuilder().setQueue(topic.name());
            // No job dies, so the queue declines a dead topic.
            create.getSettingsBuilder().setDeadTopic("");
            create.getSettingsBuilder()
                    .setLease(Durations.fromMillis(SimQueues.LEASE_MILLIS))
                    .setBackoff(Durations.fromMillis(50))
                    .setMaxAttempts(1_000)
                    .setMaxCrashes(0);
            var _ = caller.call(QueueServiceGrpc.getCreateQueueMethod(), create.build());
            exists = true;
        }
        caller.call(
                        QueueServiceGrpc.getTakeMethod(),
                        take.build(),
                        problem -> exists = problem.getReason() != ErrorReason.ERROR_REASON_UNKNOWN_QUEUE)
                .ifPresent(answer -> {
                    take.clearSettlements();
                    for (var job : answer.getJobsList()) {
                        taken.set(Math.toIntExact(job.getRecord().getOffset()));
                        handle(job.getRecord());
                        take.addSettlementsBuilder()
                                .setReceipt(job.getReceipt())
                                .setOutcome(JobOutcome.JOB_OUTCOME_DONE);
                    }
                });
        if (isBeyondCopy(taken.nextClearBit(0))) {
            seek(taken.nextClearBit(0));
        }
    }

    private void seek(long offset) {
        var request = SeekQueueRequest.newBuilder().setQueue(topic.name());
        request.addSeeksBuilder().setTopic(topic.name()).getPositionBuilder().setOffset(offset);
        caller.call(QueueServiceGrpc.getSeekQueueMethod(), request.build()).ifPresent(_ -> stored(offset));
    }
}
