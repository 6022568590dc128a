package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueSettings;
import java.util.Optional;
import java.util.UUID;

/// Distinguishes an outage from a job that crashes its workers.
///
/// A worker that reports a failure has survived the job, so the job is retried in full batches. A delivery that ends
/// without a report is a crash. All jobs of that worker become suspects and run alone, so that only the guilty one
/// crashes again. A reported failure clears the suspicion.
///
/// A job that is leased ahead may only have waited in its worker, so its expiry counts neither as an attempt nor as a
/// crash. Its next lease is a prompt one, which counts (Q6).
final class Attempts {
    private static final int SHARED_ATTEMPTS_MAX = 3;
    /// Spreads similar request ids over all bits (Fibonacci hashing).
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private static final int LARGE_BACKLOG_JOBS = 10_000;
    private static final int JITTER_GROUP_OFFSETS = 512;

    private Attempts() {}

    /// The attempts after which a record is delivered alone in a queue without a limit of crashes, much as in Kafka.
    static int shared(QueueSettings settings) {
        return Math.min(SHARED_ATTEMPTS_MAX, Math.ceilDiv(settings.attemptsMax(), 2));
    }

    static Slot crashed(Slot slot, WorkQueue queue) {
        boolean counts = queue.settings().crashesMax() > 0 || slot.attempts() >= shared(queue.settings());
        return counts ? slot.withCrashes(slot.crashes() + 1) : slot;
    }

    /// Whether records that have had this many attempts would survive a crash in the next one.
    static boolean survivesCrash(int attempts, QueueSettings settings) {
        return attempts + 1 < settings.attemptsMax() && settings.crashesMax() != 1;
    }

    /// Whether a ready slot may be leased ahead, or have such leases behind it in its take. A worker reports in groups,
    /// so a job that it has finished may share the crash of a later one.
    static boolean allowsAhead(Slot slot, QueueSettings settings) {
        return !slot.isSuspect() && !slot.isAhead() && survivesCrash(slot.attempts(), settings);
    }

    /// Returns the wait before a retry.
    ///
    /// With jitter, each take has its own grid of due times, half a backoff apart. Different takes spread evenly,
    /// while the jobs of one take return together even if they fail one by one.
    static long backoffMillis(QueueSettings settings, int attempts, UUID take, long wallMillis) {
        long millis = settings.backoffMillisAfter(attempts);
        if (!settings.jitter() || millis < 2) {
            return millis;
        }
        long phase = (take.hashCode() * SPREAD) >>> 16;
        return millis - Math.floorMod(wallMillis + phase, millis / 2);
    }

    /// Returns the seed of the jitter, normally the take's id. In a large backlog neighbouring jobs share a seed,
    /// because jobs with scattered due times need far more memory, and a read each.
    static UUID jitterGroup(OpenSlot open) {
        return open.source().pages().jobs() < LARGE_BACKLOG_JOBS || open.span().keyHash() != Offer.Run.NO_KEY
                ? open.lease().request()
                : new UUID(open.span().partition().partition() * SPREAD, open.start() / JITTER_GROUP_OFFSETS);
    }

    static boolean isHeldTooLong(Slot slot, LeaseVerdict verdict, Changes changes) {
        if (!(verdict instanceof LeaseVerdict.Extend(var _, var holdMillisMax)) || holdMillisMax.isEmpty()) {
            return false;
        }
        var delivered = slot.lease().orElseThrow().deliveredWallMillis();
        return delivered.isPresent() && changes.wallMillis() - delivered.getAsLong() >= holdMillisMax.getAsLong();
    }

    /// Adds retried records to the range that their take has just leased, if they continue it. Jobs that failed one by
    /// one would otherwise need a slot and a read each.
    static Optional<LeasedRange> join(WorkQueue queue, LeasedRange last, OpenSlot ready, Changes changes) {
        var span = ready.span();
        if (ready.slot().attempts() == 0
                || last.attempt() != ready.slot().attempts() + 1
                || last.end().value() != span.start()
                || !last.partition().equals(span.partition())
                || !last.epoch().equals(span.epoch())
                || last.bytes() != (long) last.count() * span.bytesEach()
                || queue.settings().ordered()) {
            return Optional.empty();
        }
        var leased = ready.source().slots(last.start().value(), span.start()).getFirst();
        int count = last.count() + span.count();
        var both = new Slot.Span(
                span.partition(),
                span.generation(),
                leased.start(),
                count,
                span.epoch(),
                span.bytesEach(),
                leased.span().timestampMillis(),
                span.keyHash());
        var joined = leased.slot().with(leased.slot().number(), both);
        queue.slots().free(ready, changes);
        queue.slots().replace(leased, leased.with(joined, leased.dueMillis()), changes);
        changes.mayEndPart();
        return Optional.of(queue.range(joined));
    }
}
