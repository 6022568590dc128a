package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.Header;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.QueueFigures;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// Checks what the clients of a queue see. Answers overtake each other, so a lease counts as later than an event only
/// if it was requested after that event.
final class QueueOracle {
    private final ClusterSim cluster;
    private final SimWorld world;
    private final boolean ordered;
    /// By the value of the job's record.
    private final Map<ByteString, History> histories = new LinkedHashMap<>();
    private final List<Delivery> deliveries = new ArrayList<>();
    private final Set<Delivery> givenUp = new HashSet<>();

    private enum End {
        DONE,
        RESULT,
        LETTER
    }

    /// The lease began between the two times.
    record Delivery(Job job, long requestedMillis, long receivedMillis) {
        boolean surelyLastsAt(long millis) {
            return millis < requestedMillis + SimQueues.LEASE_MILLIS;
        }
    }

    private static final class History {
        final String name;
        final long dueMillis;
        final Set<JobOutcome> reported = EnumSet.noneOf(JobOutcome.class);
        final List<End> confirmed = new ArrayList<>();
        OptionalLong offset = OptionalLong.empty();
        long finishedMillis = Long.MAX_VALUE;
        boolean acknowledged;

        History(String name, long dueMillis) {
            this.name = name;
            this.dueMillis = dueMillis;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    QueueOracle(ClusterSim cluster, boolean ordered) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.ordered = ordered;
    }

    /// Returns the value of a new job.
    ByteString newJob(long dueMillis) {
        var history = new History("job " + histories.size(), dueMillis);
        var value = ByteString.copyFromUtf8(history.name);
        histories.put(value, history);
        return value;
    }

    void acknowledged(ByteString value) {
        history(value).acknowledged = true;
    }

    private History history(ByteString value) {
        var history = histories.get(value);
        check(history != null, "Q4: nobody has put '%s'", value.toStringUtf8());
        return Objects.requireNonNull(history);
    }

    private History history(Delivery delivery) {
        return history(delivery.job.getRecord().getValue());
    }

    private History arrived(ConsumedRecord record) {
        var job = history(record.getValue());
        var first = job.offset.orElse(record.getOffset());
        check(first == record.getOffset(), "Q7: %s is at offsets %s and %s", job, first, record.getOffset());
        job.offset = OptionalLong.of(first);
        var earlyMillis =
                job.dueMillis - Math.min(cluster.clients.wallMillis(), Timestamps.toMillis(record.getTimestamp()));
        check(earlyMillis <= 0 || cluster.plan.has(Fault.CLOCK_STEP), "Q7: %s came %s ms early", job, earlyMillis);
        return job;
    }

    List<Delivery> delivered(List<Job> jobs, long requestedMillis) {
        var taken = jobs.stream()
                .map(job -> new Delivery(job, requestedMillis, world.nowMillis()))
                .toList();
        for (var delivery : taken) {
            var job = arrived(delivery.job.getRecord());
            var attempt = delivery.job.getAttempt();
            world.note(job.name, attempt, 0, 0);
            world.say(() -> job + " is delivered in attempt " + attempt + ", as requested at " + requestedMillis);
            check(requestedMillis <= job.finishedMillis, "Q2: %s is leased after its settlement", job);
            check(attempt >= 1 && attempt <= SimQueues.ATTEMPTS_MAX, "Q6: %s has attempt %s", job, attempt);
            deliveries.forEach(earlier -> compare(earlier, delivery));
            deliveries.add(delivery);
        }
        return taken;
    }

    private void compare(Delivery earlier, Delivery next) {
        var one = earlier.job.getRecord();
        var other = next.job.getRecord();
        var job = history(next);
        var isLater = earlier.receivedMillis < next.requestedMillis;
        var overlaps = !givenUp.contains(earlier)
                && earlier.surelyLastsAt(world.nowMillis())
                && next.surelyLastsAt(world.nowMillis());
        if (one.getOffset() == other.getOffset()) {
            check(!overlaps, "Q1: %s has two leases", job);
            check(
                    !isLater
                            || next.job.getAttempt() > earlier.job.getAttempt()
                            || job.reported.contains(JobOutcome.JOB_OUTCOME_RELEASE),
                    "Q6: attempt %s of %s was not counted",
                    earlier.job.getAttempt(),
                    job);
        } else if (ordered && one.getKey().equals(other.getKey())) {
            check(
                    !overlaps && (!isLater || one.getOffset() < other.getOffset()),
                    "Q8: %s and %s have one key, and do not run in order",
                    history(earlier),
                    job);
        }
    }

    void settling(Delivery delivery, JobOutcome outcome) {
        givenUp.add(delivery);
        history(delivery).reported.add(outcome);
    }

    /// A late receipt is also accepted if the job has ended in another way.
    void settled(Delivery delivery, JobOutcome outcome) {
        world.say(() -> history(delivery) + " is settled: " + outcome);
        if (outcome == JobOutcome.JOB_OUTCOME_DONE || outcome == JobOutcome.JOB_OUTCOME_BURY) {
            var job = finished(delivery);
            if (delivery.surelyLastsAt(world.nowMillis())) {
                job.confirmed.add(outcome == JobOutcome.JOB_OUTCOME_DONE ? End.DONE : End.LETTER);
            }
        }
    }

    void writing(Delivery delivery) {
        givenUp.add(delivery);
    }

    void written(Delivery delivery) {
        world.say(() -> history(delivery) + " has its result");
        finished(delivery).confirmed.add(End.RESULT);
    }

    private History finished(Delivery delivery) {
        world.tookEffect(Workload.QUEUES);
        var job = history(delivery);
        job.finishedMillis = Math.min(job.finishedMillis, world.nowMillis());
        return job;
    }

    /// Returns why jobs are unfinished, or else checks how each has ended. The arguments were read in their order.
    Optional<String> audit(QueueFigures figures, List<ConsumedRecord> records, List<ConsumedRecord> outcomes) {
        var jobs = records.stream().map(this::arrived).toList();
        var ends = ends(outcomes);
        var finished = figures.getDone() + figures.getDead();
        check(figures.getGone() == 0, "Q3: %s jobs are gone", figures.getGone());
        check(finished <= jobs.size(), "Q3: %s of %s jobs are finished", finished, jobs.size());
        for (var job : histories.values()) {
            if (!jobs.contains(job) && (job.acknowledged || job.offset.isPresent() || ends.containsKey(job))) {
                return Optional.of(job + " is not in its topic");
            }
        }
        if (finished < jobs.size() || figures.getDying() > 0 || !figures.hasDelayed() || figures.getDelayed() > 0) {
            return Optional.of("the queue has " + jobs.size() + " jobs, and "
                    + figures.toString().lines().toList());
        }
        for (var job : jobs) {
            var end = ends.getOrDefault(job, End.DONE);
            world.count("queue: audited " + end);
            check(end != End.DONE || job.reported.contains(JobOutcome.JOB_OUTCOME_DONE), "Q3: nobody finished %s", job);
            check(
                    job.confirmed.isEmpty() || job.confirmed.equals(List.of(end)),
                    "Q9: %s has ended as %s, but workers were told %s",
                    job,
                    end,
                    job.confirmed);
        }
        var letters = Collections.frequency(ends.values(), End.LETTER);
        check(letters == figures.getDead(), "Q7: %s dead jobs have %s letters", figures.getDead(), letters);
        return Optional.empty();
    }

    private Map<History, End> ends(List<ConsumedRecord> outcomes) {
        var ends = new HashMap<History, End>();
        for (var record : outcomes) {
            var job = history(record.getValue());
            var end = record.getHeadersCount() == 0 ? End.RESULT : End.LETTER;
            var before = ends.put(job, end);
            check(before == null, "Q7, Q9: %s has a %s and a %s", job, before, end);
            check(
                    end == End.RESULT
                            || (has(record, "cause", "buried")
                                    ? job.reported.contains(JobOutcome.JOB_OUTCOME_BURY)
                                    : has(record, "attempts", SimQueues.ATTEMPTS_MAX)),
                    "Q6: %s is dead without a burial or its last attempt",
                    job);
        }
        return ends;
    }

    private static boolean has(ConsumedRecord letter, String name, Object value) {
        return letter.getHeadersList()
                .contains(Header.newBuilder()
                        .setKey("weirlog.dead." + name)
                        .setValue(ByteString.copyFromUtf8(value.toString()))
                        .build());
    }
}
