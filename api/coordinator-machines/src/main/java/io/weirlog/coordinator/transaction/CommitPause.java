package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.transaction.TransactionRequest.PauseCommits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/// Holds back new commits for a moment, so that a snapshot has each transaction whole or not at all (ADR 181). Nothing
/// of this is stored.
///
/// Holding back only their markers is not enough. A program that has its answer goes on to finish its job, and the
/// snapshot would have that without the results (Y3).
///
/// | Step | Effect | Answered |
/// |---|---|---|
/// | await | none | once the earlier commits have all their markers |
/// | hold | later commits are not decided | the same |
/// | release | they are decided | at once, with a refusal unless the hold has lasted until now |
final class CommitPause {
    /// A hold ends by itself once it has delayed a commit for this long.
    static final long DELAY_MILLIS_MAX = 2_000;

    /// A delay is followed by so many times its length without a hold, unless the site is demoted.
    static final int REST_FACTOR = 9;

    record Delayed(RequestNumber number, TransactionRequest request) {}

    /// The runtime bounds the requests that lack an answer.
    private final List<Delayed> delayed = new ArrayList<>();

    /// The commits that were decided before the last request, and lack markers. For lookups only.
    private final Set<TransactionalId> awaited = new HashSet<>();

    private Optional<RequestNumber> asker = Optional.empty();
    private Optional<UUID> holder = Optional.empty();
    private OptionalLong delayingSinceMillis = OptionalLong.empty();
    private long restEndMillis = Long.MIN_VALUE;

    /// @param committing the commits that lack markers
    /// @return empty if [#settle] will answer
    Optional<TransactionReply> ask(
            RequestNumber number, PauseCommits request, Collection<TransactionalId> committing, Changes changes) {
        if (request.step() == PauseCommits.Step.RELEASE) {
            if (!holder.equals(Optional.of(request.token()))) {
                return Optional.of(broken());
            }
            end(changes);
            return Optional.of(new TransactionReply.Done());
        }
        boolean isResting = !request.isSiteDemoted() && changes.now().monotonicMillis() < restEndMillis;
        if (delayingSinceMillis.isPresent() || isResting) {
            return Optional.of(TransactionRefusals.refused(
                    TransactionError.BUSY, "a snapshot has just delayed commits: try again later"));
        }
        end(changes);
        awaited.addAll(committing);
        asker = Optional.of(number);
        holder = Optional.of(request.token()).filter(_ -> request.step() == PauseCommits.Step.HOLD);
        return Optional.empty();
    }

    /// Keeps a request that would decide a commit, and returns false if there is no hold.
    boolean delays(RequestNumber number, TransactionRequest request, Changes changes) {
        if (holder.isEmpty()) {
            return false;
        }
        delayed.add(new Delayed(number, request));
        delayingSinceMillis =
                OptionalLong.of(delayingSinceMillis.orElse(changes.now().monotonicMillis()));
        return true;
    }

    void ended(TransactionalId id) {
        awaited.remove(id);
    }

    OptionalLong deadlineMillis() {
        return delayingSinceMillis.stream()
                .map(since -> since + DELAY_MILLIS_MAX)
                .findAny();
    }

    /// Ends a hold that is overdue, or answers the request that waits.
    ///
    /// @return the requests that a hold has delayed until now, in their order
    List<Delayed> settle(Changes changes) {
        if (deadlineMillis().orElse(Long.MAX_VALUE) <= changes.now().monotonicMillis()) {
            end(changes);
        } else if (asker.isPresent() && awaited.isEmpty()) {
            changes.answer(asker.get(), new TransactionReply.Done());
            asker = Optional.empty();
        }
        if (holder.isPresent()) {
            return List.of();
        }
        var resumed = List.copyOf(delayed);
        delayed.clear();
        return resumed;
    }

    private void end(Changes changes) {
        long nowMillis = changes.now().monotonicMillis();
        delayingSinceMillis.ifPresent(
                since -> restEndMillis = nowMillis + REST_FACTOR * Math.min(nowMillis - since, DELAY_MILLIS_MAX));
        asker.ifPresent(number -> changes.answer(number, broken()));
        awaited.clear();
        asker = Optional.empty();
        holder = Optional.empty();
        delayingSinceMillis = OptionalLong.empty();
    }

    private static TransactionReply broken() {
        return TransactionRefusals.refused(
                TransactionError.BUSY,
                "a snapshot of the commits took more than %d ms, or was interrupted".formatted(DELAY_MILLIS_MAX));
    }
}
