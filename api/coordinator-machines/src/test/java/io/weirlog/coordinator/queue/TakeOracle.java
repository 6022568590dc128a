package io.weirlog.coordinator.queue;

import static io.weirlog.common.Invariant.check;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.queue.JobModel.Job;
import io.weirlog.coordinator.queue.JobModel.Phase;
import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.coordinator.queue.message.Start;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;

/// Checks each lease that a coordinator grants in one queue, and each take that it leaves waiting.
final class TakeOracle {
    private final QueueSim sim;
    private final String name;
    private final StoredState.Queue stored;
    private final JobModel model;
    private final Map<RequestNumber, Waiter> waiting = new LinkedHashMap<>();
    private final Map<Asker, Asked> demands = new HashMap<>();
    /// One past the last job that was offered.
    private final Map<TopicPartition, Long> offeredEnds = new HashMap<>();

    /// @param repeats the jobs that an earlier call of the request still holds
    private record Waiter(QueueRequest.Take take, List<Boolean> settled, List<Job> repeats, long deadlineMillis) {}

    /// The feed and the scan of a kick may each have a demand for one partition.
    private record Asker(TopicPartition partition, boolean isScan) {}

    private record Asked(Demand demand, long atMillis) {}

    TakeOracle(QueueSim sim, String name, StoredState.Queue stored, JobModel model) {
        this.sim = sim;
        this.name = name;
        this.stored = stored;
        this.model = model;
    }

    void arrived(RequestNumber number, QueueRequest.Take take) {
        var repeats =
                model.where(job -> job.isWithWorker() && job.lease.request().equals(take.request()));
        boolean repeated = !repeats.isEmpty()
                || waiting.values().stream()
                        .anyMatch(other -> other.take().request().equals(take.request()));
        var settled = take.settlements().stream()
                .map(each -> !(repeated && each.claim() instanceof Claim.Holder) && model.settle(each))
                .toList();
        waiting.put(
                number,
                new Waiter(take, settled, repeats, model.nowMillis + take.wish().waitMillis()));
    }

    /// The tickets of scans are complements of the feed's.
    private Asker asker(Demand demand) {
        return new Asker(demand.partition(), (demand.ticket() ^ model.incarnation) < 0);
    }

    void offered(Demand demand, Offer offer) {
        var asked = demands.get(asker(demand));
        if (asked != null && asked.demand().equals(demand)) {
            demands.remove(asker(demand));
            if (offer instanceof Offer.Records records && !records.runs().isEmpty()) {
                offeredEnds.put(
                        demand.partition(), records.runs().getLast().end().value());
            }
        }
    }

    /// A share consumer takes `ALREADY_SETTLED` for a success, so none of those jobs may run again.
    void settled(List<Settlement> settlements, List<Settlement.Outcome> outcomes) {
        checkOutcomes(settlements.stream().map(model::settle).toList(), outcomes);
        for (int i = 0; i < outcomes.size(); i++) {
            var late = settlements.get(i);
            if (late.claim() instanceof Claim.Holder && outcomes.get(i) == Settlement.Outcome.ALREADY_SETTLED) {
                var open = model.where(job -> job.partition.id.equals(late.partition()) && job.offset() < late.end());
                check(open.isEmpty(), "Q5: %s is confirmed, but %s are open", late, open);
            }
        }
    }

    private void checkOutcomes(List<Boolean> settled, List<Settlement.Outcome> outcomes) {
        check(settled.size() == outcomes.size(), "Q5: %s for %s", outcomes, settled);
        for (int i = 0; i < settled.size(); i++) {
            check(
                    settled.get(i) == (outcomes.get(i) == Settlement.Outcome.SETTLED),
                    "Q5: %s for %s",
                    outcomes,
                    settled);
            sim.count(outcomes.get(i).name());
        }
    }

    void stepped(QueueResult result, boolean isAtRest) {
        for (var demand : result.demands()) {
            if (demand.queue().equals(name)) {
                demands.put(asker(demand), new Asked(demand, model.nowMillis));
                var cursor = Objects.requireNonNull(stored.cursors.get(demand.partition()));
                if (cursor.unresolved().isPresent()
                        || demand.from()
                                .equals(new Start.At(
                                        new Offset(cursor.position().offset())))) {
                    offeredEnds.remove(demand.partition());
                }
            }
        }
        for (var reply : result.replies()) {
            var waiter = waiting.remove(reply.number());
            if (waiter != null && reply.reply() instanceof QueueReply.Taken taken) {
                checkOutcomes(waiter.settled(), taken.outcomes());
                answered(waiter, taken, isAtRest);
            } else if (reply.reply() instanceof QueueReply.Dying(var ranges)) {
                ranges.stream().filter(each -> each.queue().equals(name)).forEach(each -> moved(each.range()));
            }
        }
        if (isAtRest) {
            waiting.values().forEach(this::checkWaiting);
        }
    }

    private List<Job> jobsOf(LeasedRange range) {
        var jobs = model.where(job -> job.offset() >= range.start().value()
                && job.offset() < range.end().value()
                && job.partition.id.equals(range.partition()));
        check(jobs.size() == range.count(), "Q2: finished records are leased: %s", range);
        return jobs;
    }

    private void answered(Waiter waiter, QueueReply.Taken taken, boolean isAtRest) {
        var take = waiter.take();
        int count = 0;
        boolean mayGoAhead = true;
        boolean isAhead = false;
        for (var range : taken.ranges()) {
            for (var job : jobsOf(range)) {
                count++;
                if (waiter.repeats().isEmpty()) {
                    isAhead = count > take.wish().promptJobs();
                    mayGoAhead &= allowsAhead(job);
                    check(!isAhead || mayGoAhead, "Q6: %s is leased ahead in %s", job, taken);
                    sim.count(
                            isAhead
                                    ? "leased ahead"
                                    : job.receiptCounts && job.lease.ahead() ? "expired ahead" : "leased");
                    check(job.phase == Phase.READY && !job.dying, "Q1: %s is leased", job);
                    check(!model.isBlocked(job), "Q8: %s is leased before an earlier record of its key", job);
                    check(wishes(take, job), "%s is leased to %s", job, take);
                    check(++job.attempts <= model.settings.attemptsMax(), "Q6: %s is leased", job);
                    lease(
                            job,
                            range,
                            new Slot.Lease(
                                    take.request(),
                                    take.holder(),
                                    taken.leaseMillis(),
                                    false,
                                    OptionalLong.of(model.wallMillis),
                                    isAhead));
                    checkSuspect(job, range, taken);
                    job.calls.add(take.call());
                } else {
                    check(
                            waiter.repeats().contains(job)
                                    && job.leaseNumber == range.lease().number(),
                            "Q1: a repeated take gets %s",
                            job);
                    check(!isAhead || job.lease.ahead(), "Q6: the prompt %s would wait in its worker", job);
                    isAhead = job.lease.ahead();
                    job.dueMillis = model.nowMillis + job.lease.millis();
                    job.seemsUndelivered = false;
                    job.calls.remove(Long.valueOf(take.call()));
                    job.calls.add(take.call());
                    if (job.calls.size() > Recipients.CALLS_MAX) {
                        job.calls.removeFirst();
                        job.knowsAllCalls = false;
                    }
                    sim.count("leases repeated");
                }
                check(job.attempts == range.attempt(), "Q6: %s is delivered as %s", job, range);
            }
        }
        if (!waiter.repeats().isEmpty()) {
            check(count == waiter.repeats().size(), "Q1: a repeated take gets %s", taken);
        } else if (count > 0) {
            long countMax = Math.clamp(
                    take.wish().bytesMax() / SimPartition.RECORD_BYTES,
                    1,
                    take.wish().jobsMax());
            check(take.wish().wholeBatches() || count <= countMax, "%s exceeds %s", taken, take);
            int lowest = taken.ranges().stream()
                    .mapToInt(range -> priority(range.partition()))
                    .min()
                    .orElseThrow();
            var passed = model.where(job -> canRun(job) && wishes(take, job) && priority(job.partition.id) > lowest);
            check(!isAtRest || passed.isEmpty(), "%s have a higher priority than %s", passed, taken);
        }
    }

    private boolean allowsAhead(Job job) {
        boolean hasExpiredAhead = job.receiptCounts && job.lease.ahead();
        boolean diesOfACrash = job.attempts + 1 >= model.settings.attemptsMax() || model.settings.crashesMax() == 1;
        return job.crashes == 0 && !hasExpiredAhead && !diesOfACrash;
    }

    private void moved(LeasedRange range) {
        for (var job : jobsOf(range)) {
            check(job.phase == Phase.READY && job.dying, "Q7: a mover gets %s", job);
            lease(job, range, new Slot.Lease(new UUID(0, 0), "", SimMover.LEASE_MILLIS, true));
        }
    }

    private void lease(Job job, LeasedRange range, Slot.Lease lease) {
        job.phase = Phase.LEASED;
        job.hasSlot = true;
        job.wasParked = false;
        job.leaseNumber = range.lease().number();
        job.lease = lease;
        job.receiptCounts = true;
        job.calls.clear();
        job.knowsAllCalls = true;
        job.wasExtended = false;
        job.seemsUndelivered = false;
        job.dueMillis = model.nowMillis + lease.millis();
        sim.history.leased(range.lease(), job.identity);
    }

    private void checkSuspect(Job job, LeasedRange range, QueueReply.Taken taken) {
        check(range.suspect() == (job.crashes > 0), "Q6: %s is delivered as %s", job, range);
        if (range.suspect()) {
            check(taken.ranges().size() == 1 && range.count() == 1, "Q6: a suspect has company: %s", taken);
            sim.count("suspects leased");
        }
    }

    private boolean wishes(QueueRequest.Take take, Job job) {
        return wishes(take, job.partition.id)
                && !(job.crashes > 0 && take.wish().withoutSuspects());
    }

    private boolean wishes(QueueRequest.Take take, TopicPartition partition) {
        return take.wish().partitions().map(only -> only.contains(partition)).orElse(true)
                && take.wish()
                        .rights()
                        .filter(rights -> rights.refused().contains(sim.topics.partition(partition).topic))
                        .isEmpty()
                && !model.settings.paused()
                && model.pausedUntil.getOrDefault(partition, Long.MIN_VALUE) <= model.nowMillis;
    }

    private int priority(TopicPartition partition) {
        var topics = model.settings.topics();
        var own = topics.get(sim.topics.partition(partition).topic);
        return own != null ? own : Collections.max(topics.values());
    }

    private void checkWaiting(Waiter waiter) {
        check(waiter.deadlineMillis() > model.nowMillis, "Q11: a take waits beyond its time: %s", waiter);
        for (var job : model.jobs) {
            check(
                    !canRun(job) || !wishes(waiter.take(), job) || mayWait(waiter, job.partition.id),
                    "Q11: a take waits, and %s is ready",
                    job);
        }
        if (!sim.isMemoryTight) {
            offeredEnds.forEach((partition, end) -> {
                var cursor = stored.cursors.get(partition);
                boolean isOffered = cursor != null
                        && hasRoom(partition, true)
                        && !awaitsSibling(partition)
                        && cursor.position().offset() < end
                        && model.settings.topics().containsKey(sim.topics.partition(partition).topic);
                check(
                        !isOffered || mayWait(waiter, partition),
                        "Q11: a take waits, and %s has offered records",
                        partition);
            });
        }
    }

    private boolean canRun(Job job) {
        return model.isReady(job) && (job.hasSlot || hasRoom(job.partition.id, job.attempts == 0));
    }

    private boolean hasRoom(TopicPartition partition, boolean forFirstAttempt) {
        int openMax = model.settings.openMax();
        boolean leavesReserve =
                priority(partition) < Collections.max(model.settings.topics().values());
        long open = stored.recordsInSlots() + (forFirstAttempt ? stored.parkedRetries() : 0);
        return !sim.isMemoryTight && open < openMax - (leavesReserve ? openMax / 8 : 0);
    }

    /// After a growth, a partition waits while another one of its topic has no offered jobs.
    private boolean awaitsSibling(TopicPartition partition) {
        return stored.growths.containsKey(partition.topicId())
                && stored.cursors.entrySet().stream()
                        .anyMatch(each -> each.getKey().topicId().equals(partition.topicId())
                                && each.getValue().position().offset() >= offeredEnds.getOrDefault(each.getKey(), 0L));
    }

    /// A take may wait briefly for the offer of a partition with a higher priority.
    private boolean mayWait(Waiter waiter, TopicPartition partition) {
        return !wishes(waiter.take(), partition)
                || demands.values().stream()
                        .anyMatch(asked -> !asked.demand().waits()
                                && model.nowMillis < asked.atMillis() + Feed.EXPECT_MILLIS
                                && priority(asked.demand().partition()) > priority(partition));
    }
}
