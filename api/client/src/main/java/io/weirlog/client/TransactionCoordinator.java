package io.weirlog.client;

import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.EndTransactionRequest;
import io.weirlog.v1.EndTransactionResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.InitTransactionsResponse;
import io.weirlog.v1.Leader;
import io.weirlog.v1.Problem;
import io.weirlog.v1.TransactionOutcome;
import io.weirlog.v1.TransactionRef;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/// Makes the coordinator calls for one transactional id. The calls are idempotent and are retried after transient
/// errors. Only one thread may use it at a time.
final class TransactionCoordinator {
    private final TransactionOptions options;
    private final UnaryCalls anywhere;
    /// The site that has given out the last identity, and the calls that stay there.
    private int site;
    private UnaryCalls calls;
    /// The coordinator's address from the last response.
    private Optional<Address> coordinator = Optional.empty();
    /// A coordinator that did not respond. Other brokers may still reach it and forward requests.
    private Optional<Address> silent = Optional.empty();

    TransactionCoordinator(TransactionOptions options, UnaryCalls calls) {
        this.options = options;
        this.anywhere = calls;
        this.calls = calls;
    }

    /// Acquires the transactional id, which fences its previous owner.
    ProducerIdentity init(Duration timeout) {
        var request = InitTransactionsRequest.newBuilder()
                .setTransactionalId(options.transactionalId())
                .setTimeout(ToProto.duration(options.timeout()))
                .setRequestId(ToProto.newRequestId())
                .build();
        InitTransactionsResponse answer;
        do {
            // After a move during the call, it is unknown which site has answered.
            site = sites().site();
            answer = persist(
                    timeout, left -> anywhere.call(TransactionServiceGrpc.getInitTransactionsMethod(), request, left));
        } while (hasMoved());
        calls = anywhere.within(site);
        found(answer.getCoordinator());
        return new ProducerIdentity(answer.getProducerId(), (short) answer.getProducerEpoch());
    }

    SiteFollower sites() {
        return anywhere.connections().sites();
    }

    int site() {
        return site;
    }

    /// Returns whether the client has left the site of the last identity.
    boolean hasMoved() {
        return site != sites().site();
    }

    private void found(Leader leader) {
        coordinator = Address.tryParse(leader.getAddress()).filter(address -> !silent.equals(Optional.of(address)));
    }

    /// Adds a group's offsets to the transaction.
    void commitOffsets(ProducerIdentity producer, CommitOffsetsRequest offsets, Duration timeout) {
        var request = offsets.toBuilder()
                .setTransaction(TransactionRef.newBuilder()
                        .setTransactionalId(options.transactionalId())
                        .setProducerId(producer.producerId())
                        .setProducerEpoch(producer.epoch()))
                .build();
        persist(timeout, left -> {
            var answer = calls.call(GroupsServiceGrpc.getCommitOffsetsMethod(), request, left);
            for (var result : answer.getResultsList()) {
                if (result.hasProblem()) {
                    throw WeirlogException.of(result.getProblem());
                }
            }
            return answer;
        });
    }

    /// Commits the transaction.
    ///
    /// @return the producer identity for the next transaction
    /// @throws WeirlogException if the commit fails; [#isRefusal] returns whether it certainly had no effect
    ProducerIdentity commit(ProducerIdentity producer, Duration timeout) {
        var lost = new AtomicBoolean();
        try {
            return end(producer, TransactionOutcome.TRANSACTION_OUTCOME_COMMIT, timeout, lost);
        } catch (WeirlogException e) {
            if (lost.get() && isRefusal(e.problem()) && e.reason() != ErrorReason.ERROR_REASON_TRANSACTION_ABORTED) {
                // Only TRANSACTION_ABORTED describes this transaction. The coordinator forgets a commit when it forgets
                // the id, or when a new owner ends another transaction.
                throw WeirlogException.of(e.problem().toBuilder()
                        .setReason(ErrorReason.ERROR_REASON_UNSPECIFIED)
                        .setMessage("the commit was not answered, and then: " + e.getMessage())
                        .build());
            }
            throw e;
        }
    }

    /// Aborts the transaction, if it is open.
    ///
    /// @return the producer identity for the next transaction, which is unchanged if none was open
    ProducerIdentity abort(ProducerIdentity producer, Duration timeout) {
        return end(producer, TransactionOutcome.TRANSACTION_OUTCOME_ABORT, timeout, new AtomicBoolean());
    }

    /// @param lost set if an attempt may have been carried out without an answer
    private ProducerIdentity end(
            ProducerIdentity producer, TransactionOutcome outcome, Duration timeout, AtomicBoolean lost) {
        var request = EndTransactionRequest.newBuilder()
                .setTransactionalId(options.transactionalId())
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.epoch())
                .setOutcome(outcome)
                .build();
        var answer = persist(timeout, left -> {
            try {
                return end(request, left, lost);
            } catch (WeirlogException e) {
                var ofAttempts = e.outcome().orElseGet(() -> CallFailures.outcome(e.problem(), e));
                if (ofAttempts == AppendOutcome.APPEND_OUTCOME_UNKNOWN) {
                    lost.set(true);
                }
                throw e;
            }
        });
        found(answer.getCoordinator());
        return new ProducerIdentity(answer.getProducerId(), (short) answer.getProducerEpoch());
    }

    /// Calls the coordinator directly to save a hop, and falls back to any broker if it does not respond.
    private EndTransactionResponse end(EndTransactionRequest request, Duration timeout, AtomicBoolean lost) {
        var deadlineNanos = System.nanoTime() + timeout.toNanos();
        var method = TransactionServiceGrpc.getEndTransactionMethod();
        var address = coordinator.filter(calls.connections()::mayRelay);
        if (address.isPresent()) {
            var patience = UnaryCalls.attempt(0);
            try {
                return calls.callAt(
                        address.get(), method, request, patience.compareTo(timeout) < 0 ? patience : timeout);
            } catch (WeirlogException e) {
                if (UnaryCalls.isSilence(e.problem())) {
                    calls.connections().silent(address.get());
                    silent = address;
                    coordinator = Optional.empty();
                } else if (!RetryPolicy.isConnectionLoss(e.problem())) {
                    if (RetryPolicy.DEFAULT.isRetriable(e.problem())) {
                        // The broker may have restarted or lost its role, so the retry goes to any broker.
                        coordinator = Optional.empty();
                    }
                    throw e;
                }
                if (CallFailures.mayHaveArrived(e.problem(), e)) {
                    lost.set(true);
                }
            }
        }
        return calls.call(method, request, Duration.ofNanos(deadlineNanos - System.nanoTime()));
    }

    static boolean isFenced(Problem problem) {
        return problem.getReason() == ErrorReason.ERROR_REASON_PRODUCER_FENCED;
    }

    /// Returns whether this error proves that the transaction was not committed.
    static boolean isRefusal(Problem problem) {
        return isFenced(problem)
                || Problems.isNotPrimary(problem)
                || problem.getReason() == ErrorReason.ERROR_REASON_TRANSACTION_ABORTED
                || problem.getReason() == ErrorReason.ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID;
    }

    private <R> R persist(Duration timeout, Function<Duration, R> attempt) {
        var deadlineNanos = System.nanoTime() + timeout.toNanos();
        for (var attempts = 1; ; attempts++) {
            try {
                return attempt.apply(Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime())));
            } catch (WeirlogException e) {
                var decision = RetryPolicy.DEFAULT.repeatable(
                        e.problem(),
                        attempts,
                        TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()),
                        ThreadLocalRandom.current().nextDouble());
                if (!(decision instanceof RetryPolicy.Retry retry) || UnaryCalls.isAnswer(e.problem())) {
                    throw e;
                }
                pause(retry.delayMillis());
            }
        }
    }

    private void pause(long millis) {
        try {
            calls.connections().pause(millis);
        } catch (InterruptedException e) {
            throw GroupCommitter.interrupted();
        }
    }
}
