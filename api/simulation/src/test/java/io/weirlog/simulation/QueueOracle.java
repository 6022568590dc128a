package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.weirlog.simulation.JobHistory.End;
import io.weirlog.simulation.JobHistory.Life;
import io.weirlog.simulation.JobHistory.Place;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.Settlement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Checks what the workers of a queue see. Answers overtake each other, so a lease counts as later than an event only
/// if it was requested after that event.
final class QueueOracle {
    final QueuePlan plan;
    final QueueInterventions operator;
    private final ClusterSim cluster;
    private final SimWorld world;
    /// By the value of the job's record.
    private final Map<ByteString, JobHistory> histories = new LinkedHashMap<>();
    private final List<Delivery> deliveries = new ArrayList<>();
    /// The time at which each worker began to settle.
    private final Map<Delivery, Long> givenUp = new HashMap<>();
    /// The confirmed waits for a retry, in milliseconds.
    private final Map<Delivery, Long> waits = new HashMap<>();

    /// The expiry of these leases may count no attempt.
    private final Set<Delivery> ahead = new HashSet<>();

    /// The lease began between the two times.
    record Delivery(Job job, Life life, long requestedMillis, long receivedMillis) {
        boolean surelyLastsAt(long millis) {
            return millis < requestedMillis + SimQueues.LEASE_MILLIS;
        }

        boolean precedes(Delivery next) {
            return receivedMillis < next.requestedMillis;
        }
    }

    QueueOracle(ClusterSim cluster, QueuePlan plan) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.plan = plan;
        this.operator = new QueueInterventions(plan);
    }

    /// The job's record must have its name as the value.
    JobHistory newJob(long dueWallMillis, boolean sharesKey) {
        var job = new JobHistory("job " + histories.size(), world.nowMillis(), dueWallMillis, sharesKey);
        histories.put(ByteString.copyFromUtf8(job.name), job);
        return job;
    }

    Collection<JobHistory> jobs() {
        return histories.values();
    }

    void acknowledged(JobHistory job, boolean isDelayed) {
        job.acknowledged = true;
        if (isDelayed) {
            job.delayedIndex = cluster.metadata.latest().index();
        } else {
            job.arrivedMillis = Math.min(job.arrivedMillis, world.nowMillis());
        }
    }

    JobHistory history(ConsumedRecord record) {
        var history = histories.get(record.getValue());
        check(history != null, "Q4: nobody has put '%s'", record.getValue().toStringUtf8());
        return Objects.requireNonNull(history);
    }

    Life arrived(Place place, ConsumedRecord record) {
        var job = history(record);
        var life = job.at(place);
        job.arrivedMillis = Math.min(job.arrivedMillis, world.nowMillis());
        var copies =
                job.lives.keySet().stream().filter(each -> !each.isLetter()).toList();
        var redriven = plan.repetition() == QueuePlan.Repetition.REDRIVE ? operator.kickedMax : 0;
        check(copies.size() <= 1 + redriven, "Q7: %s is at %s", job, copies);
        check(!place.isLetter() || record.getHeadersCount() > 0, "Q4: the result of %s is kicked", life);
        var earlyMillis =
                job.dueWallMillis - Math.min(cluster.clients.wallMillis(), Timestamps.toMillis(record.getTimestamp()));
        check(earlyMillis <= 0 || cluster.plan.has(Fault.CLOCK_STEP), "Q7: %s came %s ms early", job, earlyMillis);
        return life;
    }

    List<Delivery> delivered(List<Job> jobs, long requestedMillis) {
        var taken = jobs.stream()
                .map(job ->
                        new Delivery(job, arrived(Place.of(job), job.getRecord()), requestedMillis, world.nowMillis()))
                .toList();
        for (var delivery : taken) {
            var life = delivery.life;
            var attempt = delivery.job.getAttempt();
            world.note(life.job.name, attempt, 0, 0);
            world.say(() -> life + " is delivered in attempt " + attempt + ", as requested at " + requestedMillis);
            check(attempt >= 1 && attempt <= SimQueues.ATTEMPTS_MAX, "Q6: %s has attempt %s", life, attempt);
            check(
                    requestedMillis <= operator.pausedMillis || world.nowMillis() >= operator.resumedMillis,
                    "pause: %s is leased while the queue is paused",
                    life);
            if (!operator.mayRepeat(life.job)) {
                check(requestedMillis <= life.finishedMillis, "Q2: %s is leased after its settlement", life);
                check(
                        requestedMillis <= operator.droppedMillis.getOrDefault(life.place, QueueInterventions.NEVER),
                        "Q2: %s is leased after it was dropped",
                        life);
                deliveries.forEach(earlier -> compare(earlier, delivery));
                life.unfinishedMillis = Math.max(life.unfinishedMillis, requestedMillis);
            }
            deliveries.add(delivery);
        }
        return taken;
    }

    /// Whether a take may have left out a leased job as gone or unreadable, and delivered later ones in its place.
    boolean maySkipJobs() {
        var losesRecords = plan.compacted() || plan.deletes() || plan.expires() || plan.retains() || plan.archived();
        var hasSeveralSources = operator.kickedMax > 0 || operator.grownMillis != QueueInterventions.NEVER;
        return losesRecords || hasSeveralSources || cluster.plan.unclean() || cluster.plan.rollsBack();
    }

    void mayBeAhead(Delivery delivery) {
        if (delivery.job.getAttempt() < SimQueues.ATTEMPTS_MAX && !delivery.job.getSuspect()) {
            world.count("queue: job may be leased ahead");
            ahead.add(delivery);
        }
    }

    private void compare(Delivery earlier, Delivery next) {
        if (earlier.life == next.life) {
            compareAttempts(earlier, next);
        } else if (plan.ordered()
                && earlier.job.getRecord().getKey().equals(next.job.getRecord().getKey())
                && !operator.mayBeVoided(earlier.life)
                && !operator.mayBeVoided(next.life)) {
            check(
                    keepsOrder(earlier, next),
                    "Q8: %s and %s have one key, and do not run in order",
                    earlier.life,
                    next.life);
        }
    }

    private boolean overlap(Delivery earlier, Delivery next) {
        return !givenUp.containsKey(earlier)
                && earlier.surelyLastsAt(world.nowMillis())
                && next.surelyLastsAt(world.nowMillis());
    }

    private void compareAttempts(Delivery earlier, Delivery next) {
        var life = next.life;
        var isCounted = next.job.getAttempt() > earlier.job.getAttempt();
        check(!overlap(earlier, next), "Q1: %s has two leases", life);
        // Only an expiry is spared, and it counts no crash either. A confirmed failure in time always counts.
        var isSpared = ahead.contains(earlier)
                && !earlier.surelyLastsAt(world.nowMillis())
                && !waits.containsKey(earlier)
                && !next.job.getSuspect()
                && next.job.getAttempt() == earlier.job.getAttempt();
        check(
                !earlier.precedes(next)
                        || isCounted
                        || isSpared
                        || life.reported.contains(JobOutcome.JOB_OUTCOME_RELEASE),
                "Q6: attempt %s of %s was not counted",
                earlier.job.getAttempt(),
                life);
        long retriedMillis = givenUp.getOrDefault(earlier, 0L);
        if (isCounted && operator.wokenMillis < retriedMillis && !cluster.plan.has(Fault.CLOCK_STEP)) {
            var earlyMillis = retriedMillis + waits.getOrDefault(earlier, 0L) - world.nowMillis();
            check(earlyMillis <= 0, "retry: %s returns %s ms early", life, earlyMillis);
        }
    }

    private boolean keepsOrder(Delivery earlier, Delivery next) {
        var one = earlier.life.place;
        var other = next.life.place;
        if (one.topic().equals(other.topic()) && one.partition() == other.partition()) {
            return !overlap(earlier, next) && (!earlier.precedes(next) || one.offset() < other.offset());
        }
        var isOvertaken = one.partition() > 0
                && !other.isLetter()
                && next.life.job.arrivedMillis < operator.grownMillis
                && earlier.precedes(next)
                && plan.repetition() != QueuePlan.Repetition.REDRIVE;
        return !(overlap(earlier, next) || isOvertaken);
    }

    void settling(Delivery delivery, JobOutcome outcome) {
        writing(delivery);
        delivery.life.reported.add(outcome);
    }

    /// A late receipt is also accepted if the job has ended in another way.
    void settled(Delivery delivery, Settlement settlement) {
        var outcome = settlement.getOutcome();
        var isInTime = delivery.surelyLastsAt(world.nowMillis());
        world.say(() -> delivery.life + " is settled: " + outcome);
        if (outcome == JobOutcome.JOB_OUTCOME_DONE || outcome == JobOutcome.JOB_OUTCOME_BURY) {
            finished(delivery.life);
            if (isInTime) {
                delivery.life.confirmed.add(outcome == JobOutcome.JOB_OUTCOME_DONE ? End.DONE : End.LETTER);
            }
        } else if (isInTime) {
            waits.put(delivery, Durations.toMillis(settlement.getDuration()));
        }
    }

    void writing(Delivery delivery) {
        givenUp.put(delivery, world.nowMillis());
    }

    void written(Delivery delivery) {
        world.say(() -> delivery.life + " has its result");
        finished(delivery.life);
        delivery.life.confirmed.add(End.RESULT);
    }

    private void finished(Life life) {
        world.tookEffect(Workload.QUEUES);
        life.finishedMillis = Math.min(life.finishedMillis, world.nowMillis());
    }
}
