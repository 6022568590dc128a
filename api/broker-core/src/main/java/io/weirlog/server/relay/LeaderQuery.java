package io.weirlog.server.relay;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Timers;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Queries the leaders of many partitions in parallel, with one request per leader, and returns the answers in question
/// order. If a broker no longer leads a partition, the question is retried at the leader in the current metadata. A
/// leader's failure affects only its own partitions.
///
/// @param <Q> the question about one partition
/// @param <A> the answer for one partition
public final class LeaderQuery<Q, A> {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderQuery.class);

    private final Asked<Q, A> asked;
    private final Relay relay;
    private final Executor executor;

    /// Routes and executes one kind of question.
    public interface Asked<Q, A> {
        /// The other broker that leads the partition; empty if this one is to answer.
        Optional<BrokerId> elsewhere(Q question);

        /// This broker's answers, one for each question.
        CompletableFuture<List<A>> here(List<Q> questions);

        /// Another broker's answers, one for each question.
        CompletableFuture<List<A>> at(BrokerId broker, List<Q> questions);

        Optional<Problem> problem(A answer);

        A failed(Q question, Problem problem);
    }

    /// @param executor computes this broker's own answers and groups the questions by leader
    public LeaderQuery(Asked<Q, A> asked, Relay relay, Executor executor) {
        this.asked = asked;
        this.relay = relay;
        this.executor = executor;
    }

    /// Returns the answers. The future never fails: each answer carries its own error.
    ///
    /// @param waitMillisMax how long to keep retrying; an attempt in flight is always awaited
    public CompletableFuture<List<A>> ask(List<Q> questions, long waitMillisMax) {
        var pending = new Pending(questions, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillisMax));
        pending.executor.execute(() -> pending.attempt(pending.all()));
        return pending.result;
    }

    private final class Pending {
        private final Executor executor = RequestOrigin.keptBy(LeaderQuery.this.executor);
        private final List<Q> questions;
        private final long deadlineNanos;
        private final Map<Integer, A> answers = new HashMap<>();
        private final CompletableFuture<List<A>> result = new CompletableFuture<>();

        Pending(List<Q> questions, long deadlineNanos) {
            this.questions = questions;
            this.deadlineNanos = deadlineNanos;
        }

        List<Integer> all() {
            List<Integer> indexes = new ArrayList<>(questions.size());
            for (int i = 0; i < questions.size(); i++) {
                indexes.add(i);
            }
            return indexes;
        }

        void attempt(List<Integer> open) {
            Map<Optional<BrokerId>, List<Integer>> byBroker = new HashMap<>();
            for (int index : open) {
                byBroker.computeIfAbsent(asked.elsewhere(questions.get(index)), _ -> new ArrayList<>())
                        .add(index);
            }
            List<CompletableFuture<Void>> rounds = new ArrayList<>();
            byBroker.forEach((broker, indexes) -> rounds.add(put(broker, indexes)));
            var _ = Futures.all(rounds).thenRunAsync(() -> goOn(open), executor);
        }

        private CompletableFuture<Void> put(Optional<BrokerId> broker, List<Integer> indexes) {
            var part = indexes.stream().map(questions::get).toList();
            return answers(broker, part).handle((given, failure) -> {
                for (int i = 0; i < indexes.size(); i++) {
                    var answer = failure == null && given.size() == indexes.size()
                            ? given.get(i)
                            : asked.failed(part.get(i), problem(broker, failure));
                    record(indexes.get(i), answer);
                }
                return null;
            });
        }

        /// Turns an exception into a failed future; otherwise the caller would wait forever.
        private CompletableFuture<List<A>> answers(Optional<BrokerId> broker, List<Q> part) {
            try {
                return broker.map(id -> asked.at(id, part)).orElseGet(() -> asked.here(part));
            } catch (RuntimeException e) {
                LOG.error("a request about {} partitions failed", part.size(), e);
                return CompletableFuture.failedFuture(e);
            }
        }

        private static Problem problem(Optional<BrokerId> broker, @Nullable Throwable failure) {
            var cause = failure == null ? new IllegalStateException("it sent an unexpected response") : failure;
            return broker.map(id -> Relay.problem(id, cause))
                    .orElseGet(() -> ServerProblems.internal("the request failed: see the broker's log"));
        }

        private synchronized void record(int index, A answer) {
            answers.put(index, answer);
        }

        private A answer(int index) {
            return Objects.requireNonNull(answers.get(index), "every question has an answer");
        }

        private synchronized void goOn(List<Integer> asked) {
            var again = asked.stream().filter(this::goesElsewhere).toList();
            if (again.isEmpty() || System.nanoTime() - deadlineNanos >= 0) {
                result.complete(all().stream().map(this::answer).toList());
                return;
            }
            if (!Timers.trySchedule(
                    relay.timers(), Routes.BACKOFF_MILLIS, () -> executor.execute(() -> attempt(again)))) {
                // The node is stopping.
                result.complete(all().stream().map(this::answer).toList());
            }
        }

        private boolean goesElsewhere(int index) {
            return LeaderQuery.this
                    .asked
                    .problem(answer(index))
                    .filter(Routes::goesElsewhere)
                    .isPresent();
        }
    }
}
