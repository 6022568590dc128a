package io.weirlog.metadata.quorum;

import io.weirlog.common.Backoff;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataUnavailableException;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.Submitter;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.core.MetadataLimits;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Retries each proposal until the quorum replies, the timeout expires, or an outage or overload is reported. Retrying
/// is safe even if an attempt was applied, because the state machine answers a duplicate with the original reply.
public final class ProposingClient implements MetadataClient, AutoCloseable {
    /// The limit on proposals in flight, equal to Ratis' limit on pending requests.
    static final int UNDER_WAY_MAX = 4096;

    private static final Backoff BACKOFF = new Backoff(20, 160);
    private static final String CLOSED = "the metadata quorum is closed";

    private final Submitter submitter;
    private final Duration timeout;
    private final Supplier<Optional<String>> outage;
    /// Runs attempts and completions, because the submitter's own threads may be the ones that apply the log.
    private final Executor executor;

    private final Set<Proposal> underWay = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /// One command in flight, whose attempts run one after another. It is synchronized so that no attempt can begin
    /// after the proposal has been reported as not applied.
    private static final class Proposal {
        final byte[] command;
        final CompletableFuture<MetadataReply> result = new CompletableFuture<>();
        final CompletableFuture<Void> deadline = new CompletableFuture<>();
        private boolean ended;
        private boolean underWay;
        private boolean uncertain;
        private int retries;
        private String trouble = "it is slow, or none of its members leads";

        Proposal(byte[] command) {
            this.command = command;
        }

        /// Begins an attempt, or returns false if the proposal has already ended.
        synchronized boolean beginAttempt() {
            underWay = !ended;
            return underWay;
        }

        synchronized void endAttempt(boolean maybeApplied, String reason) {
            underWay = false;
            uncertain |= maybeApplied;
            trouble = reason;
        }

        /// Returns the backoff before the next attempt.
        synchronized long pauseMillis() {
            return BACKOFF.millis(retries++);
        }

        /// Ends the proposal, so that no further attempt begins.
        ///
        /// @return whether the command was certainly not and will certainly not be applied
        synchronized boolean end() {
            ended = true;
            return !underWay && !uncertain;
        }

        synchronized String trouble() {
            return trouble;
        }
    }

    /// @param timeout how long to wait for the outcome of a proposal
    public ProposingClient(Submitter submitter, Duration timeout, Executor executor) {
        this(submitter, timeout, executor, Optional::empty);
    }

    /// @param outage supplies the reason for a current outage of the quorum, if any; proposals fail at once during one
    public ProposingClient(
            Submitter submitter, Duration timeout, Executor executor, Supplier<Optional<String>> outage) {
        this.submitter = submitter;
        this.timeout = timeout;
        this.executor = executor;
        this.outage = outage;
    }

    @Override
    public CompletableFuture<MetadataReply> propose(MetadataCommand command) {
        byte[] bytes = CommandCodec.encode(command);
        if (bytes.length > MetadataLimits.COMMAND_BYTES_MAX) {
            return CompletableFuture.completedFuture(new MetadataReply.Rejected(
                    RejectReason.COMMAND_TOO_LARGE,
                    "the request takes %d bytes, at most %d are allowed"
                            .formatted(bytes.length, MetadataLimits.COMMAND_BYTES_MAX)));
        }
        var away = outage.get();
        if (away.isPresent()) {
            return CompletableFuture.failedFuture(MetadataUnavailableException.outage(away.get(), true));
        }
        var proposal = new Proposal(bytes);
        underWay.add(proposal);
        if (closed || underWay.size() > UNDER_WAY_MAX) {
            fail(proposal, closed ? CLOSED : "%d proposals wait already".formatted(UNDER_WAY_MAX));
            return proposal.result;
        }
        var _ = proposal.deadline
                .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .thenRunAsync(() -> expire(proposal), executor);
        executor.execute(() -> attempt(proposal));
        return proposal.result;
    }

    private void attempt(Proposal proposal) {
        if (proposal.beginAttempt()) {
            var _ = submitter
                    .submit(proposal.command)
                    .thenAcceptAsync(outcome -> attempted(proposal, outcome), executor);
        }
    }

    private void attempted(Proposal proposal, Submission outcome) {
        switch (outcome) {
            case Submission.Answered(var reply) -> {
                settle(proposal);
                proposal.result.complete(reply);
            }
            case Submission.Overloaded(var reason) -> {
                proposal.endAttempt(false, reason);
                fail(proposal, "the metadata quorum is overloaded: " + reason);
            }
            case Submission.NotAppended(var reason) -> {
                proposal.endAttempt(false, reason);
                retry(proposal);
            }
            case Submission.Unknown(var reason) -> {
                proposal.endAttempt(true, reason);
                retry(proposal);
            }
        }
    }

    private void retry(Proposal proposal) {
        var away = outage.get();
        if (away.isPresent()) {
            boolean notApplied = settle(proposal);
            proposal.result.completeExceptionally(MetadataUnavailableException.outage(away.get(), notApplied));
            return;
        }
        CompletableFuture.delayedExecutor(proposal.pauseMillis(), TimeUnit.MILLISECONDS, executor)
                .execute(() -> attempt(proposal));
    }

    private void expire(Proposal proposal) {
        fail(proposal, "no answer from the metadata quorum within %s: %s".formatted(timeout, proposal.trouble()));
    }

    private void fail(Proposal proposal, String message) {
        boolean notApplied = settle(proposal);
        proposal.result.completeExceptionally(new MetadataUnavailableException(message, notApplied, null));
    }

    private boolean settle(Proposal proposal) {
        underWay.remove(proposal);
        proposal.deadline.cancel(false);
        return proposal.end();
    }

    @Override
    public void close() {
        closed = true;
        for (var proposal : underWay) {
            fail(proposal, CLOSED);
        }
    }
}
