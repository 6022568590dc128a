package io.weirlog.server.transaction;

import io.weirlog.common.Backoff;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.record.TransactionMarker;
import io.weirlog.server.Timers;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.relay.Relay;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the markers of transactions that this broker's coordinators have committed or aborted. It retries until every
/// partition has its marker. If a coordinator stops first, its successor starts over.
///
/// Each transactional id has at most one ending transaction, so the coordinators' limits also bound this class.
public final class MarkerWriter {
    private static final Logger LOG = LoggerFactory.getLogger(MarkerWriter.class);

    static final int MARKERS_MAX = 1_000;
    /// The thread that reports this many markers also passes them on to the coordinator, which does not block.
    private static final int MARKERS_FEW_MAX = 16;

    private static final Backoff BACKOFF = new Backoff(20, 1_000);
    /// After this many attempts the coordinator learns which partitions lack the marker.
    private static final int ATTEMPTS_OVERDUE = 3;
    /// A warning is logged after this many failed attempts, which take at least four seconds.
    private static final int ATTEMPTS_QUIET = 19;

    private final MarkerLeaders leaders;
    private final Executor executor;
    private final ScheduledExecutorService timers;

    /// @param executor runs blocking tasks
    /// @param timers for short tasks that do not block
    public MarkerWriter(MarkerLeaders leaders, Executor executor, ScheduledExecutorService timers) {
        this.leaders = leaders;
        this.executor = executor;
        this.timers = timers;
    }

    /// Writes this coordinator's markers until it stops.
    void serve(Function<TransactionRequest, CompletableFuture<Answer<TransactionReply>>> coordinator) {
        new Service(coordinator).take();
    }

    /// Runs the task after a while, unless the node stops.
    private void after(long millis, Runnable task) {
        Timers.trySchedule(timers, millis, () -> executor.execute(task));
    }

    /// Writes the markers of one coordinator instance.
    private final class Service {
        private final Function<TransactionRequest, CompletableFuture<Answer<TransactionReply>>> coordinator;
        private volatile boolean over;

        Service(Function<TransactionRequest, CompletableFuture<Answer<TransactionReply>>> coordinator) {
            this.coordinator = coordinator;
        }

        /// A decided transaction whose markers are not all written yet.
        private static final class Ending {
            private final TransactionReply.Ending what;
            /// The partitions that lack the marker. Guarded by this ending, as is `reported`.
            private final NavigableSet<TopicPartition> left;
            /// The number of remaining partitions in the last report to the coordinator.
            private int reported;

            Ending(TransactionReply.Ending what) {
                this.what = what;
                this.left = new TreeSet<>(what.partitions());
            }

            /// Records the partition's marker, and returns whether it was the last one missing.
            synchronized boolean written(TopicPartition partition) {
                return left.remove(partition) && left.isEmpty();
            }

            /// Returns a report of the remaining partitions; empty if they have not changed since the last report.
            synchronized Optional<TransactionRequest> report() {
                if (left.size() == reported) {
                    return Optional.empty();
                }
                reported = left.size();
                return Optional.of(new TransactionRequest.MarkersOverdue(what.id(), what.end(), new TreeSet<>(left)));
            }

            synchronized void reportRefused() {
                reported = 0;
            }
        }

        private record Pending(Ending ending, PartitionMarker marker) {}

        void take() {
            var _ = coordinator.apply(new TransactionRequest.TakeEndings()).thenAcceptAsync(this::taken, executor);
        }

        private void taken(Answer<TransactionReply> answer) {
            switch (answer) {
                case Answer.NotCoordinator<TransactionReply>() -> over = true;
                case Answer.Given<TransactionReply>(TransactionReply.Endings(var endings)) -> {
                    take();
                    List<Pending> all = new ArrayList<>();
                    endings.forEach(ending -> all.addAll(pending(ending)));
                    send(all, 1);
                }
                case Answer.Given<TransactionReply> _ -> after(BACKOFF.millisMax(), this::take); // It is busy.
            }
        }

        private static List<Pending> pending(TransactionReply.Ending what) {
            var end = what.end();
            var marker = new TransactionMarker(end.producer().id(), end.markerEpoch(), end.outcome(), end.number());
            var ending = new Ending(what);
            return what.partitions().stream()
                    .map(partition -> new Pending(ending, new PartitionMarker(partition, marker, end.epochRises())))
                    .toList();
        }

        /// Sends the markers, grouped by leader. Only markers with the same attempt count are batched, so that a stuck
        /// marker does not delay new ones.
        private void send(List<Pending> all, int attempt) {
            if (over) {
                return;
            }
            Map<BrokerId, List<Pending>> byLeader = new TreeMap<>();
            Map<TopicId, List<Pending>> byDeletedTopic = new TreeMap<>();
            List<Pending> homeless = new ArrayList<>();
            for (var one : all) {
                switch (leaders.place(one.marker().partition())) {
                    case MarkerLeaders.Place.At(var leader) ->
                        byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(one);
                    case MarkerLeaders.Place.Trash() ->
                        byDeletedTopic
                                .computeIfAbsent(one.marker().partition().topicId(), _ -> new ArrayList<>())
                                .add(one);
                    case MarkerLeaders.Place.Nowhere() -> homeless.add(one);
                    case MarkerLeaders.Place.Gone() -> written(one);
                }
            }
            again(homeless, attempt, "it has no leader");
            byLeader.forEach((leader, some) -> write(
                    some,
                    attempt,
                    markers -> leaders.write(leader, markers),
                    failure -> failure == null
                            ? "broker " + leader + ", its leader, cannot commit them"
                            : Relay.problem(leader, failure).getMessage()));
            byDeletedTopic.forEach((topic, some) -> write(
                    some,
                    attempt,
                    markers -> leaders.keep(topic, markers),
                    _ -> "its topic is in the trash, and the controllers have not recorded them"));
        }

        /// @param why explains a failure, or without one a marker that is not done
        private void write(
                List<Pending> all,
                int attempt,
                Function<List<PartitionMarker>, CompletableFuture<List<Boolean>>> destination,
                Function<@Nullable Throwable, String> why) {
            for (int from = 0; from < all.size(); from += MARKERS_MAX) {
                var some = all.subList(from, Math.min(all.size(), from + MARKERS_MAX));
                var _ = destination
                        .apply(some.stream().map(Pending::marker).toList())
                        .whenCompleteAsync(
                                (results, failure) -> answered(
                                        some, attempt, failure == null ? results : List.of(), why.apply(failure)),
                                some.size() <= MARKERS_FEW_MAX ? Runnable::run : executor);
            }
        }

        private void answered(List<Pending> some, int attempt, List<Boolean> results, String why) {
            List<Pending> left = new ArrayList<>();
            for (int i = 0; i < some.size(); i++) {
                if (i < results.size() && results.get(i)) {
                    written(some.get(i));
                } else {
                    left.add(some.get(i));
                }
            }
            again(left, attempt, why);
        }

        /// @param why the reason why the first marker was not written
        private void again(List<Pending> left, int attempt, String why) {
            if (left.isEmpty() || over) {
                return;
            }
            if (attempt >= ATTEMPTS_OVERDUE) {
                left.forEach(one -> report(one.ending()));
            }
            if (attempt == ATTEMPTS_QUIET) {
                LOG.warn(
                        "{} transaction markers cannot be written yet, so readers of committed records wait. The first"
                                + " is for {}: {}",
                        left.size(),
                        leaders.name(left.getFirst().marker().partition()),
                        why);
            }
            after(BACKOFF.gradualMillis(attempt - 1), () -> send(left, attempt + 1));
        }

        private void report(Ending ending) {
            ending.report().ifPresent(report -> {
                var _ = coordinator.apply(report).thenAccept(answer -> {
                    if (answer instanceof Answer.Given<TransactionReply>(TransactionReply.Refused _)) {
                        ending.reportRefused();
                    }
                });
            });
        }

        private void written(Pending one) {
            if (one.ending().written(one.marker().partition())) {
                finish(one.ending().what);
            }
        }

        private void finish(TransactionReply.Ending ending) {
            var _ = coordinator
                    .apply(new TransactionRequest.MarkersWritten(ending.id(), ending.end()))
                    .thenAccept(answer -> {
                        if (answer instanceof Answer.Given<TransactionReply>(TransactionReply.Refused _)) {
                            after(BACKOFF.millisMax(), () -> finish(ending));
                        }
                    });
        }
    }
}
