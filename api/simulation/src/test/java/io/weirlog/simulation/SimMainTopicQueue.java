package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.weirlog.common.TopicPartition;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.Settlement;
import io.weirlog.v1.TakeRequest;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// A second queue, which reads the main topic. Only that topic has unclean elections, and leaves its older records to
/// the archive. The worker must get each committed record that the topic keeps (Q3), and no aborted one (Q4).
final class SimMainTopicQueue {
    private static final String NAME = "main";
    /// A cursor remembers four epochs, and the worker may not have seen all of them.
    private static final int LOST_EPOCHS_MAX = 2;

    private final ClusterSim cluster;
    private final SimQueueCalls calls;
    private final Set<Seen> delivered = new LinkedHashSet<>();
    private final Set<Long> doneValues = new HashSet<>();
    private boolean isCreated;

    private record Seen(TopicPartition id, long offset, int epoch, long value) {}

    SimMainTopicQueue(SimQueueCalls calls) {
        this.cluster = calls.cluster();
        this.calls = calls;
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
        while (goesOn.getAsBoolean()) {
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
        var committed = cluster.oracle.truth(id).committed;
        var entry = record.getOffset() < committed.size()
                ? committed.get((int) record.getOffset())
                : LogContent.Entry.UNKNOWN;
        // The times of records are their numbers.
        var seen = new Seen(id, record.getOffset(), entry.epoch(), Timestamps.toMillis(record.getTimestamp()));
        cluster.world.say(() -> "the main topic's worker gets " + seen);
        check(
                cluster.transactions.isVisible(seen.value) || cluster.oracle.isForgetful(id),
                "Q4: %s is not committed",
                seen);
        delivered.add(seen);
        if (!fails) {
            doneValues.add(seen.value);
        }
        return Settlement.newBuilder()
                .setReceipt(job.getReceipt())
                .setOutcome(fails ? JobOutcome.JOB_OUTCOME_RETRY : JobOutcome.JOB_OUTCOME_DONE)
                .build();
    }

    /// Names a record that the worker is still owed.
    Optional<String> unrest() {
        return cluster.partitionIds().stream()
                .filter(id -> isKnown(id) && (isCreated || calls.canCreate(NAME)))
                .flatMap(id -> owed(id).mapToObj(
                                offset -> "Q3: no worker has finished offset " + offset + " of p" + id.partition()))
                .findFirst();
    }

    /// After an unclean election the oracle knows neither the outcomes of transactions nor the former log starts. A
    /// second one can bring back records that the queue has counted as gone.
    private boolean isKnown(TopicPartition id) {
        var plan = cluster.plan;
        var truth = cluster.oracle.truth(id);
        var lostEpochs = delivered.stream()
                .filter(seen -> seen.id.equals(id)
                        && (seen.offset >= truth.committed.size() || !truth.mayHold(seen.offset, seen.value)))
                .map(Seen::epoch)
                .distinct()
                .count();
        var isPlain = !plan.transactions() && !plan.has(Operation.RECORD_DELETIONS) && cluster.archive.isEmpty();
        return !cluster.isLeftWithoutReplicas(id)
                && (!truth.hadUncleanElection()
                        || (isPlain && truth.uncleanElections == 1 && lostEpochs <= LOST_EPOCHS_MAX));
    }

    private IntStream owed(TopicPartition id) {
        cluster.oracle.noteStarts(id);
        var truth = cluster.oracle.truth(id);
        return IntStream.range((int) truth.deletedUpTo, truth.committed.size()).filter(offset -> {
            var value = truth.committed.get(offset).value();
            return value >= 0 && cluster.transactions.isVisible(value) && !doneValues.contains(value);
        });
    }
}
