package io.weirlog.coordinator.queue;

import io.weirlog.common.Invariant;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Death;
import io.weirlog.coordinator.queue.message.QueueRequest;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/// Consecutive open records in one state.
///
/// | From | Event | To |
/// |---|---|---|
/// | ready | a take | leased |
/// | leased | expired, given back | ready |
/// | leased | retry | waiting, then ready |
/// | leased | buried, or the last attempt ends | ready and dying |
/// | leased | held by a transaction | pending |
/// | pending | the transaction aborts | leased |
/// | leased, pending | done, committed | freed |
///
/// Dying records pass through the same states, with a mover in place of a worker.
///
/// @param number its key in the log. Numbers are reused, so the log has no more keys than the queue ever had slots.
/// @param lease the lease whose receipts are valid; an expired one stays until the next replaces it
/// @param lastLease the number of the latest lease, also after it was settled; 0 before the first
/// @param death present if the records are dying
/// @param crashes the deliveries in a row that ended without a report; see [Attempts]
public record Slot(
        int number,
        Span span,
        State state,
        int attempts,
        Optional<Lease> lease,
        long lastLease,
        Optional<Death> death,
        int crashes) {
    /// The records of a slot.
    ///
    /// @param generation the generation of the partition's cursor
    /// @param bytesEach the average size
    /// @param keyHash the key hash of the only record, or `Offer.Run.NO_KEY`
    public record Span(
            TopicPartition partition,
            long generation,
            long start,
            int count,
            LeaderEpoch epoch,
            int bytesEach,
            long timestampMillis,
            long keyHash) {
        public Span {
            Invariant.check(start >= 0 && count > 0, "Q10: a slot at %d has %d records", start, count);
            Invariant.check(bytesEach > 0, "Q10: a slot at %d has records of %d bytes", start, bytesEach);
        }

        long end() {
            return start + count;
        }

        Span sized(int bytes) {
            return new Span(partition, generation, start, count, epoch, bytes, timestampMillis, keyHash);
        }

        Span keyed(long hash) {
            return new Span(partition, generation, start, count, epoch, bytesEach, timestampMillis, hash);
        }

        Span part(long from, long to) {
            return new Span(partition, generation, from, (int) (to - from), epoch, bytesEach, timestampMillis, keyHash);
        }
    }

    /// @param millis the time that a new coordinator gives the lease
    /// @param deliveredWallMillis when a worker got the lease; empty for movers, and in records of version 0.3.0
    /// @param ahead whether the records may wait in their worker; see [Attempts]
    public record Lease(
            UUID request,
            String holder,
            long millis,
            boolean ofMover,
            OptionalLong deliveredWallMillis,
            boolean ahead) {
        public Lease(UUID request, String holder, long millis, boolean ofMover) {
            this(request, holder, millis, ofMover, OptionalLong.empty(), false);
        }

        Lease asAhead() {
            return new Lease(request, holder, millis, ofMover, deliveredWallMillis, true);
        }

        Lease lastingAtLeast(long millisMin) {
            return new Lease(request, holder, Math.max(millis, millisMin), ofMover, deliveredWallMillis, ahead);
        }
    }

    public sealed interface State {}

    public record Ready() implements State {}

    public record Leased() implements State {}

    /// @param millis the full backoff, which caps the remaining wait if a new coordinator's clock is behind
    public record Waiting(long dueWallMillis, long millis) implements State {}

    public record Pending(QueueRequest.Transaction transaction) implements State {}

    public static final State READY = new Ready();
    public static final State LEASED = new Leased();

    public Slot {
        Invariant.check(number >= 0 && attempts >= 0, "Q10: slot %d has %d attempts", number, attempts);
        Invariant.check(
                lease.isPresent() || state instanceof Ready || state instanceof Waiting,
                "Q1: slot %d is held without lease %d",
                number,
                lastLease);
    }

    public Slot(
            int number,
            Span span,
            State state,
            int attempts,
            Optional<Lease> lease,
            long lastLease,
            Optional<Death> death) {
        this(number, span, state, attempts, lease, lastLease, death, 0);
    }

    /// Whether the records may have crashed a worker. Each of them is then delivered alone.
    boolean isSuspect() {
        return crashes > 0 && death.isEmpty();
    }

    Slot withCrashes(int count) {
        return new Slot(number, span, state, attempts, lease, lastLease, death, count);
    }

    /// Creates a slot for records that were never leased. It gets its number when it is stored.
    static Slot unbegun(Span span) {
        return new Slot(0, span, READY, 0, Optional.empty(), 0, Optional.empty());
    }

    /// Whether a worker, a mover or a transaction has the records.
    boolean isHeld() {
        return state instanceof Leased || state instanceof Pending;
    }

    Slot with(int newNumber, Span newSpan) {
        return new Slot(newNumber, newSpan, state, attempts, lease, lastLease, death, crashes);
    }

    Slot in(State next) {
        return new Slot(number, span, next, attempts, lease, lastLease, death, crashes);
    }

    Slot leased(long leaseNumber, Lease to) {
        return new Slot(
                number,
                span,
                LEASED,
                to.ofMover() ? attempts : attempts + 1,
                Optional.of(to),
                leaseNumber,
                death,
                crashes);
    }

    /// Continues the lease. A worker that reports after its last attempt has expired saves the records from dying.
    Slot resumed(Lease as) {
        // A late report shows that the expiry was no crash.
        int counted = isHeld() || as.ofMover() ? crashes : Math.max(0, crashes - 1);
        return new Slot(
                number,
                span,
                LEASED,
                as.ahead() && !isHeld() ? attempts + 1 : attempts,
                Optional.of(as),
                lastLease,
                as.ofMover() ? death : Optional.empty(),
                counted);
    }

    /// Whether the valid lease, which may have expired, is a lease ahead.
    boolean isAhead() {
        return lease.isPresent() && lease.get().ahead();
    }

    /// Makes the records ready, and keeps their receipts valid. The attempt of a lease ahead is taken back.
    Slot expired() {
        return new Slot(number, span, READY, isAhead() ? attempts - 1 : attempts, lease, lastLease, death, crashes);
    }

    /// Ends the lease, which invalidates its receipts.
    Slot settled(State next, int countedAttempts) {
        return new Slot(number, span, next, countedAttempts, Optional.empty(), lastLease, death, crashes);
    }

    Slot dying(Death of) {
        return new Slot(number, span, READY, attempts, lease, lastLease, Optional.of(of), crashes);
    }
}
