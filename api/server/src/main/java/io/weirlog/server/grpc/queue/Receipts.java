package io.weirlog.server.grpc.queue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.weirlog.coordinator.queue.QueueLimits;
import io.weirlog.coordinator.queue.Receipt;
import io.weirlog.coordinator.queue.Settlement;
import io.weirlog.coordinator.queue.Verdict;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.queue.QueueProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.Problem;
import io.weirlog.v1.RefusedReceipt;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// The settlements of one or more requests of a worker, with the receipts that they came from.
final class Receipts {
    private final String queue;
    private final List<Settlement> settlements = new ArrayList<>();
    /// One for each settlement.
    private final List<ByteString> sources = new ArrayList<>();
    private final List<RefusedReceipt> invalid = new ArrayList<>();

    Receipts(String queue) {
        this.queue = queue;
    }

    /// Adds settlements. An invalid receipt is refused individually. An invalid outcome or duration is a programming
    /// error and fails the request.
    ///
    /// @throws ProblemException if an outcome or duration is invalid, or there are too many receipts
    void add(List<ByteString> done, List<io.weirlog.v1.Settlement> others) {
        if (done.size() + others.size() > QueueLimits.JOBS_MAX) {
            throw ProblemException.invalid("a request has at most " + QueueLimits.JOBS_MAX + " receipts");
        }
        done.forEach(receipt -> add(receipt, Verdict.DONE));
        others.forEach(one -> add(one.getReceipt(), verdict(one)));
    }

    void add(ByteString bytes, Verdict verdict) {
        var receipt = Receipt.parse(bytes).filter(parsed -> parsed.queue().equals(queue));
        if (receipt.isPresent()) {
            settlements.add(receipt.get().settle(verdict));
            sources.add(bytes);
        } else {
            invalid.add(refusal(bytes, QueueProblems.invalidReceipt(queue)));
        }
    }

    private static Verdict verdict(io.weirlog.v1.Settlement one) {
        var reason = cut(one.getReason(), QueueLimits.REASON_CHARS_MAX);
        return switch (one.getOutcome()) {
            case JOB_OUTCOME_DONE -> Verdict.DONE;
            case JOB_OUTCOME_RELEASE -> Verdict.GIVE_BACK;
            case JOB_OUTCOME_BURY -> new Verdict.Bury(reason);
            case JOB_OUTCOME_RETRY ->
                new Verdict.Retry(
                        millis("duration", one.hasDuration(), one.getDuration(), 0, QueueLimits.RETRY_MILLIS_MAX),
                        reason);
            case JOB_OUTCOME_EXTEND ->
                new Verdict.Extend(leaseMillis("duration", one.hasDuration(), one.getDuration()));
            case JOB_OUTCOME_UNSPECIFIED, UNRECOGNIZED ->
                throw ProblemException.invalid("a settlement needs an `outcome`");
        };
    }

    /// Never splits a surrogate pair, which could not be stored.
    static String cut(String text, int charsMax) {
        return text.length() <= charsMax
                ? text
                : text.substring(0, Character.isHighSurrogate(text.charAt(charsMax - 1)) ? charsMax - 1 : charsMax);
    }

    static OptionalLong leaseMillis(String field, boolean present, Duration value) {
        return millis(field, present, value, 1, QueueLimits.LEASE_MILLIS_MAX);
    }

    static OptionalLong millis(String field, boolean present, Duration value, long min, long max) {
        long millis = ProtoTimes.millis(value);
        if (present && (millis < min || millis > max)) {
            throw ProblemException.invalid("`%s` must be between %d ms and %d s".formatted(field, min, max / 1000));
        }
        return present ? OptionalLong.of(millis) : OptionalLong.empty();
    }

    List<Settlement> settlements() {
        return settlements;
    }

    ByteString source(int index) {
        return sources.get(index);
    }

    /// @param outcomes one for each settlement
    List<RefusedReceipt> refused(List<Settlement.Outcome> outcomes) {
        var refused = new ArrayList<>(invalid);
        for (int i = 0; i < outcomes.size(); i++) {
            var outcome = outcomes.get(i);
            // A repeated settlement succeeds, but a worker that extends must learn that the job is no longer its own.
            var isLost = outcome == Settlement.Outcome.ALREADY_SETTLED
                    && settlements.get(i).verdict() instanceof Verdict.Extend;
            if (isLost || outcome == Settlement.Outcome.STALE) {
                refused.add(refusal(sources.get(i), QueueProblems.staleReceipt(queue)));
            } else if (outcome == Settlement.Outcome.PENDING) {
                refused.add(refusal(sources.get(i), QueueProblems.pendingReceipt(queue)));
            }
        }
        return refused;
    }

    private static RefusedReceipt refusal(ByteString receipt, Problem problem) {
        return RefusedReceipt.newBuilder()
                .setReceipt(receipt)
                .setProblem(problem)
                .build();
    }
}
