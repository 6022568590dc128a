package io.weirlog.server.coordinator;

import io.grpc.MethodDescriptor;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.security.VisiblePages;
import io.weirlog.server.security.VisiblePages.Page;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Leader;
import io.weirlog.v1.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/// Lists what all coordinators of one kind hold, page by page. A page token is the last id of the page before.
/// Subclasses translate the messages of their RPC.
///
/// @param <M> the request of the RPC
/// @param <A> its response
/// @param <T> one listed item
/// @param <Q> the requests of the coordinators
/// @param <R> their replies
public abstract class CoordinatorListing<M, A, T, Q, R> {
    private static final int PAGE_SIZE_DEFAULT = 500;
    private static final int PAGE_SIZE_MAX = 5_000;
    /// Kafka clients may use the empty group id, but the empty token ends a listing.
    private static final String AFTER_EMPTY_ID = "\0";

    private static final long WAIT_MILLIS_MAX = 5_000;

    private final TopicLookup topics;
    private final Coordinators<Q, R> coordinators;
    private final Relay relay;
    private final Subject<M, A, T> subject;

    /// @param type the resource type on which a client needs a right to see an item
    public record Subject<M, A, T>(
            MethodDescriptor<M, A> rpc, RelayedRpc relayed, ResourceType type, Function<T, String> id) {}

    /// @param pageSize 0 for the default
    public record Query<T>(String after, int pageSize, Predicate<T> wanted) {
        int size() {
            return pageSize == 0 ? PAGE_SIZE_DEFAULT : pageSize;
        }
    }

    protected CoordinatorListing(
            TopicLookup topics, Coordinators<Q, R> coordinators, Relay relay, Subject<M, A, T> subject) {
        this.topics = topics;
        this.coordinators = coordinators;
        this.relay = relay;
        this.subject = subject;
    }

    protected abstract Query<T> query(M request);

    /// Returns whether the request asks for a page that no lagging broker and no moved coordinator has shortened.
    protected boolean wantsNewest(M request) {
        return false;
    }

    protected abstract M withPage(M request, String after, int size);

    protected abstract Page<T> page(A response);

    protected abstract A response(Page<T> page);

    protected abstract Q listRequest(M request, int countMax);

    /// @param reply a successful reply to a [#listRequest]
    protected abstract List<T> items(R reply, Leader coordinator);

    /// Returns one page for the whole cluster. A coordinator that cannot be asked is a problem in the response.
    ///
    /// @param rights the caller's rights; items that it may not see are left out
    public final CompletableFuture<A> everywhere(M request, CallRights rights) {
        var query = query(request);
        if (query.pageSize() < 0 || query.pageSize() > PAGE_SIZE_MAX) {
            return ProblemException.failed(ServerProblems.invalidRequest(
                    "`page_size` must be between 0 and " + PAGE_SIZE_MAX + ", not " + query.pageSize()));
        }
        VisiblePages.Source<T> source = (after, size) -> everywhere(withPage(request, after, size));
        var page = rights.seeAll()
                ? everywhere(request)
                : new VisiblePages<>(rights, subject.type(), subject.id(), source, PAGE_SIZE_MAX)
                        .page(query.after(), query.size());
        return page.thenApply(this::response);
    }

    private CompletableFuture<Page<T>> everywhere(M request) {
        return wantsNewest(request) ? topics.onceNewest(() -> whileSettled(request)) : fromLeaders(request);
    }

    /// Each broker answers for the partitions that it leads in its own metadata. Those lie between this broker's
    /// metadata before and after the calls, so equal epochs prove that each partition was answered for.
    private CompletableFuture<Page<T>> whileSettled(M request) {
        var before = epochs();
        return fromLeaders(request)
                .thenCompose(page -> topics.onceNewest(() -> epochs().equals(before)
                        ? CompletableFuture.completedFuture(page)
                        : ProblemException.failed(ServerProblems.unavailable(
                                ErrorReason.ERROR_REASON_NOT_COORDINATOR,
                                "a coordinator has moved during the listing: try again"))));
    }

    private List<LeaderEpoch> epochs() {
        return coordinators.kind().topic().in(topics.image()).stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(PartitionImage::leaderEpoch)
                .toList();
    }

    private CompletableFuture<Page<T>> fromLeaders(M request) {
        var brokers = new TreeSet<BrokerId>();
        List<CompletableFuture<Page<T>>> parts = new ArrayList<>();
        coordinators.kind().topic().in(topics.image()).ifPresent(topic -> {
            for (var partition : topic.partitions()) {
                if (partition.leader().isPresent()) {
                    brokers.add(partition.leader().get());
                } else {
                    parts.add(CompletableFuture.completedFuture(
                            missing(ServerProblems.opening(topic.name(), partition.partition()))));
                }
            }
        });
        brokers.forEach(broker -> parts.add(broker.equals(topics.self()) ? own(request) : at(broker, request)));
        return merged(request, parts);
    }

    private CompletableFuture<Page<T>> at(BrokerId broker, M request) {
        return relay.ask(subject.relayed(), broker, subject.rpc(), request, WAIT_MILLIS_MAX)
                .handle((response, failure) ->
                        failure == null ? page(response) : missing(Relay.problem(broker, failure)));
    }

    /// Returns one page for this broker's own coordinators.
    public final CompletableFuture<A> here(M request) {
        return (wantsNewest(request) ? topics.onceNewest(() -> own(request)) : own(request)).thenApply(this::response);
    }

    private CompletableFuture<Page<T>> own(M request) {
        var list = listRequest(request, PAGE_SIZE_MAX);
        List<CompletableFuture<Page<T>>> parts = new ArrayList<>();
        coordinators.kind().topic().in(topics.image()).ifPresent(topic -> {
            for (var partition : topic.partitions()) {
                var id = new TopicPartition(topic.id(), partition.partition());
                topics.leader(partition).filter(topics::isSelf).ifPresent(self -> parts.add(ask(id, self, list)));
            }
        });
        return merged(request, parts);
    }

    private CompletableFuture<Page<T>> ask(TopicPartition partition, Leader self, Q list) {
        return coordinators
                .ask(partition, list)
                .completeOnTimeout(new Answer.NotCoordinator<>(), WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenApply(answer -> part(
                        answer instanceof Answer.Given<R>(var reply) ? reply : coordinators.loading(partition), self));
    }

    private Page<T> part(R reply, Leader self) {
        var refusal = coordinators.kind().refusal(reply, "");
        if (refusal.isPresent()) {
            return missing(refusal.get());
        }
        var items = items(reply, self);
        return new Page<>(items, items.size() == PAGE_SIZE_MAX ? subject.id().apply(items.getLast()) : "", List.of());
    }

    private Page<T> missing(Problem problem) {
        return new Page<>(List.of(), "", List.of(problem));
    }

    private CompletableFuture<Page<T>> merged(M request, List<CompletableFuture<Page<T>>> parts) {
        return Futures.all(parts).thenApply(done -> merge(query(request), subject.id(), done));
    }

    /// Merges partial pages up to their lowest page token, because items beyond that token may be missing. The result
    /// may then be short, or empty if the query has a filter, and still have a token.
    static <T> Page<T> merge(Query<T> query, Function<T, String> id, List<Page<T>> parts) {
        var end =
                parts.stream().map(Page::next).filter(token -> !token.isEmpty()).min(Comparator.naturalOrder());
        var items = parts.stream()
                .flatMap(part -> part.items().stream())
                .filter(query.wanted())
                .filter(item -> end.isEmpty() || id.apply(item).compareTo(end.get()) <= 0)
                .sorted(Comparator.comparing(id))
                .toList();
        var problems = parts.stream().flatMap(part -> part.problems().stream()).toList();
        if (items.size() <= query.size()) {
            return new Page<>(items, end.orElse(""), problems);
        }
        var last = id.apply(items.get(query.size() - 1));
        return new Page<>(items.subList(0, query.size()), last.isEmpty() ? AFTER_EMPTY_ID : last, problems);
    }
}
