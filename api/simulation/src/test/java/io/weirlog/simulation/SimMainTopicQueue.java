package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.weirlog.common.TopicPartition;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.Settlement;
import io.weirlog.v1.TakeRequest;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// A second queue, which reads the main topic. Only that topic has unclean elections, and leaves its older records to
/// the archive. The worker must get each committed record that the topic keeps (G6), and no aborted one (Q4).
final class SimMainTopicQueue {
    private static final String NAME = "main";

    private static final int LATE_TAKES_MAX = 10;

    private final ClusterSim cluster;
    private final SimQueueCalls calls;
    private final SkipOracle oracle;
    private boolean isCreated;

    SimMainTopicQueue(SimQueueCalls calls) {
        this.cluster = calls.cluster();
        this.calls = calls;
        this.oracle = new SkipOracle(cluster, "the queue");
    }

    void workWhile(BooleanSupplier goesOn) {
        var create = CreateQueueRequest.newBuilder().setQueue(NAME).setRequestId(calls.newRequestId());
        create.addTopicsBuilder().setTopic(ClusterSim.TOPIC_NAME);
        create.getSettingsBuilder()
                .setLease(Durations.fromMillis(SimQueues.LEASE_MILLIS))
                .setBackoff(Durations.fromMillis(300))
                .setMaxAttempts(1_000)
                .setMaxCrashes(0);
        // No job dies, and no activity would wait for the replicas of a dead topic.
        create.getSettingsBuilder().setDeadTopic("");
        while (goesOn.getAsBoolean() && !isCreated) {
            isCreated = calls.create(create.build());
        }
        var take = TakeRequest.newBuilder().setQueue(NAME).setMaxJobs(500).setMaxWait(Durations.fromSeconds(1));
        // A late record may arrive with the last take. Its job would hold the topic's retention for ever.
        var lateTakes = 0;
        while (goesOn.getAsBoolean() || (take.getSettlementsCount() > 0 && lateTakes++ < LATE_TAKES_MAX)) {
            calls.attempt(1, () -> calls.queues().take(take.build())).ifPresent(taken -> {
                take.clearSettlements();
                var fails = !cluster.isCalm() && calls.random().nextInt(3) == 0;
                taken.getJobsList().forEach(job -> take.addSettlements(handle(job, fails && job.getAttempt() == 1)));
            });
            calls.pause(500);
        }
    }

    private Settlement handle(Job job, boolean fails) {
        var id = new TopicPartition(ClusterSim.TOPIC, job.getPartition());
        var record = job.getRecord();
        // The times of records are their numbers.
        var value = Timestamps.toMillis(record.getTimestamp());
        cluster.world.say(() -> "the main topic's worker gets " + value + " at " + record.getOffset() + " of " + id);
        check(
                cluster.transactions.isVisible(value) || cluster.oracle.isForgetful(id),
                "Q4: %s is not committed",
                value);
        if (!fails) {
            oracle.handled(value);
        }
        return Settlement.newBuilder()
                .setReceipt(job.getReceipt())
                .setOutcome(fails ? JobOutcome.JOB_OUTCOME_RETRY : JobOutcome.JOB_OUTCOME_DONE)
                .build();
    }

    /// Names a record that the worker is still owed.
    Optional<String> unrest() {
        cluster.partitionIds().forEach(id -> oracle.owe(id, 0));
        return isCreated || calls.canCreate(NAME) ? oracle.unrest().or(this::openJobs) : Optional.empty();
    }

    /// The worker must not leave before its last settlements, or the queue's hold would keep expired records.
    private Optional<String> openJobs() {
        if (cluster.partitionIds().stream().anyMatch(cluster::isLeftWithoutReplicas)) {
            return Optional.empty();
        }
        var request = DescribeQueueRequest.newBuilder().setQueue(NAME).build();
        var figures = calls.attempt(1, () -> calls.queues().describeQueue(request))
                .map(queue -> queue.getSummary().getFigures());
        cluster.world.say(() -> "the main topic's queue has " + figures.map(QueueAudit::text));
        return figures.filter(known -> known.getReady() + known.getLeased() + known.getWaiting() == 0)
                        .isPresent()
                ? Optional.empty()
                : Optional.of("the main topic's queue has open jobs");
    }
}
