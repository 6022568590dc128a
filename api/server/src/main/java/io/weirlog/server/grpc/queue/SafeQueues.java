package io.weirlog.server.grpc.queue;

import static io.weirlog.server.grpc.queue.QueueTopics.is;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.grpc.Channel;
import io.grpc.Status;
import io.weirlog.common.ShellCommand;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.core.TopicNames;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.server.queue.DeadTopics;
import io.weirlog.server.queue.routing.RoutedQueues;
import io.weirlog.server.queue.routing.SettingsMessages;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.AlterQueueResponse;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.CreateQueueResponse;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/// Gives a queue a dead topic that keeps its letters, and creates that topic and the queue's own if they are missing.
final class SafeQueues {
    private interface Call<R> {
        CompletableFuture<R> run(boolean validateOnly);
    }

    private final TopicLookup topics;
    private final RoutedQueues queues;
    private final QueueTopics admin;
    private final CallRights rights = CallRights.current();

    /// Serves the call that this thread is serving.
    SafeQueues(TopicLookup topics, RoutedQueues queues, CompletableFuture<Channel> services) {
        this.topics = topics;
        this.queues = queues;
        this.admin = new QueueTopics(services, RequestOrigin.current().client());
    }

    /// @param request names all of the queue's topics
    /// @param create fails with `UNKNOWN_TOPIC` if the request is valid, but a topic is missing
    CompletableFuture<CreateQueueResponse> create(
            CreateQueueRequest request,
            boolean readsOwnTopic,
            Function<CreateQueueRequest, CompletableFuture<CreateQueueResponse>> create) {
        var own = Optional.of(request.getQueue()).filter(_ -> readsOwnTopic);
        return withDeadTopic(request)
                .thenCompose(whole -> withTopics(
                        SettingsMessages.asChange(whole),
                        own,
                        validateOnly -> create.apply(
                                whole.toBuilder().setValidateOnly(validateOnly).build()),
                        CreateQueueResponse.getDefaultInstance()));
    }

    /// @param alter fails with `UNKNOWN_TOPIC` if the request is valid, but a topic is missing
    CompletableFuture<AlterQueueResponse> alter(
            AlterQueueRequest request, Function<AlterQueueRequest, CompletableFuture<AlterQueueResponse>> alter) {
        return withTopics(
                request,
                Optional.empty(),
                validateOnly -> alter.apply(
                        request.toBuilder().setValidateOnly(validateOnly).build()),
                AlterQueueResponse.getDefaultInstance());
    }

    /// Leaves the request as it is if it has chosen, or the queue exists: programs often create theirs at each start.
    private CompletableFuture<CreateQueueRequest> withDeadTopic(CreateQueueRequest request) {
        if (request.getSettings().hasDeadTopic()
                || ConfigQueues.storesOnlyConfigs(request.getSettings(), request.getTopicsList())) {
            return completedFuture(request);
        }
        return queues.describe(request.getQueue()).thenApply(_ -> request).exceptionallyCompose(failure -> {
            if (!is(failure, ErrorReason.ERROR_REASON_UNKNOWN_QUEUE)) {
                return failedFuture(failure);
            }
            var name = DeadTopics.defaultName(request.getQueue());
            ProblemException.throwIfPresent(TopicNames.problem(name)
                    .map(ServerProblems::invalidRequest)
                    .or(() -> rights.writeRefusal(name, ""))
                    .map(SafeQueues::ofDeadTopic));
            var whole = request.toBuilder();
            whole.getSettingsBuilder().setDeadTopic(name);
            return completedFuture(whole.build());
        });
    }

    private static Problem ofDeadTopic(Problem problem) {
        return problem.toBuilder()
                .setMessage("the queue cannot have its dead topic: %s. Name another one, or '' to drop dead jobs"
                        .formatted(problem.getMessage()))
                .build();
    }

    /// Repeats a call that has missed only the queue's own topic or its dead topic, after creating them.
    ///
    /// @param checked the result of a `validate_only` call whose topics could be created
    private <R> CompletableFuture<R> withTopics(
            AlterQueueRequest change, Optional<String> own, Call<R> call, R checked) {
        var dead = change.getSettings().getDeadTopic();
        return keepingLetters(change, call).exceptionallyCompose(failure -> {
            var missing = SettingsMessages.namedTopics(change).stream()
                    .filter(topic -> topics.image().topic(topic).isEmpty())
                    .toList();
            if (!is(failure, ErrorReason.ERROR_REASON_UNKNOWN_TOPIC)
                    || !Stream.concat(own.stream(), Stream.of(dead)).toList().containsAll(missing)) {
                return failedFuture(failure);
            }
            return keepLetters(dead, true)
                    .thenCompose(_ -> CompletableFuture.allOf(missing.stream()
                            .map(topic -> topic.equals(dead)
                                    ? createDeadTopic(topic, change.getValidateOnly())
                                    : createOwnTopic(topic, change.getValidateOnly()))
                            .toArray(CompletableFuture[]::new)))
                    .thenCompose(
                            _ -> change.getValidateOnly() ? completedFuture(checked) : keepingLetters(change, call));
        });
    }

    /// Without holds, only `retention.queue` keeps the unfinished jobs.
    private CompletableFuture<?> createOwnTopic(String queue, boolean validateOnly) {
        var request = CreateTopicRequest.newBuilder().setName(queue).setValidateOnly(validateOnly);
        if (!Feature.QUEUE_HOLDS.isIn(topics.image().featureLevel())) {
            request.putConfigs(TopicConfigs.RETENTION_QUEUE, queue);
        }
        return admin.create(request);
    }

    private CompletableFuture<?> createDeadTopic(String name, boolean validateOnly) {
        return admin.create(DeadTopics.creation(name).setValidateOnly(validateOnly))
                .exceptionallyCompose(failure -> {
                    var problem = QueueTopics.problem(failure);
                    boolean isDenied = problem.getCode() == Status.Code.PERMISSION_DENIED.value();
                    return ProblemException.failed(isDenied ? ofDeadTopic(problem) : problem);
                });
    }

    /// Ends the expiry of an existing dead topic before the queue uses it, but only for a valid request.
    private <R> CompletableFuture<R> keepingLetters(AlterQueueRequest change, Call<R> call) {
        var name = change.getSettings().getDeadTopic();
        boolean validateOnly = change.getValidateOnly();
        if (name.isEmpty()) {
            return call.run(validateOnly);
        }
        return topics.newest()
                .thenCompose(_ -> lettersExpire(name)
                        ? call.run(true).thenCompose(_ -> keepLetters(name, validateOnly))
                        : completedFuture(null))
                .thenCompose(_ -> call.run(validateOnly));
    }

    private boolean lettersExpire(String name) {
        return topics.image().topic(name).filter(QueueTopics::mustKeepLetters).isPresent();
    }

    /// The topic may be another team's, which the client may only write.
    private CompletableFuture<Void> keepLetters(String name, boolean validateOnly) {
        if (!lettersExpire(name)) {
            return completedFuture(null);
        }
        var remedy = ShellCommand.format("weirlog topic alter %s -c retention.ms=-1", name);
        return admin.alter(DeadTopics.keepingLetters(name).setValidateOnly(validateOnly))
                .thenAccept(_ -> {})
                .exceptionallyCompose(failure -> {
                    var problem = QueueTopics.problem(failure);
                    return ProblemException.failed(problem.toBuilder()
                            .setMessage("the letters in topic '%s' would expire: %s. Have its owner run: %s"
                                    .formatted(name, problem.getMessage(), remedy))
                            .build());
                });
    }
}
