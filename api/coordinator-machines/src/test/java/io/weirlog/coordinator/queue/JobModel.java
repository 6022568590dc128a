package io.weirlog.coordinator.queue;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.Death;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueRequest.Action;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/// The open records of one queue as a plain list, without ranges, indexes or timers. It predicts each settlement.
final class JobModel {
    final List<Job> jobs = new ArrayList<>();
    final Map<TopicPartition, Long> pausedUntil = new HashMap<>();
    QueueSettings settings = QueueSettings.DEFAULT;
    long incarnation;
    /// The gone and skipped records are not predicted.
    Totals totals = Totals.ZERO;

    long nowMillis;
    long wallMillis;

    enum Phase {
        READY,
        LEASED,
        WAITING,
        PENDING
    }

    /// A record in one pass of a queue over its partition.
    record Identity(long incarnation, long generation, SimPartition.Entry entry) {}

    static final class Job {
        final SimPartition partition;
        final Identity identity;
        Phase phase = Phase.READY;
        int attempts;
        int crashes;
        long leaseNumber;
        Slot.Lease lease = new Slot.Lease(new UUID(0, 0), "", 0, false);
        boolean receiptCounts;
        boolean dying;
        boolean redriven;
        /// False for a parked job, and for one that the cursor has passed in this step.
        boolean hasSlot;
        /// A page forgets the number of its jobs' last lease.
        boolean wasParked;
        /// Orders the jobs of a key that have no slot, across partitions.
        long rank;

        long key;
        long waitMillis;
        long dueMillis;
        /// The calls that the coordinator knows to have the lease, the newest last.
        final List<Long> calls = new ArrayList<>();

        boolean knowsAllCalls;
        boolean seemsUndelivered;
        boolean wasExtended;
        QueueRequest.Transaction transaction = new QueueRequest.Transaction(0, 0);

        Job(SimPartition partition, Identity identity) {
            this.partition = partition;
            this.identity = identity;
            this.key = identity.entry().key;
        }

        int offset() {
            return identity.entry().offset;
        }

        boolean isHeld() {
            return phase == Phase.LEASED || phase == Phase.PENDING;
        }

        boolean isWithWorker() {
            return phase == Phase.LEASED && !lease.ofMover();
        }

        /// Takes the state of a slot that a new coordinator has loaded.
        void load(Slot slot, Moment now) {
            phase = phaseOf(slot);
            attempts = slot.attempts();
            crashes = slot.crashes();
            leaseNumber = slot.lastLease();
            lease = slot.lease().orElse(lease);
            receiptCounts = slot.lease().isPresent();
            dying = slot.death().isPresent();
            redriven = slot.death()
                    .filter(death -> death.cause() == Death.Cause.REDRIVEN)
                    .isPresent();
            key = dying ? slot.span().keyHash() : key;
            waitMillis = slot.state() instanceof Slot.Waiting(var _, var millis) ? millis : 0;
            dueMillis = now.monotonicMillis()
                    + (slot.state() instanceof Slot.Waiting wait
                            ? Math.min(wait.millis(), wait.dueWallMillis() - now.wallMillis())
                            : lease.millis());
            transaction = slot.state() instanceof Slot.Pending(var of) ? of : transaction;
        }

        boolean isAsIn(Slot slot) {
            return phase == phaseOf(slot)
                    && crashes == slot.crashes()
                    && attempts == slot.attempts()
                    && (wasParked || leaseNumber == slot.lastLease())
                    && dying == slot.death().isPresent()
                    && slot.lease().equals(receiptCounts ? Optional.of(lease) : Optional.empty());
        }

        private static Phase phaseOf(Slot slot) {
            return switch (slot.state()) {
                case Slot.Ready _ -> Phase.READY;
                case Slot.Leased _ -> Phase.LEASED;
                case Slot.Waiting _ -> Phase.WAITING;
                case Slot.Pending _ -> Phase.PENDING;
            };
        }

        @Override
        public String toString() {
            return "%s-%d %s (%s%s, %d attempts, lease %d)"
                    .formatted(
                            partition.topic,
                            partition.id.partition(),
                            identity.entry(),
                            phase,
                            dying ? ", dying" : "",
                            attempts,
                            leaseNumber);
        }
    }

    Optional<Job> job(TopicPartition partition, long offset) {
        for (var job : jobs) {
            if (job.offset() == offset && job.partition.id.equals(partition)) {
                return Optional.of(job);
            }
        }
        return Optional.empty();
    }

    List<Job> where(Predicate<Job> condition) {
        var found = new ArrayList<>(jobs);
        found.removeIf(condition.negate());
        return found;
    }

    boolean isBlocked(Job job) {
        if (settings.ordered() && job.key != Offer.Run.NO_KEY) {
            for (var other : jobs) {
                if (other.key == job.key && precedes(other, job)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean precedes(Job other, Job job) {
        if (other.partition == job.partition) {
            return other.offset() < job.offset();
        }
        boolean isLetter = !settings.topics().keySet().containsAll(List.of(job.partition.topic, other.partition.topic));
        return !job.hasSlot
                && (other.partition.topic.equals(job.partition.topic)
                        ? other.hasSlot || other.rank < job.rank
                        : other.hasSlot && isLetter);
    }

    boolean isReady(Job job) {
        return job.phase == Phase.READY && !job.dying && job.attempts < settings.attemptsMax() && !isBlocked(job);
    }

    boolean counts(Claim claim, Job job) {
        return switch (claim) {
            case Claim.Lease(var of, var number) -> of == incarnation && number == job.leaseNumber && job.receiptCounts;
            case Claim.Holder(var name) ->
                job.isWithWorker() && job.lease.holder().equals(name);
        };
    }

    /// Returns whether the outcome must be [Settlement.Outcome#SETTLED].
    boolean settle(Settlement settlement) {
        var settled = where(job -> job.offset() >= settlement.start().value()
                && job.offset() < settlement.end()
                && job.partition.id.equals(settlement.partition())
                && job.phase != Phase.PENDING
                && counts(settlement.claim(), job));
        boolean whole = settled.size() == settlement.count();
        if (whole || settlement.claim() instanceof Claim.Lease) {
            settled.forEach(job -> apply(job, settlement.verdict()));
        }
        return whole;
    }

    void apply(Job job, LeaseVerdict verdict) {
        boolean ofMover = job.lease.ofMover();
        if (verdict instanceof LeaseVerdict.Unreadable(var call) && !ofMover) {
            pausedUntil.put(job.partition.id, nowMillis + Takes.PAUSE_MILLIS);
            apply(job, new LeaseVerdict.GiveBack(call));
            return;
        }
        if (verdict instanceof LeaseVerdict.GiveBack(var call) && call.isPresent()) {
            Long number = call.get().number();
            boolean seemsUndelivered = job.seemsUndelivered
                    || (!job.wasExtended
                            && call.get().isAwaited()
                            && job.calls.indexOf(number) == job.calls.size() - 1);
            if (!(job.calls.remove(number) && job.calls.isEmpty() && job.knowsAllCalls)) {
                if (seemsUndelivered && !job.isHeld()) {
                    int uncounted = job.attempts;
                    resume(job);
                    job.attempts = uncounted;
                }
                job.seemsUndelivered = seemsUndelivered;
                return;
            }
        }
        resume(job);
        job.seemsUndelivered = false;
        job.wasExtended |= verdict instanceof LeaseVerdict.Extend;
        job.phase = Phase.READY;
        job.receiptCounts = verdict instanceof LeaseVerdict.Extend;
        switch (verdict) {
            case LeaseVerdict.Done _ when job.redriven -> finish(job, Totals.Kind.SKIPPED);
            case LeaseVerdict.Done _ -> finish(job, ofMover ? Totals.Kind.DEAD : Totals.Kind.DONE);
            case LeaseVerdict.Gone _ -> finish(job, Totals.Kind.GONE_BY_RETENTION);
            case LeaseVerdict.Bury _ -> job.dying = true;
            case LeaseVerdict.GiveBack _ -> job.attempts -= ofMover ? 0 : 1;
            case LeaseVerdict.Unreadable _ -> waitFor(job, Takes.PAUSE_MILLIS);
            case LeaseVerdict.Retry(var after, var _) -> {
                totals = totals.plus(Totals.Kind.RETRIED, ofMover ? 0 : 1);
                waitFor(job, after.orElse(backoffMillis(job)));
            }
            case LeaseVerdict.Lost(var retry) -> {
                totals = totals.plus(Totals.Kind.RETRIED, 1);
                int earlier = job.crashes;
                waitFor(job, retry.afterMillis().orElse(backoffMillis(job)));
                job.crashes = earlier;
                crash(job);
            }
            case LeaseVerdict.Extend(var wished, var _) -> {
                long millis = wished.orElse(job.lease.millis());
                job.phase = Phase.LEASED;
                job.dueMillis = nowMillis + millis;
                job.lease = new Slot.Lease(
                        job.lease.request(),
                        job.lease.holder(),
                        Math.max(millis, job.lease.millis()),
                        ofMover,
                        job.lease.deliveredWallMillis(),
                        job.lease.ahead());
            }
        }
    }

    /// Takes back the effects of an expiry when its worker reports after all.
    void resume(Job job) {
        job.attempts += job.lease.ahead() && !job.isHeld() ? 1 : 0;
        job.dying = job.lease.ofMover();
        job.crashes -= job.isHeld() || job.dying || job.seemsUndelivered || job.crashes == 0 ? 0 : 1;
    }

    private void crash(Job job) {
        job.crashes += settings.crashesMax() > 0 || hasUsedSharedAttempts(job) ? 1 : 0;
    }

    private boolean hasUsedSharedAttempts(Job job) {
        return job.attempts >= 3 || 2 * job.attempts >= settings.attemptsMax();
    }

    private long backoffMillis(Job job) {
        long whole = Math.min(settings.backoffMillisMax(), settings.backoffMillis() << (job.attempts - 1));
        long chosen = Attempts.backoffMillis(settings, job.attempts, job.lease.request(), wallMillis);
        return settings.jitter() ? Math.clamp(chosen, whole / 2, whole) : whole;
    }

    /// Returns the number of jobs that the action changes.
    int control(Action action) {
        Predicate<Job> waits = job -> job.phase == Phase.WAITING && !job.dying;
        List<Job> changed = switch (action) {
            case Action.SetPaused _ -> List.of();
            case Action.DropJob(var partition, var offset) ->
                job(partition, offset.value()).filter(job -> job.phase != Phase.PENDING).stream()
                        .toList();
            case Action.RetryJob(var partition, var offset) ->
                job(partition, offset.value()).filter(waits).stream().toList();
            case Action.RetryAll _ -> where(waits);
        };
        changed.forEach(
                action instanceof Action.DropJob
                        ? job -> finish(job, Totals.Kind.GONE_BY_RETENTION)
                        : job -> job.phase = Phase.READY);
        return changed.size();
    }

    private void waitFor(Job job, long millis) {
        job.waitMillis = millis;
        job.key = job.dying ? Offer.Run.NO_KEY : job.key;
        job.phase = Phase.WAITING;
        job.dueMillis = nowMillis + millis;
        job.crashes = 0;
    }

    private void finish(Job job, Totals.Kind kind) {
        jobs.remove(job);
        totals = totals.plus(kind, 1);
    }

    /// Ends the leases and waits that are due, and lets the records without attempts die.
    void advance() {
        for (int i = jobs.size() - 1; i >= 0; i--) {
            var job = jobs.get(i);
            if ((job.phase == Phase.LEASED || job.phase == Phase.WAITING) && job.dueMillis <= nowMillis) {
                totals = totals.plus(Totals.Kind.EXPIRED, job.isWithWorker() ? 1 : 0);
                if (job.isWithWorker() && job.lease.ahead()) {
                    job.attempts--;
                } else if (job.isWithWorker() && !job.seemsUndelivered) {
                    crash(job);
                }
                job.phase = Phase.READY;
            }
            if (!job.isHeld()
                    && !job.dying
                    && (job.hasSlot || settings.deadTopic().isEmpty())
                    && (job.attempts >= settings.attemptsMax()
                            || (settings.crashesMax() > 0 && job.crashes >= settings.crashesMax()))) {
                job.dying = true;
                job.phase = Phase.READY;
            }
            if (!job.isHeld() && job.dying && settings.deadTopic().isEmpty()) {
                finish(job, Totals.Kind.DEAD);
            }
        }
    }
}
