package io.weirlog.server.grpc.queue;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.grpc.Channel;
import io.grpc.Status;
import io.weirlog.common.Futures;
import io.weirlog.metadata.core.SafeDefaults;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.core.TopicNames;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.server.queue.routing.RoutedQueues;
import io.weirlog.server.queue.routing.SettingsMessages;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.CreateQueueResponse;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.CreateTopicResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// Gives a queue a dead topic and creates its missing topics, if the cluster has the safe defaults.
///
/// Topics are created by calls on the client's behalf, so its rights and quotas apply, and the audit trail has them.
final class SafeQueues {
    private static final String DEAD_SUFFIX = ".dead";
    private static final long CREATION_SECONDS_MAX = 30;
    private static final Map<String, String> KEEP_ALL = Map.of(
            TopicConfigs.RETENTION_MS, "-1", TopicConfigs.RETENTION_BYTES, "-1", TopicConfigs.CLEANUP_POLICY, "delete");

    private final TopicLookup topics;
    private final RoutedQueues queues;
    private final CompletableFuture<Channel> services;
    private final ClientIdentity client = RequestOrigin.current().client();
    private final CallRights rights = CallRights.current();

    /// Serves the call that this thread is serving.
    SafeQueues(TopicLookup topics, RoutedQueues queues, CompletableFuture<Channel> services) {
        this.topics = topics;
        this.queues = queues;
        this.services = services;
    }

    /// @param request names all of the queue's topics
    /// @param create fails with `UNKNOWN_TOPIC` if the request is valid, but a topic is missing
    CompletableFuture<CreateQueueResponse> create(
            CreateQueueRequest request,
            boolean readsOwnTopic,
            Function<CreateQueueRequest, CompletableFuture<CreateQueueResponse>> create) {
        if (!isOn() || ConfigQueues.storesOnlyConfigs(request.getSettings(), request.getTopicsList())) {
            return create.apply(request);
        }
        var queue = request.getQueue();
        var own = readsOwnTopic
                ? Map.of(queue, Map.of(TopicConfigs.RETENTION_QUEUE, queue))
                : Map.<String, Map<String, String>>of();
        Function<CreateQueueRequest, CompletableFuture<CreateQueueResponse>> attempt =
                one -> withTopics(SettingsMessages.asChange(one), own, () -> create.apply(one));
        return defaultDeadTopic(request).thenCompose(dead -> {
            if (dead.isEmpty()) {
                return attempt.apply(request);
            }
            var complete = request.toBuilder();
            complete.getSettingsBuilder().setDeadTopic(dead.get());
            return attempt.apply(complete.build())
                    .exceptionallyCompose(failure -> is(failure, ErrorReason.ERROR_REASON_UNKNOWN_TOPIC)
                            ? attempt.apply(request)
                            : failedFuture(failure));
        });
    }

    /// @param alter fails with `UNKNOWN_TOPIC` if the request is valid, but a topic is missing
    <R> CompletableFuture<R> alter(AlterQueueRequest request, Supplier<CompletableFuture<R>> alter) {
        return isOn() ? withTopics(request, Map.of(), alter) : alter.get();
    }

    private boolean isOn() {
        return SafeDefaults.isOn(topics.image().state());
    }

    /// Returns empty if the request has chosen, or the queue exists: programs often create theirs at each start.
    private CompletableFuture<Optional<String>> defaultDeadTopic(CreateQueueRequest request) {
        var name = request.getQueue() + DEAD_SUFFIX;
        if (request.getSettings().hasDeadTopic()
                || TopicNames.problem(name).isPresent()
                || request.getTopicsList().stream()
                        .anyMatch(one -> one.getTopic().equals(name))
                || rights.writeRefusal(name, "").isPresent()) {
            return completedFuture(Optional.empty());
        }
        return queues.describe(request.getQueue())
                .thenApply(_ -> Optional.<String>empty())
                .exceptionallyCompose(failure -> is(failure, ErrorReason.ERROR_REASON_UNKNOWN_QUEUE)
                        ? completedFuture(Optional.of(name))
                        : failedFuture(failure));
    }

    /// Repeats a call that has missed only its own topic or its dead topic, after creating those that the client may.
    private <R> CompletableFuture<R> withTopics(
            AlterQueueRequest change, Map<String, Map<String, String>> own, Supplier<CompletableFuture<R>> call) {
        var creatable = new TreeMap<>(own);
        creatable.putIfAbsent(change.getSettings().getDeadTopic(), KEEP_ALL);
        return call.get().exceptionallyCompose(failure -> {
            var missing = SettingsMessages.namedTopics(change).stream()
                    .filter(topic -> topics.image().topic(topic).isEmpty())
                    .toList();
            if (!is(failure, ErrorReason.ERROR_REASON_UNKNOWN_TOPIC)
                    || !creatable.keySet().containsAll(missing)) {
                return failedFuture(failure);
            }
            creatable.keySet().retainAll(missing);
            return CompletableFuture.allOf(creatable.entrySet().stream()
                            .map(topic -> createTopic(topic.getKey(), topic.getValue()))
                            .toArray(CompletableFuture[]::new))
                    .thenCompose(_ -> call.get());
        });
    }

    private CompletableFuture<?> createTopic(String name, Map<String, String> configs) {
        var request = CreateTopicRequest.newBuilder()
                .setName(name)
                .putAllConfigs(configs)
                .build();
        return services.thenCompose(channel ->
                        ServiceBuilder.<CreateTopicResponse>responseOf(answer -> AdminServiceGrpc.newStub(channel)
                                .withInterceptors(RequestOrigin.onBehalfOf(client))
                                .withDeadlineAfter(CREATION_SECONDS_MAX, TimeUnit.SECONDS)
                                .createTopic(request, answer)))
                .exceptionally(failure -> {
                    var problem = problem(failure);
                    if (problem.getReason() != ErrorReason.ERROR_REASON_TOPIC_EXISTS
                            && problem.getCode() != Status.Code.PERMISSION_DENIED.value()) {
                        throw new ProblemException(problem);
                    }
                    return CreateTopicResponse.getDefaultInstance();
                });
    }

    private static boolean is(Throwable failure, ErrorReason reason) {
        return problem(failure).getReason() == reason;
    }

    private static Problem problem(Throwable failure) {
        var cause = Futures.cause(failure);
        return cause instanceof ProblemException refused ? refused.problem() : Problems.fromThrowable(cause);
    }
}
