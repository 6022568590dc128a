package io.weirlog.server.coordinator;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.HeldAnswers;
import io.weirlog.coordinator.RequestNumber;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The requests that wait for one coordinator's answer. An answer is held until the records that it depends on are
/// committed. An answer without records of its own also needs confirmation that this broker still leads. Used only in
/// the coordinator's turns, except for `isFull`.
///
/// @param <R> the reply type
final class PendingAnswers<R> {
    /// The limit on pending requests, including long polls.
    static final int REQUESTS_MAX = 50_000;
    /// A turn that sends at most this many answers is short.
    static final int FEW_MAX = 64;

    private final AtomicInteger requests = new AtomicInteger();
    private final Map<RequestNumber, Consumer<Answer<R>>> waiting = new HashMap<>();
    private final Set<RequestNumber> toConfirm = new HashSet<>();
    private final HeldAnswers<Decision.Reply<R>> held;
    private final Supplier<CompletableFuture<Boolean>> leadership;
    private long nextNumber;
    private int heldReplies;

    /// @param held holds replies until the loaded and appended records are committed
    /// @param leadership checks whether this broker still leads
    PendingAnswers(HeldAnswers<Decision.Reply<R>> held, Supplier<CompletableFuture<Boolean>> leadership) {
        this.held = held;
        this.leadership = leadership;
    }

    /// Returns whether the limit on pending requests is reached. May be called from any thread.
    boolean isFull() {
        return requests.get() >= REQUESTS_MAX;
    }

    /// Returns whether a commit can release only a few answers.
    boolean holdsFew() {
        return heldReplies <= FEW_MAX;
    }

    RequestNumber await(Consumer<Answer<R>> answer) {
        requests.incrementAndGet();
        var number = new RequestNumber(nextNumber++);
        waiting.put(number, answer);
        return number;
    }

    /// Notes that the records before `end` are appended. Later replies depend on them.
    void appended(Offset end) {
        held.appended(end);
    }

    void hold(Decision<R> decision) {
        var free = new ArrayList<Decision.Reply<R>>();
        var resting = new ArrayList<Decision.Reply<R>>();
        for (var reply : decision.replies()) {
            if (decision.needsConfirmation(reply)) {
                toConfirm.add(reply.number());
            }
            (reply.restsOnRecords() ? resting : free).add(reply);
        }
        tell(free);
        heldReplies += resting.size();
        release(held.hold(resting));
    }

    void committed(LeaderEpoch epoch, Offset highWatermark) {
        release(held.committed(epoch, highWatermark));
    }

    private void release(List<Decision.Reply<R>> replies) {
        heldReplies -= replies.size();
        tell(replies);
    }

    private void tell(List<Decision.Reply<R>> replies) {
        List<Decision.Reply<R>> unsure = new ArrayList<>();
        for (var reply : replies) {
            if (toConfirm.remove(reply.number())) {
                unsure.add(reply);
            } else {
                complete(reply.number(), new Answer.Given<>(reply.reply()));
            }
        }
        if (!unsure.isEmpty()) {
            var _ = leadership
                    .get()
                    .thenAccept(leads -> unsure.forEach(reply -> complete(
                            reply.number(),
                            leads ? new Answer.Given<>(reply.reply()) : new Answer.NotCoordinator<>())));
        }
    }

    private void complete(RequestNumber number, Answer<R> answer) {
        var asked = waiting.remove(number);
        if (asked != null) {
            requests.decrementAndGet();
            asked.accept(answer);
        }
    }

    /// Answers all pending requests with `NotCoordinator`, because this broker will not learn their outcome.
    void giveUp() {
        List.copyOf(waiting.keySet()).forEach(number -> complete(number, new Answer.NotCoordinator<>()));
    }
}
