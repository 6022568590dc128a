package io.weirlog.server.grpc.queue;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;
import io.weirlog.common.TopicId;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.coordinator.queue.message.TopicRights;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.Queues;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.Problem;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/// Takes and settles jobs with a worker's rights, so that a job of a forbidden topic is neither leased to that worker
/// nor fails its call. Thread-safe.
///
/// Each take names the user's rights to the queue's topics. It is sent again when the coordinator reports other topics,
/// or when the rights change during its wait.
final class AuthorizedTakes implements MetadataListener {
    private static final int CACHED_NAMES_MAX = 16_384;

    private final TopicLookup topics;
    private final Queues queues;
    private final Executor executor;
    private final Set<Take> inFlight = ConcurrentHashMap.newKeySet();
    private final Cache<String, Set<String>> topicsByQueue = CacheBuilder.newBuilder()
            .maximumWeight(CACHED_NAMES_MAX)
            .<String, Set<String>>weigher((_, names) -> 1 + names.size())
            .build();

    AuthorizedTakes(TopicLookup topics, Queues queues, Executor executor) {
        this.topics = topics;
        this.queues = queues;
        this.executor = executor;
    }

    @Override
    public void onSnapshot(MetadataImage image) {
        if (!inFlight.isEmpty()) {
            executor.execute(() -> inFlight.forEach(Take::review));
        }
    }

    @Override
    public void onEvents(MetadataImage image, List<MetadataEvent> events) {
        if (events.stream().anyMatch(MetadataEvent.AccessChanged.class::isInstance)) {
            onSnapshot(image);
        }
    }

    /// Returns the denial if there are topics, and the user may read none of them.
    static Optional<Problem> refusal(Collection<String> names, CallRights rights) {
        // The denial names a topic that the user knows of, if there is one.
        return names.stream().anyMatch(rights::mayRead)
                ? Optional.empty()
                : names.stream()
                        .min(Comparator.comparing((String name) -> !rights.seesTopic(name))
                                .thenComparing(name -> name))
                        .flatMap(rights::currentReadRefusal);
    }

    /// As [Queues#take] and [#settle]. The result fails if the user may read none of the queue's topics.
    Queues.Taking take(
            String queue,
            UUID request,
            String holder,
            List<Settlement> settlements,
            QueueRequest.Wish wish,
            CallRights rights) {
        return rights.seeAll()
                ? queues.take(queue, request, holder, settlements, wish)
                : new Take(queue, wish, rights, (some, wanted) -> queues.take(queue, request, holder, some, wanted))
                        .begin(permitted(settlements, rights));
    }

    /// As [Queues#settle]. Receipts can be forged, so those of a topic that the user may not read are stale.
    CompletableFuture<List<Settlement.Outcome>> settle(String queue, List<Settlement> settlements, CallRights rights) {
        var permitted = permitted(settlements, rights);
        var sent = permitted.settlements();
        return sent.isEmpty()
                ? CompletableFuture.completedFuture(permitted.outcomes(List.of()))
                : queues.settle(queue, sent).thenApply(permitted::outcomes);
    }

    private Permitted permitted(List<Settlement> all, CallRights rights) {
        return new Permitted(
                all,
                rights.seeAll()
                        ? Set.of()
                        : all.stream()
                                .map(one -> one.partition().topicId())
                                .distinct()
                                .filter(id -> topics.image()
                                        .topic(id)
                                        .flatMap(topic -> rights.currentReadRefusal(topic.name()))
                                        .isPresent())
                                .collect(Collectors.toSet()));
    }

    private record Permitted(List<Settlement> all, Set<TopicId> refused) {
        List<Settlement> settlements() {
            return refused.isEmpty() ? all : all.stream().filter(this::has).toList();
        }

        List<Settlement.Outcome> outcomes(List<Settlement.Outcome> ofPermitted) {
            var next = ofPermitted.iterator();
            return refused.isEmpty()
                    ? ofPermitted
                    : all.stream()
                            .map(one -> has(one) ? next.next() : Settlement.Outcome.STALE)
                            .toList();
        }

        private boolean has(Settlement one) {
            return !refused.contains(one.partition().topicId());
        }
    }

    /// One request to the coordinator on behalf of a take.
    private record Call(Set<String> names, TopicRights sent, Queues.Taking taking, AtomicBoolean outdated) {}

    private final class Take implements Queues.Taking {
        private final String queue;
        private final QueueRequest.Wish wish;
        private final CallRights rights;
        private final BiFunction<List<Settlement>, QueueRequest.Wish, Queues.Taking> coordinator;
        private final long sinceNanos = System.nanoTime();
        private final CompletableFuture<QueueReply.Taken> result = new CompletableFuture<>();
        private volatile Optional<Call> latest = Optional.empty();
        private volatile boolean ended;

        Take(
                String queue,
                QueueRequest.Wish wish,
                CallRights rights,
                BiFunction<List<Settlement>, QueueRequest.Wish, Queues.Taking> coordinator) {
            this.queue = queue;
            this.wish = wish;
            this.rights = rights;
            this.coordinator = coordinator;
        }

        Take begin(Permitted permitted) {
            var _ = call(topicsByQueue.asMap().getOrDefault(queue, Set.of()), permitted.settlements())
                    .thenApply(taken -> with(permitted.outcomes(taken.outcomes()), taken))
                    .whenComplete((_, _) -> inFlight.remove(this))
                    .handle((taken, failure) ->
                            failure == null ? result.complete(taken) : result.completeExceptionally(failure));
            return this;
        }

        private CompletableFuture<QueueReply.Taken> call(Set<String> names, List<Settlement> settlements) {
            var sent = rightsTo(names);
            long leftMillis = wish.waitMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
            // Do not wait if the user may read no topic: the call only checks whether the queue has new topics.
            boolean shutOut = sent.readable().isEmpty() && !names.isEmpty();
            var taking = coordinator.apply(settlements, wish.withRights(sent, shutOut ? 0 : Math.max(0, leftMillis)));
            var call = new Call(names, sent, taking, new AtomicBoolean());
            latest = Optional.of(call);
            inFlight.add(this);
            review();
            return taking.result().thenCompose(taken -> {
                taken.topics().ifPresent(current -> topicsByQueue.put(queue, current));
                if (ended || !taken.ranges().isEmpty()) {
                    return CompletableFuture.completedFuture(taken);
                }
                if (taken.topics().isPresent() || call.outdated().get()) {
                    return again(taken.topics().orElse(names), taken);
                }
                if (shutOut && settlements.isEmpty()) {
                    topicsByQueue.invalidate(queue);
                    ProblemException.throwIfPresent(refusal(names, rights));
                }
                return CompletableFuture.completedFuture(taken);
            });
        }

        /// The settlements have been applied, so their outcomes are returned even if the next call fails.
        private CompletableFuture<QueueReply.Taken> again(Set<String> names, QueueReply.Taken first) {
            var next = CompletableFuture.completedFuture(names).thenComposeAsync(_ -> call(names, List.of()), executor);
            return first.outcomes().isEmpty()
                    ? next
                    : next.handle((taken, failure) -> failure == null ? with(first.outcomes(), taken) : first);
        }

        private static QueueReply.Taken with(List<Settlement.Outcome> outcomes, QueueReply.Taken taken) {
            return new QueueReply.Taken(outcomes, taken.ranges(), taken.leaseMillis(), taken.expectsOffers());
        }

        private TopicRights rightsTo(Set<String> names) {
            var readable = names.stream().filter(rights::mayRead).collect(Collectors.toSet());
            return new TopicRights(readable, Sets.difference(names, readable));
        }

        void review() {
            var call = latest.orElseThrow();
            if (ended || !call.sent().equals(rightsTo(call.names()))) {
                call.outdated().set(true);
                call.taking().endWait();
            }
        }

        @Override
        public CompletableFuture<QueueReply.Taken> result() {
            return result;
        }

        @Override
        public long call() {
            return latest.orElseThrow().taking().call();
        }

        @Override
        public void endWait() {
            ended = true;
            review();
        }

        @Override
        public CompletableFuture<Void> abandon() {
            endWait();
            return result.handle((_, _) -> latest.orElseThrow().taking()).thenCompose(Queues.Taking::abandon);
        }
    }
}
