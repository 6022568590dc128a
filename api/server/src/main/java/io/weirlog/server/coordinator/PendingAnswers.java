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
import java.util.function.Supplier;

/// Who waits for an answer of one coordinator, and until when: what an answer rests on has to be committed, and one
/// that is not followed by records of its own needs a leader who is sure to be one. Used on the coordinator's
/// executor, but for the count.
///
/// @param <R> what requests are answered with
final class PendingAnswers<R> {
    /// Requests that wait for their answers, long polls among them.
    static final int REQUESTS_MAX = 50_000;

    private final AtomicInteger requests = new AtomicInteger();
    private final Map<RequestNumber, CompletableFuture<Answer<R>>> waiting = new HashMap<>();
    private final Set<RequestNumber> toConfirm = new HashSet<>();
    private final HeldAnswers<Decision.Reply<R>> held;
    private final Supplier<CompletableFuture<Boolean>> leadership;
    private long nextNumber;

    /// @param held for what was loaded and is appended
    /// @param leadership asks whether this broker leads still
    PendingAnswers(HeldAnswers<Decision.Reply<R>> held, Supplier<CompletableFuture<Boolean>> leadership) {
        this.held = held;
        this.leadership = leadership;
    }

    /// Any thread. Whether there is room for one more request.
    boolean isFull() {
        return requests.get() >= REQUESTS_MAX;
    }

    RequestNumber await(CompletableFuture<Answer<R>> answer) {
        requests.incrementAndGet();
        var number = new RequestNumber(nextNumber++);
        waiting.put(number, answer);
        return number;
    }

    /// The records before `end` are appended: what comes next rests on them.
    void appended(Offset end) {
        held.appended(end);
    }

    void hold(Decision<R> decision) {
        for (var reply : decision.replies()) {
            if (decision.needsConfirmation(reply)) {
                toConfirm.add(reply.number());
            }
        }
        tell(decision.replies().stream()
                .filter(reply -> !reply.restsOnRecords())
                .toList());
        tell(held.hold(decision.replies().stream()
                .filter(Decision.Reply::restsOnRecords)
                .toList()));
    }

    void committed(LeaderEpoch epoch, Offset highWatermark) {
        tell(held.committed(epoch, highWatermark));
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
            asked.complete(answer);
        }
    }

    /// Nobody will know here what became of the rest.
    void giveUp() {
        List.copyOf(waiting.keySet()).forEach(number -> complete(number, new Answer.NotCoordinator<>()));
    }
}
