package io.weirlog.client;

import io.grpc.Status;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a producer from one transaction to the next. Must be used by one thread at a time.
///
/// ```
/// nobody --init--> idle --begin--> open --committed, or aborted--> idle
///                                  open --no broker takes the abort--> aborted by the next begin
///                                  open --another instance has the id, or nobody tells of the commit--> over
/// ```
/// Only the coordinator knows why a leader rejected a record, because every way of ending a transaction raises the
/// epoch. After a failure, the session therefore aborts first and then determines the cause.
///
/// Transactions always use produce streams, never a single `Write`. Only that way does the transactional id fence, can
/// encoded records be sent while the block runs, and can a transaction exceed memory. The coordinator stores the same
/// state for both ways.
final class TransactionSession {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionSession.class);
    /// Limits the wait for records in flight, and then for the abort. The transaction timeout is the fallback.
    private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(5);

    private final TransactionOptions options;
    private final TransactionCoordinator coordinator;
    private final StreamProducer records;
    private final Duration requestTimeout;
    private Optional<ProducerIdentity> identity = Optional.empty();
    /// Whether a transaction of this producer identity may still be open, and must be aborted.
    private boolean unended;
    /// Whether delayed records of the last transaction may still reach a broker.
    private boolean uncertain;
    /// The fatal error that prevents further transactions.
    private @Nullable WeirlogException over;

    /// @param requestTimeout how long to look for the coordinator
    TransactionSession(
            TransactionOptions options,
            TransactionCoordinator coordinator,
            StreamProducer records,
            Duration requestTimeout) {
        this.options = options;
        this.coordinator = coordinator;
        this.records = records;
        this.requestTimeout = requestTimeout;
    }

    OpenTransaction begin() {
        throwOver();
        try {
            if (unended) {
                abort(requestTimeout);
            }
            if (identity.isEmpty() || coordinator.hasMoved()) {
                identity = Optional.empty();
                identity = Optional.of(coordinator.init(requestTimeout));
            }
            uncertain = false;
            records.begin(identity.orElseThrow(), coordinator.site());
        } catch (WeirlogException e) {
            throwOver();
            throw unwritten(e);
        }
        return new OpenTransaction(this, records);
    }

    private void throwOver() {
        if (over != null) {
            throw over;
        }
    }

    void commit(OpenTransaction transaction) {
        transaction.throwTold();
        if (!transaction.isUsed()) {
            transaction.settle();
            return;
        }
        var own = identity.orElseThrow();
        try {
            // Stop lingering, so that the last records are written while the offsets are committed.
            records.hurry();
            transaction.offsets().forEach(offsets -> coordinator.commitOffsets(own, offsets, options.timeout()));
            flush();
        } catch (WeirlogException e) {
            throw failed(transaction, e);
        }
        transaction.throwFailure();
        transaction.end();
        try {
            identity = Optional.of(coordinator.commit(own, options.timeout()));
            transaction.settle();
        } catch (WeirlogException e) {
            if (TransactionCoordinator.isRefusal(e.problem())) {
                throw failed(transaction, e);
            }
            transaction.settle();
            over = inDoubt(e);
            throw over;
        }
    }

    private void flush() {
        try {
            records.flush(options.timeout());
        } catch (WeirlogException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw GroupCommitter.interrupted();
            }
            throw WeirlogException.local(
                    Status.Code.DEADLINE_EXCEEDED,
                    ErrorReason.ERROR_REASON_TIMED_OUT,
                    "some records were not acknowledged within "
                            + options.timeout().toMillis() + " ms");
        }
    }

    /// Aborts the transaction, and returns the exception to throw to the application.
    WeirlogException failed(OpenTransaction transaction, WeirlogException why) {
        abort(transaction);
        if (Problems.isNotPrimary(why.problem()) && !unended) {
            // The next transaction then begins by asking for an identity, which waits for a primary.
            identity = Optional.empty();
        }
        return transaction.tell(over == null ? explained(transaction, why) : over);
    }

    /// Aborts the transaction unless it is empty or already finished.
    void abort(OpenTransaction transaction) {
        var isToDo = transaction.isUsed() && !transaction.isSettled();
        transaction.settle();
        if (!isToDo) {
            return;
        }
        // Clear the interrupt for now, so that an interrupted thread can still abort.
        var interrupted = Thread.interrupted();
        unended = true;
        try {
            records.halt();
            records.flush(ABORT_TIMEOUT);
        } catch (WeirlogException e) {
            uncertain = true;
        }
        uncertain |= transaction.isUncertain();
        try {
            abort(ABORT_TIMEOUT);
        } catch (WeirlogException e) {
            LOG.warn("the transaction of {} is not aborted yet: {}", options.transactionalId(), e.getMessage());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void abort(Duration timeout) {
        var own = identity.orElseThrow();
        try {
            var next = coordinator.abort(own, timeout);
            unended = false;
            identity = Optional.of(next);
            if (uncertain && next.equals(own)) {
                // The coordinator saw no record. Get a new epoch, or a delayed record would join the next transaction.
                identity = Optional.empty();
                identity = Optional.of(coordinator.init(timeout));
            }
        } catch (WeirlogException e) {
            if (TransactionCoordinator.isFenced(e.problem())) {
                over = fenced(e.problem());
                throw over;
            }
            if (e.reason() != ErrorReason.ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID
                    && !Problems.isNotPrimary(e.problem())) {
                throw e;
            }
            unended = false;
            identity = Optional.empty();
        }
    }

    private WeirlogException fenced(Problem problem) {
        return new ProducerFencedException(
                "another instance has taken over the transactional id '" + options.transactionalId()
                        + "': close this producer (" + problem.getMessage() + ")",
                problem,
                AppendOutcome.APPEND_OUTCOME_NOT_APPENDED);
    }

    private WeirlogException inDoubt(WeirlogException why) {
        return new TransactionInDoubtException(
                "it is unknown whether the transaction of '" + options.transactionalId()
                        + "' is committed: close the producer and make a new one (" + why.getMessage() + ")",
                why.problem(),
                why);
    }

    private WeirlogException explained(OpenTransaction transaction, WeirlogException why) {
        var problem = why.problem();
        if (isEndedByOthers(problem.getReason())) {
            var elapsedNanos = System.nanoTime() - transaction.begunNanos();
            var cause = elapsedNanos >= options.timeout().toNanos()
                    ? "it was open for longer than its timeout of "
                            + options.timeout().toMillis() + " ms"
                    : "an operator aborted it";
            var aborted = Problems.problem(
                    Status.Code.ABORTED,
                    ErrorReason.ERROR_REASON_TRANSACTION_ABORTED,
                    "the transaction of '" + options.transactionalId() + "' was aborted, since " + cause
                            + ": nothing of it was written; run it again",
                    Map.of("transactional_id", options.transactionalId()));
            return new TransactionAbortedException(aborted.getMessage(), aborted, why);
        }
        return unwritten(why);
    }

    private WeirlogException unwritten(WeirlogException why) {
        var problem = why.problem();
        var message = "nothing of the transaction of '" + options.transactionalId() + "' was written: "
                + problem.getMessage();
        return isRetriable(problem) || coordinator.sites().awaitsPrimary(problem)
                ? new TransactionAbortedException(message + " (run it again)", problem, why)
                : new WeirlogException(message, problem, AppendOutcome.APPEND_OUTCOME_NOT_APPENDED, why);
    }

    /// Returns whether the reason means that a timeout or an operator ended the transaction. The caller has already
    /// checked for a takeover.
    private static boolean isEndedByOthers(ErrorReason reason) {
        return reason == ErrorReason.ERROR_REASON_PRODUCER_FENCED
                || reason == ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN
                || reason == ErrorReason.ERROR_REASON_TRANSACTION_ABORTED;
    }

    private static boolean isRetriable(Problem problem) {
        return !UnaryCalls.isAnswer(problem)
                && (RetryPolicy.DEFAULT.isRetriable(problem)
                        || UnaryCalls.isSilence(problem)
                        || problem.getCode() == Status.Code.ABORTED.value()
                        || problem.getReason() == ErrorReason.ERROR_REASON_UNKNOWN_PRODUCER
                        || problem.getReason() == ErrorReason.ERROR_REASON_OUT_OF_ORDER_SEQUENCE
                        || problem.getReason() == ErrorReason.ERROR_REASON_TOPIC_ID_MISMATCH
                        || problem.getReason() == ErrorReason.ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID);
    }
}
