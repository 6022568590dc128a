package io.weirlog.server.grpc.queue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.Receipt;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.queue.QueueProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.Problem;
import io.weirlog.v1.RefusedReceipt;
import io.weirlog.v1.WorkUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// The settlements of one or more requests of a worker, with the receipts that they came from.
final class Receipts {
    private final String queue;
    private final List<Settlement> settlements = new ArrayList<>();
    /// The receipt of each settlement, in the same order.
    private final List<Receipt> sources = new ArrayList<>();
    private final List<RefusedReceipt> invalid = new ArrayList<>();

    Receipts(String queue) {
        this.queue = queue;
    }

    /// Adds settlements. An invalid receipt is refused individually. An invalid outcome or duration is a programming
    /// error and fails the request.
    ///
    /// @throws ProblemException if an outcome or duration is invalid, or there are too many receipts
    void add(List<ByteString> done, List<io.weirlog.v1.Settlement> others) {
        requireFew((long) done.size() + others.size());
        add(done, others, OptionalLong.empty());
    }

    /// Adds the settlements of an update that has passed [#count].
    ///
    /// @param holdMillisMax limits the extensions without a duration
    void add(WorkUpdate update, OptionalLong holdMillisMax) {
        update.getDoneRangesList().forEach(range -> add(range.getFirst(), range.getCount(), LeaseVerdict.DONE));
        add(update.getDoneList(), update.getSettlementsList(), holdMillisMax);
    }

    private void add(List<ByteString> done, List<io.weirlog.v1.Settlement> others, OptionalLong holdMillisMax) {
        done.forEach(receipt -> add(receipt, 1, LeaseVerdict.DONE));
        others.forEach(one -> add(one.getReceipt(), 1, verdict(one, holdMillisMax)));
    }

    void add(Receipt receipt, LeaseVerdict verdict) {
        settlements.add(receipt.settle(verdict));
        sources.add(receipt);
    }

    private void add(ByteString bytes, int count, LeaseVerdict verdict) {
        var first = Receipt.parse(bytes)
                .filter(parsed ->
                        parsed.queue().equals(queue) && parsed.offset().value() <= Long.MAX_VALUE - count);
        if (first.isPresent()) {
            for (int i = 0; i < count; i++) {
                add(first.get().plus(i), verdict);
            }
        } else {
            invalid.add(refusal(bytes, QueueProblems.invalidReceipt(queue)));
        }
    }

    /// Returns the number of receipts in an update.
    ///
    /// @throws ProblemException if there are too many, or a range has none
    static int count(WorkUpdate update) {
        long count = (long) update.getDoneCount() + update.getSettlementsCount();
        for (var range : update.getDoneRangesList()) {
            if (range.getCount() < 1) {
                throw ProblemException.invalid("the `count` of a range must be positive, not " + range.getCount());
            }
            count += range.getCount();
        }
        requireFew(count);
        return (int) count;
    }

    private static void requireFew(long receipts) {
        if (receipts > QueueLimits.JOBS_MAX) {
            throw ProblemException.invalid("a request has at most " + QueueLimits.JOBS_MAX + " receipts");
        }
    }

    private static LeaseVerdict verdict(io.weirlog.v1.Settlement one, OptionalLong holdMillisMax) {
        var reason = cut(one.getReason(), QueueLimits.REASON_CHARS_MAX);
        return switch (one.getOutcome()) {
            case JOB_OUTCOME_DONE -> LeaseVerdict.DONE;
            case JOB_OUTCOME_RELEASE -> LeaseVerdict.GIVE_BACK;
            case JOB_OUTCOME_BURY -> new LeaseVerdict.Bury(reason);
            case JOB_OUTCOME_RETRY -> {
                var retry = new LeaseVerdict.Retry(
                        millis("duration", one.hasDuration(), one.getDuration(), 0, QueueLimits.RETRY_MILLIS_MAX),
                        reason);
                yield one.getCrashed() ? new LeaseVerdict.Lost(retry) : retry;
            }
            case JOB_OUTCOME_EXTEND ->
                new LeaseVerdict.Extend(
                        leaseMillis("duration", one.hasDuration(), one.getDuration()),
                        one.hasDuration() ? OptionalLong.empty() : holdMillisMax);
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
            throw ProblemException.invalid(
                    "`%s` must be between %d ms and %d s, not %d ms".formatted(field, min, max / 1000, millis));
        }
        return present ? OptionalLong.of(millis) : OptionalLong.empty();
    }

    List<Settlement> settlements() {
        return settlements;
    }

    Receipt source(int index) {
        return sources.get(index);
    }

    /// @param outcomes one for each settlement
    List<RefusedReceipt> refused(List<Settlement.Outcome> outcomes) {
        var refused = new ArrayList<>(invalid);
        for (int i = 0; i < outcomes.size(); i++) {
            var outcome = outcomes.get(i);
            // A repeated settlement succeeds, but a worker that extends must learn that the job is no longer its own.
            var isLost = outcome == Settlement.Outcome.ALREADY_SETTLED
                    && settlements.get(i).verdict() instanceof LeaseVerdict.Extend;
            if (isLost || outcome == Settlement.Outcome.STALE) {
                refused.add(refusal(sources.get(i).toBytes(), QueueProblems.staleReceipt(queue)));
            } else if (outcome == Settlement.Outcome.PENDING) {
                refused.add(refusal(sources.get(i).toBytes(), QueueProblems.pendingReceipt(queue)));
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
