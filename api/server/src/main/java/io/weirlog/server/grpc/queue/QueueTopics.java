package io.weirlog.server.grpc.queue;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.Futures;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.SiteStates;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.queue.DeadTopics;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.AlterTopicResponse;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.CreateTopicResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/// Creates and configures the topics of queues by calls on a client's behalf. So its rights and quotas apply, and the
/// audit trail has the changes. Results fail with a [ProblemException].
record QueueTopics(CompletableFuture<Channel> services, ClientIdentity client, boolean rehearses) {
    private static final long CALL_SECONDS_MAX = 30;

    /// Must be called within the client's call.
    QueueTopics(CompletableFuture<Channel> services, ClientIdentity client) {
        this(services, client, SiteStates.REHEARSES.get());
    }

    /// Returns whether the letters expire only by a default. A topic that is being copied keeps its source's configs.
    static boolean mustKeepLetters(TopicImage deadTopic) {
        return DeadTopics.expiresByDefault(deadTopic) && !RestoredTopics.isClosed(deadTopic);
    }

    /// Also succeeds if another client has just created the topic.
    CompletableFuture<CreateTopicResponse> create(CreateTopicRequest.Builder request) {
        return this.<CreateTopicResponse>call((admin, answer) -> admin.createTopic(request.build(), answer))
                .exceptionallyCompose(failure -> is(failure, ErrorReason.ERROR_REASON_TOPIC_EXISTS)
                        ? completedFuture(CreateTopicResponse.getDefaultInstance())
                        : failedFuture(failure));
    }

    CompletableFuture<AlterTopicResponse> alter(AlterTopicRequest.Builder request) {
        return call((admin, answer) -> admin.alterTopic(request.build(), answer));
    }

    private <R> CompletableFuture<R> call(BiConsumer<AdminServiceGrpc.AdminServiceStub, StreamObserver<R>> call) {
        var headers = new Metadata();
        headers.put(SiteStates.REHEARSAL_HEADER, Boolean.toString(rehearses));
        return services.thenCompose(channel -> ServiceBuilder.<R>responseOf(answer -> call.accept(
                        AdminServiceGrpc.newStub(channel)
                                .withInterceptors(
                                        RequestOrigin.onBehalfOf(client),
                                        MetadataUtils.newAttachHeadersInterceptor(headers))
                                .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS),
                        answer)))
                .exceptionallyCompose(failure -> ProblemException.failed(problem(failure)));
    }

    static boolean is(Throwable failure, ErrorReason reason) {
        return problem(failure).getReason() == reason;
    }

    static Problem problem(Throwable failure) {
        var cause = Futures.cause(failure);
        return cause instanceof ProblemException refused ? refused.problem() : Problems.fromThrowable(cause);
    }
}
